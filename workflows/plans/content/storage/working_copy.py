"""Edits a plan's working copy in one command: checks permissions, places objects and logs changes.

The working copy is the editable tree of a plan's objects. An office can edit only its share, which is the parts and
projects assigned to it. A typed link has only a name, which has not been matched to an object yet.
"""

from __future__ import annotations

import uuid
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final, cast

import orjson
from sqlalchemy import delete, insert, select
from sqlalchemy.orm import make_transient_to_detached

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.lazy_property import lazy_property
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.plans.content.errors import (
    ContentMisplaced,
    ContentRefused,
    ContentTooLarge,
    PartHandedIn,
    PartOfOtherOffice,
    PartRecalled,
    StructureReadOnly,
)
from saanphaen.workflows.plans.content.models import ContentChange, ContentObject
from saanphaen.workflows.plans.content.objects.annual_values import BASIS_UID, Request
from saanphaen.workflows.plans.content.objects.codec import dumps, to_json, to_plain, validated_body
from saanphaen.workflows.plans.content.objects.funder_proposals import with_funders
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Body, Project
from saanphaen.workflows.plans.content.objects.name_matching import matching_key
from saanphaen.workflows.plans.content.objects.project_names import is_administration_name
from saanphaen.workflows.plans.content.objects.rows import (
    FUNDED_KINDS,
    MAX_OBJECTS,
    STORED_ROWS_QUERY,
    StoredRow,
    entry_from_row,
    in_plan_order,
    load_plan_frame,
)
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.unmatched_names import (
    TARGET_KINDS,
    has_unmatched_link,
    resolve_exact_links,
)
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts, withdraw_parts
from saanphaen.workflows.plans.content.ownership.budget_cuts import BudgetCuts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.ownership.withdrawals import recalled_uids
from saanphaen.workflows.plans.content.storage.cache import WRITES_CONTENT_KEY, RowParser, get_working_content
from saanphaen.workflows.plans.content.storage.chapter_log import shorten_blocks
from saanphaen.workflows.plans.content.storage.funder_answers import FunderAnswers
from saanphaen.workflows.plans.content.storage.image_uses import image_hashes_in, record_uses
from saanphaen.workflows.plans.content.storage.removed_offers import MONEY_LISTENER, OfferRemovalTracker
from saanphaen.workflows.plans.content.storage.sealing import draft_file, update_draft_content_file
from saanphaen.workflows.plans.editions.lifecycle import (
    committee_of,
    ensure_plan_in_progress,
    get_document,
    plan_behind,
    planner_group_of,
)
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.file_copies import DRAFT_LISTENER, existing_draft, get_or_start_draft
from saanphaen.workflows.plans.handover.ranked_list_sealing import is_in_meeting
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

POLICY: Final = Authority(Directory())
IMPORT_SUFFIX: Final = " by list"
"""The suffix of a logged action that came from importing an office's project list."""
STRUCTURE_LISTENER: Final = Hook[Callable[["UnitOfWork", "WorkingCopy"], None]]("structure listener")
"""Runs after objects to which projects can link were added, renamed, moved or removed."""
_STRUCTURE_KINDS: Final = (Kind.TARGET, Kind.ISSUE, Kind.GUIDELINE, Kind.PROGRAMME, Kind.INDICATOR)
_REMOVAL_REASON: Final = "ส่วนนี้ถูกลบออกจากแผน"


class ChangeAction(StrEnum):
    """The kind of change that was made to an object."""

    ADDED = "added"
    CHANGED = "changed"
    MOVED = "moved"
    REMOVED = "removed"


def new_uid() -> str:
    """Return an id that no object has."""
    return str(uuid.uuid4())


def derive_uid(*facts: object) -> str:
    """Derive an id from the facts, so that repeating an action creates the object only once."""
    return str(uuid.uuid5(uuid.NAMESPACE_OID, repr(facts)))


