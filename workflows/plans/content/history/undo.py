"""Undoes a step in a plan's working copy, asking first if later changes conflict with it.

A step is a range of change log entries. It is reverted piece by piece, where a piece (change unit) is a field,
paragraph or yearly amount. Planners can undo anybody's step. An office can undo only its own, and only within its
share, which is the part of the plan assigned to it.

Undoing never restores an anonymised name.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from functools import cached_property
from itertools import groupby
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select

from saanphaen.workflows.plans.content.history.budgets import (
    budget_of,
    budgets_before,
    conflicting_projects,
    with_budget,
)
from saanphaen.workflows.plans.content.history.change_units import (
    ChangeUnits,
    body_from_change_units,
    revert_pieces,
    split_into_change_units,
)
from saanphaen.workflows.plans.content.history.edit_steps import UNDO_LABEL, oversees_changes
from saanphaen.workflows.plans.content.history.undo_notices import notify_authors
from saanphaen.workflows.plans.content.models import ContentChange
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.funder_proposals import differs_only_in_funders
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rows import item_from_entry
from saanphaen.workflows.plans.content.objects.tree import Item, by_parent
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.offers.queries import is_removed_copy_obsolete, offers_to
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.storage.change_log import (
    Author,
    Entry,
    Log,
    has_action,
    last_entry_id,
    parse_action,
    written_by,
)
from saanphaen.workflows.plans.content.storage.working_copy import ChangeAction, WorkingCopy, edit_working_copy_or_share

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

KEEP_LATER = "sparing"
OVERWRITE_LATER = "over"
_MAX_ENTRIES: Final = 200_000


class ConflictKind(StrEnum):
    """The way in which an object has changed since a step. GONE and ANSWERED cannot be overruled."""

    CHANGED = "changed"  # the same pieces were changed again
    MOVED = "moved"
    USED = "used"  # the step added it, and it has since been changed, given parts, linked to or assigned
    GONE = "gone"  # it or its parent was removed, or is no longer in this office's share
    # the step removed a province's offered project, and the offer has since been answered again
    ANSWERED = "answered"


@dataclass(frozen=True, slots=True)
class UndoConflict:
    """A part of a step that cannot be undone without asking the user."""

    kind: ConflictKind
    uid: str
    item: Item[Body] | None = None  # None if the user may not see the object
    # the conflicting values as they are now
    present: ChangeUnits = field(default_factory=dict)
    # the same values if the step is undone
    undone: ChangeUnits = field(default_factory=dict)
    parts: Sequence[Item[Body]] = ()  # descendants that would be removed with the object
    editors: Sequence[str] = ()  # the people who have edited these objects since
    is_linked: bool = False
    budgets: Sequence[Sequence[Body]] = ()  # of a project and its activities: as saved, and if undone


@dataclass(frozen=True, slots=True)
class UndoQuestion:
    """The conflicts that the user must decide on before anything is undone.

    An answer is valid only for exactly these conflicts.
    """

    conflicts: Sequence[UndoConflict]
    # whether some of the step can be undone without a conflict
    can_undo_rest: bool

    @property
    def may_overrule(self) -> bool:
        """Whether any of the conflicts can be overruled."""
        return any(conflict.kind not in (ConflictKind.GONE, ConflictKind.ANSWERED) for conflict in self.conflicts)

    def answer(self, mode: str) -> str:
        """Return the token that undoes only the rest of the step (`KEEP_LATER`), or all it can (`OVERWRITE_LATER`)."""
        state = [
            (
                conflict.kind,
                conflict.uid,
                conflict.present or conflict.item,
                conflict.undone,
                conflict.parts,
                conflict.budgets,
            )
            for conflict in self.conflicts
        ]
        return f"{mode}.{hashlib.sha256(ascii(state).encode()).hexdigest()[:16]}"


@dataclass(frozen=True, slots=True)
class PartlyUndone:
    """A step was undone except in some objects."""

    conflicts: Sequence[UndoConflict]


def undo(
    uow: UnitOfWork, plan_key: str, first: int, last: int, *, answer: str = ""
) -> UndoQuestion | PartlyUndone | bool:
    """Undo the log entries from `first` to `last` that the last one's author wrote, as the actor's new change.

    Return a `UndoQuestion` if conflicts need an answer, `PartlyUndone` if some objects were skipped, or else whether
    anything was left to undo. Raises the same errors as `edit_working_copy_or_share`.
    """
    with edit_working_copy_or_share(uow, plan_key) as copy:
        log = Log(uow.session, copy.document.id)
        author = Author.of(uow.actor.id, uow.actor.capacity)
        if oversees_changes(uow, copy.document, uow.actor):
            author = _author_of(uow, copy, last) or author
        entries = log.latest(written_by(author), ContentChange.id.between(first, last), most=_MAX_ENTRIES)[::-1]
        reversal = Reversal(uow, copy, entries)
        question = UndoQuestion(reversal.conflicts, reversal.does_anything)
        skipped = question.conflicts
        if reversal.conflicts and answer == question.answer(OVERWRITE_LATER):
            skipped = [conflict for conflict in skipped if conflict.kind in (ConflictKind.GONE, ConflictKind.ANSWERED)]
            reversal = Reversal(uow, copy, entries, overrules=True)
        elif reversal.conflicts and answer != question.answer(KEEP_LATER):
            return question
        reversal.carry_out(imported_uids=_only_imported_uids(uow, copy.document.id, entries))
    if copy.has_changes:
        log.label(last_entry_id(uow.session, copy.document.id), UNDO_LABEL)
        notify_authors(uow, copy.document, reversal.lost_work)
    return PartlyUndone(skipped) if skipped and reversal.does_anything else reversal.does_anything


class Reversal:
    """The changes that would undo some log entries. Nothing is written until `carry_out` is called.

    With `overrules`, later changes that conflict are overwritten instead of kept.
    """

    def __init__(
        self, uow: UnitOfWork, copy: WorkingCopy, entries: Sequence[Entry], *, overrules: bool = False
    ) -> None:
        self._copy = copy
        self._overrules = overrules
        self._content = copy.content()
        self.conflicts: list[UndoConflict] = []
        self._author = _author_of(uow, copy, entries[0].id) if entries else None
        self._later_actions = _load_later_actions(uow, copy, entries, self._author) if self._author else {}
        self._assignments = (
            assigned_parts(uow, copy.document) if any(entry.act is ChangeAction.ADDED for entry in entries) else {}
        )
        has_copies = any(entry.act is ChangeAction.REMOVED and entry.old.get("derived_from") for entry in entries)
        self._offers = offers_to(uow.session, copy.document) if has_copies else []
        self._unrestorable_uids: set[str] = set()
        # each object with its former next sibling
        self._to_restore: dict[str, tuple[Item[Body], str | None]] = {}
        self._reverted_bodies: dict[str, Body] = {}
        # the former parent and next sibling
        self._moves: dict[str, tuple[str | None, str | None]] = {}
        for entry in _removals_to_restore(entries):
            if entry.uid not in self._content.items:
                self._plan_restore(entry)
        added = {
            entry.uid: item_from_entry(entry.new)
            for entry in entries
            if entry.act is ChangeAction.ADDED and entry.uid in self._content.items
        }
        changes: dict[str, list[Entry]] = {}
        for entry in reversed(entries):
            if (
                entry.act in (ChangeAction.CHANGED, ChangeAction.MOVED)
                and entry.uid not in added
                and entry.uid not in self._to_restore
            ):
                changes.setdefault(entry.uid, []).append(entry)
        budget_conflicts = {
            uid: affected_uid
            for uid, affected_uid in conflicting_projects(self._content, entries).items()
            if copy.can_edit(uid) and uid not in added
        }
        self._bodies_in_budget_conflict = {
            item.uid: item.body for uid in budget_conflicts for item in self._with_activities(uid)
        }
        for uid, object_entries in changes.items():
            self._plan_revert(uid, object_entries)
        if budget_conflicts:
            earlier = budgets_before(Log(uow.session, copy.document.id), entries[0].id, self._bodies_in_budget_conflict)
            to_restore = by_parent(item for item, _before in self._to_restore.values())
            for project, uid in budget_conflicts.items():
                self._restore_budget(project, uid, earlier, to_restore)
            added = {
                uid: item for uid, item in added.items() if overrules or uid not in self._bodies_in_budget_conflict
            }
        self._to_remove = list(self._find_removable(added))

    @property
    def does_anything(self) -> bool:
        """Whether anything is left to undo."""
        return bool(self._to_restore or self._reverted_bodies or self._moves or self._to_remove)

    @property
    def lost_work(self) -> dict[Author, list[str]]:
        """The names of the affected objects, for the step's author and for those whose later changes are lost."""
        items = {**self._content.items, **{uid: item for uid, (item, _before) in self._to_restore.items()}}
        affected = dict.fromkeys((*self._to_restore, *self._reverted_bodies, *self._moves, *self._to_remove))
        uids_by_author = {self._author: list(affected)} if self._author else {}
        for conflict in self.conflicts if self._overrules else ():
            if conflict.kind not in (ConflictKind.GONE, ConflictKind.ANSWERED):
                parts = (
                    self._with_activities(conflict.item.uid) if conflict.budgets and conflict.item else conflict.parts
                )
                for uid in (conflict.uid, *(part.uid for part in parts)):
                    for author, _action in self._later_actions.get(uid, ()):
                        uids_by_author.setdefault(author, []).append(uid)

        def name_of(item: Item[Body]) -> str:
            return (items.get(item.parent or "", item) if item.body.kind is Kind.ACTIVITY else item).body.display_name

        return {
            author: list(dict.fromkeys(name_of(items[uid]) for uid in uids)) for author, uids in uids_by_author.items()
        }

    def carry_out(self, *, imported_uids: Collection[str] = ()) -> None:
        """Write the earlier state to the working copy.

        The objects in `imported_uids` are logged as imported, because the next import protects only manual edits.
        """
        copy = self._copy
        for uid, (item, before) in self._to_restore.items():
            copy.is_import = uid in imported_uids
            copy.add(item, before=self._neighbour(item, item.parent, before))
        for uid, body in self._reverted_bodies.items():
            copy.is_import = uid in imported_uids
            current = self._content.items.get(uid)
            reverts_answer = current is not None and differs_only_in_funders(current.body, body)
            copy.change(uid, body, keeps_funders=reverts_answer)
        for uid, (parent, before) in self._moves.items():
            copy.is_import = uid in imported_uids
            copy.move(uid, parent, before=self._neighbour(self._content.items[uid], parent, before))
        for is_import, uids in groupby(self._to_remove, key=lambda uid: uid in imported_uids):
            copy.is_import = is_import
            copy.remove_all(uids)

    def _plan_restore(self, entry: Entry) -> None:
        item = item_from_entry(entry.old)
        if item.parent in self._unrestorable_uids or is_removed_copy_obsolete(
            self._offers, self._content, item, since=entry.at
        ):
            if item.parent not in self._unrestorable_uids:
                self.conflicts.append(UndoConflict(ConflictKind.ANSWERED, item.uid, item))
            self._unrestorable_uids.add(item.uid)
            return
        is_orphan = (
            item.parent is not None and item.parent not in self._to_restore and not self._copy.can_edit(item.parent)
        )
        item = replace(item, parent=None) if is_orphan else item
        if item.parent is None and not self._may_be_top_level(item):
            self.conflicts.append(UndoConflict(ConflictKind.GONE, item.uid, item))
        else:
            self._to_restore[item.uid] = item, entry.old.get("before")

    def _plan_revert(self, uid: str, entries: Sequence[Entry]) -> None:
        if not self._copy.can_edit(uid):
            self.conflicts.append(UndoConflict(ConflictKind.GONE, uid))
            return
        item = self._content.items[uid]
        current = keeping_later = split_into_change_units(to_plain(item.body))
        overwriting_later = current
        clashing = set[str]()
        for entry in (logged for logged in entries if logged.act is ChangeAction.CHANGED):
            # `said` is the pair of an entry's old and new field values.
            old, new = map(split_into_change_units, entry.said)
            if uid in self._bodies_in_budget_conflict:  # `_restore_budget` handles the budget
                budget = {key for side in entry.said for key in budget_of(side)}
                old, new = ({key: side[key] for key in side if key not in budget} for side in (old, new))
            keeping_later, _over, clashes = revert_pieces(old, new, keeping_later)
            overwriting_later = revert_pieces(old, new, overwriting_later)[1]
            clashing |= {clash.key for clash in clashes}
        if differing := [
            key
            for key in current | overwriting_later
            if key in clashing and current.get(key) != overwriting_later.get(key)
        ]:
            present, undone = ({key: side.get(key) for key in differing} for side in (current, overwriting_later))
            self.conflicts.append(
                UndoConflict(ConflictKind.CHANGED, uid, item, present, undone, editors=self._writers([uid]))
            )
        if (
            body := body_from_change_units(item.body.kind, overwriting_later if self._overrules else keeping_later)
        ) != item.body:
            self._reverted_bodies[uid] = body
        if moves := [logged for logged in entries if logged.act is ChangeAction.MOVED]:
            self._plan_move_back(item, moves[-1].old["parent"], moves[-1].old["before"])

    def _with_activities(self, project: str) -> list[Item[Body]]:
        return [self._content.items[project], *self._content.parts(project, Activity)]

    def _restore_budget(
        self, project: str, uid: str, earlier: dict[str, ChangeUnits], to_restore: Mapping[str | None, list[Item[Body]]]
    ) -> None:
        """Restore all years and activities of a project if later changes are overruled, and otherwise none.

        `to_restore` has the removed objects by their parent.
        """
        items = self._with_activities(project)
        removed = [item for item in to_restore.get(project, ()) if item.body.kind is Kind.ACTIVITY]
        present = [item.body for item in items]
        undone = [*(with_budget(item.body, earlier[item.uid]) for item in items), *(item.body for item in removed)]
        writers = self._writers([item.uid for item in items])
        self.conflicts.append(
            UndoConflict(ConflictKind.CHANGED, uid, items[0], editors=writers, budgets=(present, undone))
        )
        if self._overrules:
            for item in items:
                self._reverted_bodies[item.uid] = with_budget(
                    self._reverted_bodies.get(item.uid, item.body), earlier[item.uid]
                )
        else:
            for activity in removed:
                for item in (activity, *to_restore.get(activity.uid, ())):
                    del self._to_restore[item.uid]

    @cached_property
    def _next_siblings(self) -> dict[str, str | None]:
        """The uid of the sibling of the same kind that follows each object."""
        following: dict[str, str | None] = {}
        first_of_group: dict[tuple[str | None, Kind], str] = {}
        for item in reversed(list(self._content.items.values())):
            following[item.uid] = first_of_group.get((item.parent, item.body.kind))
            first_of_group[item.parent, item.body.kind] = item.uid
        return following

    def _plan_move_back(self, item: Item[Body], parent: str | None, before: str | None) -> None:
        if (item.parent, self._next_siblings[item.uid]) == (parent, self._neighbour(item, parent, before)):
            return
        is_inside = parent in {part.uid for part in self._content.subtree(item.uid)}
        has_place = self._copy.can_edit(parent) if parent is not None else self._copy.share is None
        if is_inside or not has_place or self._is_assigned_to_actor(item.uid):
            self.conflicts.append(UndoConflict(ConflictKind.GONE, item.uid, item))
            return
        if moved_by := [
            author.person for author, action in self._later_actions.get(item.uid, ()) if action is ChangeAction.MOVED
        ]:
            self.conflicts.append(UndoConflict(ConflictKind.MOVED, item.uid, item, editors=sorted(set(moved_by))))
        if self._overrules or not moved_by:
            self._moves[item.uid] = parent, before

    def _find_removable(self, added: dict[str, Item[Body]]) -> Iterator[str]:
        """Yield the added objects that can be removed.

        An object that stays also keeps its parent and the objects that it links to. A project keeps its parts too.
        """
        content = self._content
        retained = set[str]()
        others = (
            self._reverted_bodies.get(uid, other.body) for uid, other in content.items.items() if uid not in added
        )
        linked = {link.uid for body in others for link in body.links}
        for uid, original in added.items():
            item = content.items[uid]
            if not self._copy.can_edit(uid) or self._is_assigned_to_actor(uid):
                self.conflicts.append(UndoConflict(ConflictKind.GONE, uid))
                retained.add(uid)
                continue
            later_children = (
                child for child in content.parts(uid, Body) if child.uid not in added and child.uid not in self._moves
            )
            parts = [part for child in later_children for part in content.subtree(child.uid)]
            is_modified = (item.body, item.parent) != (original.body, original.parent) and uid in self._later_actions
            if parts or is_modified or uid in linked or uid in self._assignments:
                writers = self._writers([uid, *(part.uid for part in parts)])
                self.conflicts.append(
                    UndoConflict(ConflictKind.USED, uid, item, parts=parts, editors=writers, is_linked=uid in linked)
                )
                if not self._overrules:
                    retained.add(uid)
        pending = list(retained)
        while pending:
            retained_item = content.items[pending.pop()]
            needed = [retained_item.parent, *(link.uid for link in retained_item.body.links)]
            if isinstance(retained_item.body, Project):
                needed += [part.uid for part in content.parts(retained_item.uid, Body)]
            fresh = [uid for uid in needed if uid is not None and uid in added and uid not in retained]
            retained.update(fresh)
            pending += fresh
        yield from (uid for uid in added if uid not in retained)

    def _may_be_top_level(self, item: Item[Body]) -> bool:
        return None in item.body.below and (self._copy.share is None or item.body.kind is Kind.PROJECT)

    def _is_assigned_to_actor(self, uid: str) -> bool:
        return self._copy.share is not None and uid in self._copy.share.parts

    def _neighbour(self, item: Item[Body], parent: str | None, uid: str | None) -> str | None:
        """Return `uid`, the object's former next sibling, if it is still below the same parent."""
        return uid if self._copy.has_child(parent, item.body.kind, uid) else None

    def _writers(self, uids: Sequence[str]) -> list[str]:
        return sorted({author.person for uid in uids for author, _act in self._later_actions.get(uid, ())})


