"""The working copy of a plan while one command writes it: who may, where an object stands, what goes into the log."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final, cast

import orjson
from sqlalchemy import insert
from sqlalchemy.orm import make_transient_to_detached

from engine import Actor, NotAuthorized
from workflows.organization.authority import Authority
from workflows.organization.positions.capacities import Directory
from workflows.plans.content.errors import (
    ContentMisplaced,
    ContentRefused,
    ContentTooLarge,
    PartHandedIn,
    StructureReadOnly,
)
from workflows.plans.content.models import ContentChange, ContentObject
from workflows.plans.content.objects.annual_values import BASIS_UID, Request
from workflows.plans.content.objects.codec import checked, dumps, plain, to_json
from workflows.plans.content.objects.kinds import BODIES, Body, Project
from workflows.plans.content.objects.name_matching import key_of
from workflows.plans.content.objects.project_names import names_administration
from workflows.plans.content.objects.rows import (
    MOST_OBJECTS,
    STORED,
    Stored,
    entry_of,
    frame_of,
    in_order,
    item_of,
    rows_of,
)
from workflows.plans.content.objects.tree import Content, Item, by_parent, walk
from workflows.plans.content.objects.unmatched_names import MEANT, matched_exactly, waits_for
from workflows.plans.content.objects.values import Kind
from workflows.plans.content.ownership.assigned_parts import assigned_parts, take_back_parts
from workflows.plans.content.ownership.budget_cuts import Cuts
from workflows.plans.content.ownership.office_shares import Share
from workflows.plans.content.storage.chapter_log import shortened
from workflows.plans.content.storage.image_uses import hashes_in, record_uses
from workflows.plans.content.storage.removed_offers import Leaving
from workflows.plans.content.storage.sealing import draft_file, name_in_draft
from workflows.plans.editions.lifecycle import committee_of, drafters_of, ensure_at_work, get_document
from workflows.plans.errors import PlanNotFound
from workflows.plans.handover.file_copies import DRAFT_LISTENER, existing_draft, working_edition
from workflows.plans.handover.ranked_list_sealing import is_in_meeting
from workflows.plans.models import Document

if TYPE_CHECKING:
    from engine import UnitOfWork

POLICY: Final = Authority(Directory())
WRITES: Final = "writes_content"
"""Marks a session in which a working copy was opened."""
BY_LIST: Final = " by list"
"""Ends the act in the log where an office's list did it."""
_STRUCTURE: Final = (Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.INDICATOR)
_REMOVED: Final = "ส่วนนี้ถูกลบออกจากแผน"


class Act(StrEnum):
    """What was done to an object."""

    ADDED = "added"
    CHANGED = "changed"
    MOVED = "moved"
    REMOVED = "removed"


def new_uid() -> str:
    """Return an id that no object has."""
    return str(uuid.uuid4())


def uid_of(*facts: object) -> str:
    """Return the id of an object that the same act, done twice, is to make once."""
    return str(uuid.uuid5(uuid.NAMESPACE_OID, repr(facts)))


def writable(uow: UnitOfWork, plan_key: str, *, holds: bool = False, actor: Actor | None = None) -> Document:
    """Return a plan that the actor, or another, may write; `holds` lets others wait until the transaction ends.

    Raises:
        PlanNotFound: There is no such plan.
        NotAuthorized: The actor is none of those who write it.
        PlanClosed: It has come to its end.
    """
    document = get_document(uow.session, plan_key)
    actor, secretary = actor or uow.actor, f"{committee_of(document)}@{document.unit}"
    if holds:
        uow.session.refresh(document, with_for_update=True)
    if not (is_in_meeting(uow.session, document) and secretary in POLICY.positions(uow.session, actor, uow.now)):
        POLICY.check_position(uow.session, "write_content", actor, uow.now, position=drafters_of(document))
    ensure_at_work(document)
    return document


def writable_share(
    uow: UnitOfWork, plan_key: str, *, holds: bool = False, actor: Actor | None = None
) -> tuple[Document, Share | None]:
    """Return a plan as `writable` does; to an office that has not handed all its parts in, with what it may change."""
    try:
        return writable(uow, plan_key, holds=holds, actor=actor), None
    except NotAuthorized:
        document = get_document(uow.session, plan_key)
        if holds:
            uow.session.refresh(document, with_for_update=True)
        given = assigned_parts(uow, document, to=POLICY.positions(uow.session, actor or uow.actor, uow.now))
        if not (at_work := {uid: one for uid, one in given.items() if one.task is not None}):
            if given:
                raise PartHandedIn("Expected a part to write, but all are handed in.", act="write_content") from None
            raise
    ensure_at_work(document)
    rows = rows_of(uow.session, document, ContentObject.kind.not_in((Kind.SECTION, Kind.ACTIVITY)))
    plan = Content(frame_of(uow.session, document), map(item_of, rows))
    return document, Share.of(uow.session, plan, at_work, given.keys() - at_work.keys())