def get_writable_plan(uow: UnitOfWork, plan_key: str, *, lock: bool = False, actor: Actor | None = None) -> Document:
    """Return a plan after checking that `actor`, by default the current actor, may write it.

    With `lock`, other writers wait until the transaction ends.

    Raises:
        PlanNotFound: There is no such plan.
        NotAuthorized: The actor is not one of the plan's writers.
        PlanClosed: The plan is in a final state.
    """
    document = get_document(uow.session, plan_key)
    actor = actor or uow.actor
    secretary = f"{committee_of(document)}@{document.unit}"
    if lock:
        uow.session.refresh(document, with_for_update=True)
    # While the plan is before its committee, the committee's secretary may edit it too.
    if not (is_in_meeting(uow.session, document) and secretary in POLICY.positions(uow.session, actor, uow.now)):
        POLICY.check_position(uow.session, "write_content", actor, uow.now, position=planner_group_of(document))
    ensure_plan_in_progress(plan_behind(uow.session, document))
    return document


def get_writable_plan_and_share(
    uow: UnitOfWork, plan_key: str, *, lock: bool = False, actor: Actor | None = None
) -> tuple[Document, OfficeShare | None]:
    """Return a plan as `get_writable_plan` does, but also admit an office that has unsubmitted parts.

    The share describes what that office may change. It is None for the plan's own writers.
    """
    try:
        return get_writable_plan(uow, plan_key, lock=lock, actor=actor), None
    except NotAuthorized:
        document = get_document(uow.session, plan_key)
        if lock:
            uow.session.refresh(document, with_for_update=True)
        positions = POLICY.positions(uow.session, actor or uow.actor, uow.now)
        assigned = assigned_parts(uow, document, positions=positions)
        if not (open_parts := {uid: part for uid, part in assigned.items() if part.is_open}):
            if assigned:
                raise PartHandedIn("Expected a part to write, but all are submitted.", act="write_content") from None
            if recalled_uids(uow.session, document.id, positions):
                raise PartRecalled(act="write_content") from None
            raise
    ensure_plan_in_progress(plan_behind(uow.session, document))
    content = get_working_content(uow.session, document)
    plan = Content(content.frame, (item for item in content.items.values() if item.body.kind is not Kind.SECTION))
    return document, OfficeShare.of(uow.session, plan, open_parts, assigned.keys() - open_parts.keys())


@contextmanager
def edit_working_copy(uow: UnitOfWork, plan_key: str) -> Iterator[WorkingCopy]:
    """Open the working copy of a plan for writing. This raises the same errors as `get_writable_plan`.

    On exit, the changes are saved to the draft. If the last edition was submitted, that starts a new edition.
    """
    copy = WorkingCopy(uow, get_writable_plan(uow, plan_key, lock=True))
    yield copy
    copy.save()


@contextmanager
def edit_working_copy_or_share(uow: UnitOfWork, plan_key: str) -> Iterator[WorkingCopy]:
    """Open the working copy as `edit_working_copy` does. An office may edit its projects and unsubmitted parts."""
    document, share = get_writable_plan_and_share(uow, plan_key, lock=True)
    copy = WorkingCopy(uow, document, share=share)
    yield copy
    copy.save()