def _removals_to_restore(entries: Sequence[Entry]) -> list[Entry]:
    """Return the entries of removed objects, the last removal first, so that each finds its parent and next sibling.

    A removal logs its object with `before`, and then its descendants without.
    """
    removals: list[list[Entry]] = [[]]
    for entry in (logged for logged in entries if logged.act is ChangeAction.REMOVED):
        if "before" in entry.old:
            removals.append([])
        removals[-1].append(entry)
    return [entry for removal in reversed(removals) for entry in removal]


def overwritten_manual_fields(uow: UnitOfWork, document_id: int, entries: Sequence[Entry]) -> set[tuple[str, str]]:
    """Return the uid and name of each field that a person had typed before these entries changed it."""
    log = ContentChange
    earlier = (log.document_id == document_id, log.id < entries[0].id, has_action(ChangeAction.CHANGED))
    last = select(func.max(log.id)).where(*earlier).group_by(log.uid, log.field)
    by_hand = select(log.uid, log.field).where(log.act == ChangeAction.CHANGED, log.id.in_(last))
    added = {entry.uid for entry in entries if entry.act is ChangeAction.ADDED}
    changed = {(entry.uid, entry.field) for entry in entries if entry.uid not in added}
    return {(uid, name) for uid, name in uow.session.execute(by_hand)} & changed


