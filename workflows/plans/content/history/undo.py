"""Taking back one's own step in a working copy; where anybody has gone on from it, that is asked about first."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from engine import Actor
from workflows.plans.content.history.budgets import budget_of, budgets_before, conflicting_projects, with_budget
from workflows.plans.content.history.change_units import Pieces, body_of, pieces_of, taken_back
from workflows.plans.content.history.own_changes import is_own
from workflows.plans.content.models import ContentChange
from workflows.plans.content.objects.codec import plain
from workflows.plans.content.objects.kinds import Activity, Body, Project
from workflows.plans.content.objects.rows import item_in
from workflows.plans.content.objects.tree import Item
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.offers.queries import answered_otherwise, offers_to
from workflows.plans.content.ownership.assigned_parts import assigned_parts
from workflows.plans.content.storage.change_log import Entry, Log, act_of
from workflows.plans.content.storage.working_copy import Act, WorkingCopy, writing_parts

if TYPE_CHECKING:
    from engine import UnitOfWork

SPARING, OVER = "sparing", "over"
_MOST_LINES: Final = 200_000


class Since(StrEnum):
    """What has happened to an object since a step; those from GONE on cannot be overruled."""

    CHANGED = "changed"  # the same pieces
    MOVED = "moved"
    USED = "used"  # the step added it: it was changed, has parts, is linked to, or is given to an office
    GONE = "gone"  # it, or its place, was removed, or is not this office's any more
    ANSWERED = "answered"  # the step removed it, and the offer from which it came has another answer


@dataclass(frozen=True, slots=True)
class Obstacle:
    """What of a step cannot be taken back unasked."""

    since: Since
    uid: str
    item: Item[Body] | None = None  # None: nothing of it may be shown
    present: Pieces = field(default_factory=dict)
    undone: Pieces = field(default_factory=dict)
    parts: Sequence[Item[Body]] = ()  # that would go with it
    by: Sequence[str] = ()  # who has written in these since
    is_linked: bool = False
    budgets: Sequence[Sequence[Body]] = ()  # of a project and its activities: as saved, and if undone


@dataclass(frozen=True, slots=True)
class Question:
    """Nothing was done; each answer holds only against what is told here."""

    obstacles: Sequence[Obstacle]
    has_rest: bool

    @property
    def may_overrule(self) -> bool:
        """Whether any of them gives way."""
        return any(one.since not in (Since.GONE, Since.ANSWERED) for one in self.obstacles)

    def answer(self, way: str) -> str:
        """Return the word that undoes only the rest, `SPARING`, or all that can be, `OVER`."""
        told = [
            (one.since, one.uid, one.present or one.item, one.undone, one.parts, one.budgets) for one in self.obstacles
        ]
        return f"{way}.{hashlib.sha256(ascii(told).encode()).hexdigest()[:16]}"


@dataclass(frozen=True, slots=True)
class PartlyUndone:
    """A step was undone except in some objects."""

    kept: Sequence[Obstacle]


def undo(uow: UnitOfWork, plan_key: str, first: int, last: int, *, answer: str = "") -> Question | PartlyUndone | bool:
    """Take back the actor's lines of the log between two numbers, as a change of its own; tell whether any was left.

    Raises what `writing_parts` raises.
    """
    with writing_parts(uow, plan_key) as copy:
        own = is_own(copy.document, uow.actor) & ContentChange.id.between(first, last)
        entries = Log(uow.session, copy.document.id).latest(own, most=_MOST_LINES)[::-1]
        plan = Reversal(uow, copy, entries)
        question = Question(plan.obstacles, plan.does_anything)
        kept = question.obstacles
        if plan.obstacles and answer == question.answer(OVER):
            kept = [one for one in kept if one.since in (Since.GONE, Since.ANSWERED)]
            plan = Reversal(uow, copy, entries, overrules=True)
        elif plan.obstacles and answer != question.answer(SPARING):
            return question
        plan.carry_out()
    return PartlyUndone(kept) if kept and plan.does_anything else plan.does_anything


class Reversal:
    """What undoing comes to; nothing is written before it is carried out."""

    def __init__(
        self, uow: UnitOfWork, copy: WorkingCopy, entries: Sequence[Entry], *, overrules: bool = False
    ) -> None:
        self._copy, self._overrules, self._whole = copy, overrules, copy.content()
        self.obstacles: list[Obstacle] = []
        self._later = _later(uow, copy, entries)
        self._given = assigned_parts(uow, copy.document) if any(one.act is Act.ADDED for one in entries) else {}
        has_copies = any(one.act is Act.REMOVED and one.old.get("derived_from") for one in entries)
        self._offers = offers_to(uow.session, copy.document) if has_copies else []
        self._barred: set[str] = set()
        self._back: dict[str, tuple[Item[Body], str | None]] = {}
        self._bodies: dict[str, Body] = {}
        self._moves: dict[str, tuple[str | None, str | None]] = {}
        for entry in entries:
            if entry.act is Act.REMOVED and entry.uid not in self._whole.items:
                self._bring_back(entry)
        added = {one.uid: item_in(one.new) for one in entries if one.act is Act.ADDED and one.uid in self._whole.items}
        changes: dict[str, list[Entry]] = {}
        for entry in reversed(entries):
            if entry.act in (Act.CHANGED, Act.MOVED) and entry.uid not in added and entry.uid not in self._back:
                changes.setdefault(entry.uid, []).append(entry)
        conflicts = {
            uid: one
            for uid, one in conflicting_projects(self._whole, entries).items()
            if copy.reaches(uid) and uid not in added
        }
        self._in_conflict = {one.uid: one.body for uid in conflicts for one in self._with_activities(uid)}
        for uid, own in changes.items():
            self._change_back(uid, own)
        if conflicts:
            earlier = budgets_before(Log(uow.session, copy.document.id), entries[0].id, self._in_conflict)
            for project, uid in conflicts.items():
                self._restore_budget(project, uid, earlier)
            added = {uid: one for uid, one in added.items() if overrules or uid not in self._in_conflict}
        self._going = list(self._unused(added))

    @property
    def does_anything(self) -> bool:
        """Whether anything is left to undo."""
        return bool(self._back or self._bodies or self._moves or self._going)

    def carry_out(self) -> None:
        """Write the earlier state to the working copy."""
        copy = self._copy
        for item, before in self._back.values():
            copy.add(item, before=self._neighbour(item, item.parent, before))
        for uid, body in self._bodies.items():
            copy.change(uid, body)
        for uid, (parent, before) in self._moves.items():
            copy.move(uid, parent, before=self._neighbour(self._whole.items[uid], parent, before))
        for uid in filter(copy.find, self._going):
            copy.remove(uid)

    def _bring_back(self, entry: Entry) -> None:
        item = item_in(entry.old)
        if item.parent in self._barred or answered_otherwise(self._offers, self._whole, item, since=entry.at):
            self.obstacles += [] if item.parent in self._barred else [Obstacle(Since.ANSWERED, item.uid, item)]
            self._barred.add(item.uid)
            return
        is_homeless = item.parent is not None and item.parent not in self._back and not self._copy.reaches(item.parent)
        item = replace(item, parent=None) if is_homeless else item
        if item.parent is None and not self._stands_alone(item):
            self.obstacles.append(Obstacle(Since.GONE, item.uid, item))
        else:
            self._back[item.uid] = item, entry.old.get("before")

    def _change_back(self, uid: str, entries: Sequence[Entry]) -> None:
        if not self._copy.reaches(uid):
            self.obstacles.append(Obstacle(Since.GONE, uid))
            return
        item = self._whole.items[uid]
        began = pieces = pieces_of(plain(item.body))
        wanted, clashing = began, set[str]()
        for entry in (one for one in entries if one.act is Act.CHANGED):
            old, new = map(pieces_of, entry.said)
            if uid in self._in_conflict:  # `_restore_budget` handles the budget
                budget = {key for side in entry.said for key in budget_of(side)}
                old, new = ({key: side[key] for key in side if key not in budget} for side in (old, new))
            pieces, _over, clashes = taken_back(old, new, pieces)
            wanted = taken_back(old, new, wanted)[1]
            clashing |= {one.key for one in clashes}
        if differing := [key for key in began | wanted if key in clashing and began.get(key) != wanted.get(key)]:
            present, undone = ({key: side.get(key) for key in differing} for side in (began, wanted))
            self.obstacles.append(Obstacle(Since.CHANGED, uid, item, present, undone, by=self._writers([uid])))
        if (body := body_of(item.body.kind, wanted if self._overrules else pieces)) != item.body:
            self._bodies[uid] = body
        if moves := [one for one in entries if one.act is Act.MOVED]:
            self._move_back(item, moves[-1].old["parent"], moves[-1].old["before"])

    def _with_activities(self, project: str) -> list[Item[Body]]:
        return [self._whole.items[project], *self._whole.parts(project, Activity)]

    def _restore_budget(self, project: str, uid: str, earlier: dict[str, Pieces]) -> None:
        """Restore all years and activities of a project if later changes are overruled, and otherwise none."""
        items = self._with_activities(project)
        removed = [one for one, _ in self._back.values() if one.parent == project and one.body.kind is Kind.ACTIVITY]
        present = [one.body for one in items]
        undone = [*(with_budget(one.body, earlier[one.uid]) for one in items), *(one.body for one in removed)]
        by = self._writers([one.uid for one in items])
        self.obstacles.append(Obstacle(Since.CHANGED, uid, items[0], by=by, budgets=(present, undone)))
        if self._overrules:
            for one in items:
                self._bodies[one.uid] = with_budget(self._bodies.get(one.uid, one.body), earlier[one.uid])
        else:
            staying_out = {one.uid for one in removed}
            self._back = {key: one for key, one in self._back.items() if not staying_out & {key, one[0].parent}}

    def _move_back(self, item: Item[Body], parent: str | None, before: str | None) -> None:
        beside = [one.uid for one in self._whole.parts(item.parent, type(item.body))]
        if (item.parent, [*beside, None][beside.index(item.uid) + 1]) == (
            parent,
            self._neighbour(item, parent, before),
        ):
            return
        is_inside = parent in {one.uid for one in self._whole.within(item.uid)}
        has_place = self._copy.reaches(parent) if parent is not None else self._copy.share is None
        if is_inside or not has_place or self._is_given_to_actor(item.uid):
            self.obstacles.append(Obstacle(Since.GONE, item.uid, item))
            return
        if movers := [person for person, act in self._later.get(item.uid, ()) if act is Act.MOVED]:
            self.obstacles.append(Obstacle(Since.MOVED, item.uid, item, by=sorted(set(movers))))
        if self._overrules or not movers:
            self._moves[item.uid] = parent, before

    def _unused(self, added: dict[str, Item[Body]]) -> Iterator[str]:
        """Yield those of the added objects that go; one stays with whatever stays below it, or leads to it."""
        whole, stays = self._whole, set[str]()
        others = (self._bodies.get(uid, one.body) for uid, one in whole.items.items() if uid not in added)
        linked = {link.uid for body in others for link in body.links}
        for uid, was in added.items():
            item = whole.items[uid]
            if not self._copy.reaches(uid) or self._is_given_to_actor(uid):
                self.obstacles.append(Obstacle(Since.GONE, uid))
                stays.add(uid)
                continue
            own = (one for one in whole.parts(uid, Body) if one.uid not in added and one.uid not in self._moves)
            parts = [one for top in own for one in whole.within(top.uid)]
            is_other = (item.body, item.parent) != (was.body, was.parent) and uid in self._later
            if parts or is_other or uid in linked or uid in self._given:
                by = self._writers([uid, *(one.uid for one in parts)])
                self.obstacles.append(Obstacle(Since.USED, uid, item, parts=parts, by=by, is_linked=uid in linked))
                stays |= set() if self._overrules else {uid}
        waiting = list(stays)
        while waiting:
            one = whole.items[waiting.pop()]
            needed = [
                one.parent,
                *(link.uid for link in one.body.links),
                *(its.uid for its in whole.parts(one.uid, Body)),
            ]
            needed = needed if isinstance(one.body, Project) else needed[: 1 + len(one.body.links)]
            fresh = [uid for uid in needed if uid is not None and uid in added and uid not in stays]
            stays.update(fresh)
            waiting += fresh
        yield from (uid for uid in added if uid not in stays)

    def _stands_alone(self, item: Item[Body]) -> bool:
        return None in item.body.below and (self._copy.share is None or item.body.kind is Kind.PROJECT)

    def _is_given_to_actor(self, uid: str) -> bool:
        return self._copy.share is not None and uid in self._copy.share.parts

    def _neighbour(self, item: Item[Body], parent: str | None, uid: str | None) -> str | None:
        """Return the object before which one stood, where that is still there."""
        other = self._copy.find(uid) if uid is not None and self._copy.reaches(uid) else None
        return uid if other and (other.parent, other.body.kind) == (parent, item.body.kind) else None

    def _writers(self, uids: Sequence[str]) -> list[str]:
        return sorted({person for uid in uids for person, _act in self._later.get(uid, ())})


def _later(uow: UnitOfWork, copy: WorkingCopy, entries: Sequence[Entry]) -> dict[str, list[tuple[str, Act]]]:
    """Return by object who has done what to it since a step began, but for the step itself."""
    if not entries:
        return {}
    log = ContentChange
    first = uow.session.get_one(log, entries[0].id)
    of_the_step = is_own(copy.document, Actor(first.actor, first.capacity)) & (log.id <= entries[-1].id)
    wanted = select(log.uid, log.actor, log.act).where(log.document_id == copy.document.id, log.id > entries[0].id)
    found: dict[str, list[tuple[str, Act]]] = {}
    for uid, person, act in uow.session.execute(
        wanted.where(~of_the_step, log.uid != "").distinct().limit(_MOST_LINES)
    ):
        found.setdefault(uid, []).append((person, act_of(act)))
    return found