class WorkingCopy:
    """The rows of one plan, which nobody else writes until the transaction ends."""

    def __init__(self, uow: UnitOfWork, document: Document, *, share: OfficeShare | None = None) -> None:
        """Load the plan's rows. With an office's `share`, access to anything outside it raises `NotAuthorized`."""
        self.document = document
        self.share = share
        self._allowed_uids = {*share.parts, *share.projects} if share else None
        self.frame = load_plan_frame(uow.session, document)
        self.funder_answers = FunderAnswers(uow.session, self.frame)
        self._uow = uow
        uow.session.info[WRITES_CONTENT_KEY] = True
        uow.session.flush()
        stored_rows = map(
            StoredRow._make, uow.session.connection().execute(STORED_ROWS_QUERY, {"plan": document.id}).all()
        )
        self._rows = {row.uid: row for row in in_plan_order(cast("Iterator[ContentObject]", stored_rows))}
        self._children: defaultdict[str | None, list[str]] = defaultdict(list)
        for row in self._rows.values():
            self._children[row.parent].append(row.uid)
        # The parents and kinds of the siblings whose positions do not follow their order yet.
        self._reordered: set[tuple[str | None, str]] = set()
        self._removed_uids: set[str] = set()
        self._parser = RowParser.of(uow.session, document.id)
        self._log: list[dict[str, object]] = []
        # Objects that were just added or renamed, and to which typed links may refer.
        self._newly_named: set[str] = set()
        self._cuts = BudgetCuts()
        self.offer_removals = OfferRemovalTracker()
        # Callers set this to log their changes as imported rather than as manual edits.
        self.is_import = False
        # An action plan or an intake cannot change the goals and issues that it copied from its development plan.
        self.is_structure_locked = document.is_intake or (
            BASIS_UID in self._rows and '"source_plan":' in self._rows[BASIS_UID].body
        )
        self._has_structure_changed = False

    @property
    def has_changes(self) -> bool:
        """Whether anything was added, changed, moved or removed through this working copy."""
        return bool(self._log)

    def content(self) -> Content:
        """Return the whole current content."""
        return Content(self.frame, map(self._item, self._rows_in_order()))

    def subtree_content(self, uid: str) -> Content:
        """Return one object with all its descendants."""
        return Content(self.frame, map(self._item, (self._get_editable_row(uid), *self._descendants(uid))))

    def find(self, uid: str) -> Item[Body] | None:
        """Return an object, or None if the plan has no object with this id."""
        return self._item(self._get_editable_row(uid)) if uid in self._rows else None

    def revision(self, uid: str) -> int:
        """Return an object's revision without reading the object."""
        return self._get_editable_row(uid).revision

    def can_edit(self, uid: str) -> bool:
        """Return whether the plan has an object and the actor may change it."""
        try:
            self._get_editable_row(uid)
        except (PlanNotFound, NotAuthorized):
            return False
        return True

    def children_of(self, parent: str | None, kind: Kind) -> list[str]:
        """Return the uids of an object's children of one kind, in order, including those of other offices."""
        return [uid for uid in self._children[parent] if self._rows[uid].kind == kind]

    def has_child(self, parent: str | None, kind: Kind, uid: str | None) -> bool:
        """Return whether `uid` is one of `children_of`."""
        row = self._rows.get(uid or "")
        return row is not None and (row.parent, row.kind) == (parent, kind)

    def has_parts(self, uid: str | None) -> bool:
        """Return whether an object has children or, for None, whether the plan has any objects."""
        return bool(self._children[uid])

    def add(self, item: Item[Body], *, before: str | None = None) -> None:
        """Add an object to its parent, either before a sibling of the same kind or at the end."""
        if len(self._rows) >= MAX_OBJECTS:
            raise ContentTooLarge(f"Expected at most {MAX_OBJECTS} objects in a plan, but there would be more.")
        if self.share is not None and self._allowed_uids is not None and item.body.kind is Kind.PROJECT:
            item = self._admit_project(self.share, cast("Item[Project]", item))
            self._allowed_uids.add(item.uid)
        if (
            isinstance(item.body, Project)
            and item.body.request is None
            and self.share is None
            and self.document.is_action_plan
            and is_administration_name(item.body.name)
        ):
            item = replace(item, body=replace(item.body, request=Request(administration=True)))
        row = ContentObject(
            document_id=self.document.id,
            uid=item.uid,
            kind=str(item.body.kind),
            revision=1,
            unseen=item.unseen,
            body=to_json(
                with_funders(
                    self.frame, replace(item, body=validated_body(item.body)), None, self.funder_answers.funder
                )
            ).decode(),
            derived_from=dumps(to_plain(item.derived_from)) if item.derived_from else None,
        )
        self._validate_placement(row, item.parent, before)
        self._record_images(row, image_hashes_in(row.body))
        self._place(row, item.parent, before)
        self._rows[row.uid] = row
        self._uow.session.add(row)
        self._record_change(row, ChangeAction.ADDED, new=entry_from_row(row))

    def change(self, uid: str, body: Body, *, reviewed: bool = True, keeps_funders: bool = False) -> None:
        """Replace an object's body, and record whether it now counts as reviewed.

        An identical body changes nothing. Each source gets its confirmed or proposed funder, unless `keeps_funders`.
        """
        row = self._get_editable_row(uid)
        if body.kind != row.kind:
            raise ContentRefused(f"Expected a {row.kind} for {uid}, but got a {body.kind}.", field="kind")
        if self.share is not None and isinstance(body, Project):
            activities = self.subtree_content(uid).parts(uid, Activity)
            body = self.share.kept_in_share(Item(uid=uid, parent=row.parent, body=body), activities).body
        body = validated_body(body)
        if row.kind in FUNDED_KINDS and not keeps_funders:
            stored = self._item(row)
            body = with_funders(self.frame, replace(stored, body=body), stored.body, self.funder_answers.funder)
        body_json = to_json(body).decode()
        if body_json == row.body:
            return
        self._record_images(row, image_hashes_in(body_json) - image_hashes_in(row.body))
        old = orjson.loads(row.body)
        new = orjson.loads(body_json)
        row = self._attach_to_session(row)
        row.body = body_json
        row.revision += 1
        row.unseen = not reviewed
        for field in sorted(old.keys() | new.keys()):
            if old.get(field) != new.get(field):
                self._record_change(row, ChangeAction.CHANGED, field=field, old=old.get(field), new=new.get(field))

    def move(self, uid: str, parent: str | None, *, before: str | None = None) -> None:
        """Move an object with its descendants. Its revision is kept, so that open edits remain valid."""
        row = self._get_editable_row(uid)
        self._ensure_may_detach(row)
        self._validate_placement(row, parent, before)
        old = {"parent": row.parent, "before": self._next_sibling_uid(row)}
        new = {"parent": parent, "before": before}
        if old != new and before != uid:
            row = self._attach_to_session(row)
            self._children[row.parent].remove(uid)
            self._place(row, parent, before)
            self._record_change(row, ChangeAction.MOVED, old=old, new=new)

    def descendants_to_remove(self, uid: str) -> list[Item[Body]]:
        """Return the descendants that would be removed with an object. Access is checked as in `remove`."""
        self._ensure_may_detach(self._get_editable_row(uid))
        return [self._item(row) for row in self._descendants(uid)]

    def remove(self, uid: str) -> None:
        """Remove an object with its descendants. The log keeps their content and the object's position."""
        self.remove_all([self._get_editable_row(uid).uid])

    def remove_all(self, uids: Iterable[str]) -> None:
        """Remove objects in turn like `remove`, with one statement. Those that are already gone are skipped."""
        if removed := [row.uid for uid in uids if uid in self._rows for row in self._detach(uid)]:
            self._removed_uids.update(removed)
            rows = delete(ContentObject).filter_by(document_id=self.document.id).where(ContentObject.uid.in_(removed))
            self._uow.session.execute(rows, execution_options={"synchronize_session": "fetch"})

    def mark_seen(self, uid: str) -> None:
        """Record that somebody has viewed an object. This does not count as a change to the content."""
        self._attach_to_session(self._get_editable_row(uid)).unseen = False

    def save(self) -> None:
        """Write the rows and the log, and update the draft. No edition is started if nothing has changed."""
        session = self._uow.session
        actor = self._uow.actor
        now = self._uow.now
        self._resolve_typed_links()
        self._renumber()
        session.flush()
        if not self._log:
            return
        if self._removed_uids:
            withdraw_parts(self._uow, self.document, self._removed_uids, reason=_REMOVAL_REASON)
        existing = existing_draft(session, self.document)
        draft = existing or get_or_start_draft(session, self.document, actor=actor, now=now)
        author_columns = {"actor": actor.id, "capacity": actor.capacity, "at": now}
        edition_columns = {"document_id": self.document.id, "edition": draft.number}
        session.connection().execute(
            insert(ContentChange), [{**entry, **edition_columns, **author_columns} for entry in self._log]
        )
        content_bytes = draft_file(session, self.frame, self._rows_in_order()) if self._rows else None
        update_draft_content_file(session, draft, content_bytes, actor=actor, now=now)
        self._cuts.notify_offices(self._uow, self.document.id, self.frame, self._rows)
        self.offer_removals.notify_provinces(self._uow, self.document, self._rows)
        if self.offer_removals.has_changed_funding and not (self.document.is_action_plan or self.document.is_intake):
            MONEY_LISTENER.get()(self._uow, self.document)
        if self._has_structure_changed:
            STRUCTURE_LISTENER.get()(self._uow, self)
        if existing is None:
            DRAFT_LISTENER.get()(self._uow, self.document)

    def _detach(self, uid: str) -> list[ContentObject]:
        """Take an object and its descendants out of the tree, log their removal, and return their rows."""
        row = self._get_editable_row(uid)
        self._ensure_may_detach(row)
        parts = [row, *self._descendants(uid)]
        place = {uid: {"before": self._next_sibling_uid(row)}}
        self._children[row.parent].remove(uid)
        for part in parts:
            self._record_change(part, ChangeAction.REMOVED, old={**entry_from_row(part), **place.get(part.uid, {})})
            del self._rows[part.uid]
            self._children.pop(part.uid, None)
        return parts

    def _admit_project(self, share: OfficeShare, project: Item[Project]) -> Item[Project]:
        """Return a project as an office may add it. One of its own that was removed comes back unchanged."""
        if not share.may_add_projects:
            raise NotAuthorized("Expected a part that can hold projects, but the office has none.", act="write_content")
        earlier_changes = select(ContentChange.id).filter_by(document_id=self.document.id, uid=project.uid)
        is_restored = share.owns(project) and self._uow.session.scalar(select(earlier_changes.exists()))
        return project if is_restored else share.as_new_project(project)

    def _record_images(self, row: ContentObject, hashes: frozenset[str]) -> None:
        def may_use(holder: str) -> bool:
            return self.share is None or holder == self._uow.actor.capacity or self.can_edit(holder)

        if hashes:
            record_uses(self._uow.session, self.document.id, row, hashes, may_use)

    def _resolve_typed_links(self) -> None:
        """Resolve the typed links that exactly match the name of a newly added or renamed object.

        For an office, only the links of its own projects are resolved.
        """
        named = self._newly_named & self._rows.keys()
        if not (keys := {matching_key(orjson.loads(self._rows[uid].body).get("name", "")) for uid in named} - {""}):
            return
        rows = (row for row in self._rows.values() if '"typed":"' in row.body)
        editable_rows = (row for row in rows if self._allowed_uids is None or row.uid in self._allowed_uids)
        if waiting := [row.uid for row in editable_rows if has_unmatched_link(orjson.loads(row.body), keys)]:
            for uid, body in resolve_exact_links(self.content(), waiting, named):
                self.change(uid, body, reviewed=not self._rows[uid].unseen)

    def _get_editable_row(self, uid: str) -> ContentObject:
        if uid not in self._rows:
            raise PlanNotFound(f"Expected an object {uid!r} in {self.frame.plan}, but there is none.", uid=uid)
        self._ensure_within_share(uid)
        return self._rows[uid]

    def _next_sibling_uid(self, row: ContentObject) -> str | None:
        siblings = self._children[row.parent]
        following = (siblings[index] for index in range(siblings.index(row.uid) + 1, len(siblings)))
        return next((uid for uid in following if self._rows[uid].kind == row.kind), None)

    def _descendants(self, uid: str) -> Iterator[ContentObject]:
        for child in self._children.get(uid, ()):
            yield self._rows[child]
            yield from self._descendants(child)

    def _item(self, row: ContentObject) -> Item[Body]:
        return self._parser.parse(row).item

    def _rows_in_order(self) -> list[ContentObject]:
        self._renumber()
        return in_plan_order(self._rows.values())

    def _renumber(self) -> None:
        """Make the positions follow the order of the siblings. Doing this after each insertion would be quadratic."""
        while self._reordered:
            parent, kind = self._reordered.pop()
            for position, uid in enumerate(self.children_of(parent, Kind(kind)), 1):
                if self._rows[uid].position != position:
                    self._attach_to_session(self._rows[uid]).position = position

    def _attach_to_session(self, row: ContentObject) -> ContentObject:
        """Return a row as a writable ORM object, which replaces the read-only tuple in this working copy."""
        stored: object = row
        if not isinstance(stored, StoredRow):
            return row
        detached = ContentObject(document_id=self.document.id, **stored._asdict())
        make_transient_to_detached(detached)
        session = self._uow.session
        if session.identity_key(instance=detached) in session.identity_map:
            detached = session.merge(detached, load=False)
        session.add(detached)
        self._rows[row.uid] = detached
        return detached

    @lazy_property
    def _recalled_uids(self) -> set[str]:
        uow = self._uow
        return recalled_uids(uow.session, self.document.id, POLICY.positions(uow.session, uow.actor, uow.now))

    def _ensure_within_share(self, uid: str | None) -> None:
        """Raise unless the object is in the office's share, if there is a share."""
        if self.share is None or self._allowed_uids is None:
            return
        visited: set[str] = set()
        while uid is not None and uid in self._rows:
            if uid in self._allowed_uids:
                return
            visited.add(uid)
            uid = None if self.share.is_boundary(uid, self._rows[uid].kind) else self._rows[uid].parent
        if visited & self.share.submitted_uids:
            raise PartHandedIn("Expected a part to write, but this one is submitted.", act="write_content")
        if visited & self._recalled_uids:
            raise PartRecalled(act="write_content")
        if visited & self.share.other_parts:
            raise PartOfOtherOffice(act="write_content")
        raise NotAuthorized("Expected a part that is assigned to this office, but got another.", act="write_content")

    def _ensure_unlocked(self, row: ContentObject, action: ChangeAction) -> None:
        """Refuse to remove an action plan's basis or to change the structure copied from the development plan."""
        owner = self._rows.get(row.parent or "") if row.kind == Kind.INDICATOR and row.parent else row
        is_locked = self.is_structure_locked and owner is not None and owner.kind in _STRUCTURE_KINDS
        if is_locked or (row.uid == BASIS_UID and action is ChangeAction.REMOVED):
            raise StructureReadOnly(uid=row.uid)

    def _ensure_may_detach(self, row: ContentObject) -> None:
        """Let an office move or remove its own project, but neither its assigned part nor one around another's."""
        if self.share is None:
            return
        inner_uids = {descendant.uid for descendant in self._descendants(row.uid)}
        for uid in inner_uids & self.share.other_parts:
            self._ensure_within_share(uid)
        # A returned proposal is an assigned part, but its office may still withdraw it.
        if row.kind != Kind.PROJECT or (row.uid in self.share.parts and not self.document.is_action_plan):
            self._ensure_within_share(row.parent)

    def _validate_placement(self, row: ContentObject, parent: str | None, before: str | None) -> None:
        if parent is not None or row.kind != Kind.PROJECT or row.uid in self._rows:  # any office may begin a project
            self._ensure_within_share(parent)
        parent_kind = Kind(self._get_editable_row(parent).kind) if parent is not None else None
        allowed = BODIES[Kind(row.kind)].below
        if parent_kind not in allowed:
            places = " or ".join(kind or "plan" for kind in allowed)
            raise ContentMisplaced(
                f"Expected a {row.kind} in a {places}, but got a {parent_kind or 'plan'}.", field="parent"
            )
        if parent in {row.uid, *(descendant.uid for descendant in self._descendants(row.uid))}:
            raise ContentMisplaced(f"Expected a place outside of {row.uid}, but got one in it.", field="parent")
        if before is None:
            return
        # The next sibling only marks the place, so it may belong to another office.
        sibling = self._rows.get(before) or self._get_editable_row(before)
        if (sibling.parent, sibling.kind) != (parent, row.kind):
            raise ContentMisplaced(f"Expected a {row.kind} in that place, but {before} is not one.", field="before")

    def _place(self, row: ContentObject, parent: str | None, before: str | None) -> None:
        siblings = self._children[parent]
        row.parent = parent
        if before is None:
            earlier = (self._rows[uid] for uid in reversed(siblings))
            row.position = next((sibling.position for sibling in earlier if sibling.kind == row.kind), 0) + 1
            siblings.append(row.uid)
        else:
            row.position = self._rows[before].position
            siblings.insert(siblings.index(before), row.uid)
            self._reordered.add((parent, row.kind))

    def _record_change(
        self, row: ContentObject, action: ChangeAction, *, field: str = "", old: object = None, new: object = None
    ) -> None:
        self._ensure_unlocked(row, action)
        self._has_structure_changed |= row.kind in _STRUCTURE_KINDS and field in ("", "name")
        if field == "blocks":
            old, new = shorten_blocks(old, new)
        values = {name: None if value is None else dumps(value) for name, value in (("old", old), ("new", new))}
        if row.kind in TARGET_KINDS and (action is ChangeAction.ADDED or field == "name"):
            self._newly_named.add(row.uid)
        if action in (ChangeAction.ADDED, ChangeAction.REMOVED):
            self.offer_removals.record_change(row)
        self.offer_removals.record_funding(row, field)
        self._cuts.record_change(row, field, old, new)
        logged_action = f"{action}{IMPORT_SUFFIX}" if self.is_import else str(action)
        values["removed_from"] = row.parent if action is ChangeAction.REMOVED else None
        self._log.append({"uid": row.uid, "revision": row.revision, "act": logged_action, "field": field, **values})