def _only_imported_uids(uow: UnitOfWork, document_id: int, entries: Sequence[Entry]) -> set[str]:
    """Return the objects that an import wrote in these entries, without those in which it replaced typed values."""
    imported = {entry.uid for entry in entries if entry.by_list} - {entry.uid for entry in entries if not entry.by_list}
    if not imported:
        return imported
    return imported - {uid for uid, _name in overwritten_manual_fields(uow, document_id, entries)}


def _author_of(uow: UnitOfWork, copy: WorkingCopy, entry_id: int) -> Author | None:
    query = select(ContentChange.actor, ContentChange.capacity).filter_by(document_id=copy.document.id, id=entry_id)
    return next((Author.of(*row) for row in uow.session.execute(query)), None)


def _load_later_actions(
    uow: UnitOfWork, copy: WorkingCopy, entries: Sequence[Entry], author: Author
) -> dict[str, list[tuple[Author, ChangeAction]]]:
    """Return each object's editors and actions since an author's step began, excluding the step itself."""
    log = ContentChange
    in_step = written_by(author) & (log.id <= entries[-1].id)
    query = select(log.uid, log.actor, log.capacity, log.act).where(
        log.document_id == copy.document.id, log.id > entries[0].id, ~in_step, log.uid != ""
    )
    actions: dict[str, list[tuple[Author, ChangeAction]]] = {}
    for uid, person, capacity, action in uow.session.execute(query.distinct().limit(_MAX_ENTRIES)):
        actions.setdefault(uid, []).append((Author.of(person, capacity), parse_action(action)))
    return actions