@contextmanager
def writing(uow: UnitOfWork, plan_key: str) -> Iterator[WorkingCopy]:
    """Open the working copy of a plan; raises what `writable` raises.

    What was changed goes into the draft on leaving, which begins the next edition where the last one is sealed.
    """
    copy = WorkingCopy(uow, writable(uow, plan_key, holds=True))
    yield copy
    copy.save()


@contextmanager
def writing_parts(uow: UnitOfWork, plan_key: str) -> Iterator[WorkingCopy]:
    """Open the working copy as `writing` does; for an office, its projects and the parts that it has yet to hand in."""
    document, share = writable_share(uow, plan_key, holds=True)
    copy = WorkingCopy(uow, document, share=share)
    yield copy
    copy.save()


class WorkingCopy:
    """The rows of one plan, which nobody else writes until the transaction ends."""

    def __init__(self, uow: UnitOfWork, document: Document, *, share: Share | None = None) -> None:
        """Read them; with the `share` of an office, whatever is outside of it raises NotAuthorized."""
        self.document = document
        self.share = share
        self._only = {*share.parts, *share.projects} if share else None
        self.frame = frame_of(uow.session, document)
        self._uow = uow
        uow.session.info[WRITES] = True
        uow.session.flush()
        found = map(Stored._make, uow.session.connection().execute(STORED, {"plan": document.id}).all())
        self._rows = {row.uid: row for row in in_order(cast("Iterator[ContentObject]", found))}
        self._parts = by_parent(self._rows.values())
        self._log: list[dict[str, object]] = []
        self._named: set[str] = set()  # objects that typed links may mean, and that have just got their names
        self._cuts = Cuts()
        self.leaving = Leaving()
        self.by_list = False
        self.is_structure_locked = BASIS_UID in self._rows and '"source_plan":' in self._rows[BASIS_UID].body

    def content(self) -> Content:
        """Return all of it as it stands."""
        return Content(self.frame, map(item_of, in_order(self._rows.values())))

    def part(self, uid: str) -> Content:
        """Return one object with all that is below it."""
        return Content(self.frame, map(item_of, (self._row(uid), *walk(self._parts, uid))))

    def find(self, uid: str) -> Item[Body] | None:
        """Return an object, None where the plan has none with this id."""
        return item_of(self._row(uid)) if uid in self._rows else None

    def revision(self, uid: str) -> int:
        """Return an object's revision without reading the object."""
        return self._row(uid).revision

    def reaches(self, uid: str) -> bool:
        """Tell whether the plan has an object, and it may be changed here."""
        try:
            self._row(uid)
        except (PlanNotFound, NotAuthorized):
            return False
        return True

    def has_parts(self, uid: str | None) -> bool:
        """Tell whether anything stands below an object, or in the plan."""
        return bool(self._parts[uid])

    def add(self, item: Item[Body], *, before: str | None = None) -> None:
        """Add an object below its parent: before another of its kind, else as the last."""
        if len(self._rows) >= MOST_OBJECTS:
            raise ContentTooLarge(f"Expected at most {MOST_OBJECTS} objects in a plan, but there would be more.")
        if self.share is not None and self._only is not None and item.body.kind is Kind.PROJECT:
            item = replace(item, body=self.share.keeping(item, is_new=True))
            self._only.add(item.uid)
        if (
            isinstance(item.body, Project)
            and item.body.request is None
            and self.share is None
            and self.document.is_action_plan
            and names_administration(item.body.name)
        ):
            item = replace(item, body=replace(item.body, request=Request(administration=True)))
        row = ContentObject(
            document_id=self.document.id, uid=item.uid, kind=str(item.body.kind), revision=1, unseen=item.unseen,
            body=to_json(checked(item.body)).decode(),
            derived_from=dumps(plain(item.derived_from)) if item.derived_from else None,
        )  # fmt: skip
        self._ensure_place(row, item.parent, before)
        self._record_images(row, hashes_in(row.body))
        self._place(row, item.parent, before)
        self._rows[row.uid] = row
        self._uow.session.add(row)
        self._note(row, Act.ADDED, new=entry_of(row))

    def change(self, uid: str, body: Body, *, seen: bool = True) -> None:
        """Let an object say something else; what it says already changes nothing."""
        row = self._row(uid)
        if body.kind != row.kind:
            raise ContentRefused(f"Expected a {row.kind} for {uid}, but got a {body.kind}.", field="kind")
        if self.share is not None:
            body = self.share.keeping(Item(uid=uid, parent=row.parent, body=body))
        written = to_json(checked(body)).decode()
        if written == row.body:
            return
        self._record_images(row, hashes_in(written) - hashes_in(row.body))
        old, new = orjson.loads(row.body), orjson.loads(written)
        row = self._to_write(row)
        row.body, row.revision, row.unseen = written, row.revision + 1, not seen
        for field in sorted(old.keys() | new.keys()):
            if old.get(field) != new.get(field):
                self._note(row, Act.CHANGED, field=field, old=old.get(field), new=new.get(field))

    def move(self, uid: str, parent: str | None, *, before: str | None = None) -> None:
        """Let an object stand elsewhere with its parts; its revision stays, so that whoever types in it goes on."""
        row = self._row(uid)
        self._ensure_may_leave(row)
        self._ensure_place(row, parent, before)
        old = {"parent": row.parent, "before": self._next(row)}
        new = {"parent": parent, "before": before}
        if old != new and before != uid:
            row = self._to_write(row)
            self._parts[row.parent].remove(row)
            self._place(row, parent, before)
            self._note(row, Act.MOVED, old=old, new=new)

    def leaving_with(self, uid: str) -> list[Item[Body]]:
        """Return the parts that go where an object is removed; raises as removing it would."""
        self._ensure_may_leave(self._row(uid))
        return [item_of(row) for row in walk(self._parts, uid)]

    def remove(self, uid: str) -> None:
        """Take an object out with its parts; the log keeps all that they said, and where it stood."""
        row = self._row(uid)
        self._ensure_may_leave(row)
        leaving = [self._to_write(one) for one in (row, *walk(self._parts, uid))]
        place = {uid: {"before": self._next(row)}}
        self._parts[row.parent].remove(leaving[0])
        take_back_parts(self._uow, self.document, {one.uid for one in leaving}, reason=_REMOVED)
        for gone in leaving:
            self._note(gone, Act.REMOVED, old={**entry_of(gone), **place.get(gone.uid, {})})
            self._uow.session.delete(self._rows.pop(gone.uid))

    def mark_seen(self, uid: str) -> None:
        """Say that somebody has looked at an object; that is no change of the content."""
        self._to_write(self._row(uid)).unseen = False

    def save(self) -> None:
        """Write rows and log, and tell the draft; where nothing has changed, no edition begins."""
        session, actor, now = self._uow.session, self._uow.actor, self._uow.now
        self._match_named()
        session.flush()
        if not self._log:
            return
        existing = existing_draft(session, self.document)
        draft = existing or working_edition(session, self.document, actor=actor, now=now)
        who = {"actor": actor.id, "capacity": actor.capacity, "at": now}
        where = {"document_id": self.document.id, "edition": draft.number}
        session.connection().execute(insert(ContentChange), [{**one, **where, **who} for one in self._log])
        written = draft_file(session, self.frame, in_order(self._rows.values())) if self._rows else None
        name_in_draft(session, draft, written, actor=actor, now=now)
        self._cuts.tell(self._uow, self.document.id, self.frame, self._rows)
        self.leaving.tell(self._uow, self.document, self._rows)
        if existing is None:
            DRAFT_LISTENER.get()(self._uow, self.document)

    def _record_images(self, row: ContentObject, hashes: frozenset[str]) -> None:
        def is_own(holder: str) -> bool:
            return self.share is None or holder == self._uow.actor.capacity or self.reaches(holder)

        if hashes:
            record_uses(self._uow.session, self.document.id, row.uid, hashes, is_own)

    def _match_named(self) -> None:
        """Let typed links lead to what was just given their very name; for an office, those of its own projects."""
        named = self._named & self._rows.keys()
        if not (keys := {key_of(orjson.loads(self._rows[uid].body).get("name", "")) for uid in named} - {""}):
            return
        rows = (row for row in self._rows.values() if '"typed":"' in row.body)
        own = (row for row in rows if self._only is None or row.uid in self._only)
        if waiting := [row.uid for row in own if waits_for(orjson.loads(row.body), keys)]:
            for uid, body in matched_exactly(self.content(), waiting, named):
                self.change(uid, body, seen=not self._rows[uid].unseen)

    def _row(self, uid: str) -> ContentObject:
        if uid not in self._rows:
            raise PlanNotFound(f"Expected an object {uid!r} in {self.frame.plan}, but there is none.", uid=uid)
        self._ensure_reach(uid)
        return self._rows[uid]

    def _next(self, row: ContentObject) -> str | None:
        alike = [one.uid for one in self._parts[row.parent] if one.kind == row.kind]
        return [*alike, None][alike.index(row.uid) + 1]

    def _to_write(self, row: ContentObject) -> ContentObject:
        """Return a row as an object of the session, which stands in its place from now on."""
        read: object = row
        if not isinstance(read, Stored):
            return row
        made = ContentObject(document_id=self.document.id, **read._asdict())
        make_transient_to_detached(made)
        own, beside = self._uow.session.merge(made, load=False), self._parts[row.parent]
        self._rows[row.uid] = beside[beside.index(row)] = own
        return own

    def _ensure_reach(self, uid: str | None) -> None:
        passed: set[str] = set()
        while self._only is not None and uid not in self._only:
            if uid is None or uid not in self._rows:
                if self.share is not None and passed & self.share.handed_in:
                    raise PartHandedIn("Expected a part to write, but this one is handed in.", act="write_content")
                raise NotAuthorized(
                    "Expected a part that is given to this office, but got another.", act="write_content"
                )
            passed.add(uid)
            uid = self._rows[uid].parent

    def _ensure_unlocked(self, row: ContentObject, act: Act) -> None:
        """An action plan keeps its basis, and the structure that it has copied from the development plan."""
        above = self._rows.get(row.parent or "") if row.kind == Kind.INDICATOR and row.parent else row
        is_locked = self.is_structure_locked and above is not None and above.kind in _STRUCTURE
        if is_locked or (row.uid == BASIS_UID and act is Act.REMOVED):
            raise StructureReadOnly(uid=row.uid)

    def _ensure_may_leave(self, row: ContentObject) -> None:
        """An office's own project may leave its place; what it was given as a part stays."""
        if self.share is None or row.uid not in self.share.projects - self.share.parts:
            self._ensure_reach(row.parent)

    def _ensure_place(self, row: ContentObject, parent: str | None, before: str | None) -> None:
        if parent is not None or row.kind != Kind.PROJECT or row.uid in self._rows:  # any office may begin a project
            self._ensure_reach(parent)
        above = Kind(self._row(parent).kind) if parent is not None else None
        allowed = BODIES[Kind(row.kind)].below
        if above not in allowed:
            places = " or ".join(kind or "plan" for kind in allowed)
            raise ContentMisplaced(f"Expected a {row.kind} in a {places}, but got a {above or 'plan'}.", field="parent")
        if parent in {row.uid, *(one.uid for one in walk(self._parts, row.uid))}:
            raise ContentMisplaced(f"Expected a place outside of {row.uid}, but got one in it.", field="parent")
        if before is not None and (self._row(before).parent, self._row(before).kind) != (parent, row.kind):
            raise ContentMisplaced(f"Expected a {row.kind} in that place, but {before} is none.", field="before")

    def _place(self, row: ContentObject, parent: str | None, before: str | None) -> None:
        beside = self._parts[parent]
        row.parent = parent
        if before is None:
            last = next((one.position for one in reversed(beside) if one.kind == row.kind), 0)
            row.position = last + 1
            beside.append(row)
            return
        beside.insert(beside.index(self._rows[before]), row)
        for position, one in enumerate((one for one in beside if one.kind == row.kind), 1):
            if one.position != position:
                self._to_write(one).position = position

    def _note(self, row: ContentObject, act: Act, *, field: str = "", old: object = None, new: object = None) -> None:
        self._ensure_unlocked(row, act)
        if field == "blocks":
            old, new = shortened(old, new)
        values = {name: None if value is None else dumps(value) for name, value in (("old", old), ("new", new))}
        if row.kind in MEANT and (act is Act.ADDED or field == "name"):
            self._named.add(row.uid)
        if act in (Act.ADDED, Act.REMOVED):
            self.leaving.note(row)
        self._cuts.note(row, field, old, new)
        done = f"{act}{BY_LIST}" if self.by_list else str(act)
        self._log.append({"uid": row.uid, "revision": row.revision, "act": done, "field": field, **values})
