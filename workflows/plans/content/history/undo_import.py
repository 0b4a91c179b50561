"""Undoes an import of projects, indicators or text from the plan's change log.

A dependency is a later use of the imported items that prevents the undo, such as an edit, a comment or the submission
(sealing) of the edition. A stored import's `scope` is the plan's ID.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, Final

from sqlalchemy import Executable, null, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.imports.codec import dump
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import (
    ContentRecord,
    Dependency,
    NothingToUndo,
    Use,
)
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, text
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record, undo_label_cell
from saanphaen.workflows.plans.content.history.undo import (
    ConflictKind,
    Reversal,
    UndoConflict,
    overwritten_manual_fields,
)
from saanphaen.workflows.plans.content.history.undo_notices import notify_authors
from saanphaen.workflows.plans.content.models import ContentChange, ContentComment, Offer
from saanphaen.workflows.plans.content.objects.rows import item_from_entry, load_plan_frame
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.ownership.assigned_parts import assigned_parts
from saanphaen.workflows.plans.content.ownership.office_shares import OfficeShare
from saanphaen.workflows.plans.content.storage.cache import get_working_content, working_copy_version
from saanphaen.workflows.plans.content.storage.change_log import Entry, Log, has_action, last_entry_id
from saanphaen.workflows.plans.content.storage.working_copy import (
    ChangeAction,
    WorkingCopy,
    get_writable_plan_and_share,
)
from saanphaen.workflows.plans.editions.lifecycle import plan_behind
from saanphaen.workflows.plans.models import Consultation, Document, Edition, Effect, OpinionGroup
from saanphaen.workflows.plans.states import EditionState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_REVERSAL_KEY: Final = "planned_import_reversal"
# For the preview: what the import did, and what the undo will do.
_LABELS: Final = {ChangeAction.ADDED: ("added", "removed"), ChangeAction.REMOVED: ("deleted", "restored")}


@contextmanager
def recording_content(uow: UnitOfWork, stored: StoredImport, plan_key: str) -> Iterator[None]:
    """Lock a plan, and store in an import the range of log entries that the `with` block writes."""
    document = get_writable_plan_and_share(uow, plan_key, lock=True)[0]
    after = last_entry_id(uow.session, document.id)
    yield
    stored.undo = dump(ContentRecord(after, last_entry_id(uow.session, document.id)))


@dataclass(frozen=True, slots=True)
class UndoContentImport(UndoImport):
    """Remove the imported items and restore the changed ones. An office's writer can only undo their own import."""

    kind: ClassVar[str] = "undo_content_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.CONTENT, ImportKind.TEXT)

    @override
    def target_key(self, session: Session, stored: StoredImport, /) -> str:
        return load_plan_frame(session, session.get_one(Document, int(stored.scope))).plan

    @override
    def authorize(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        share = get_writable_plan_and_share(uow, self.target_key(uow.session, stored), lock=True)[1]
        if share is not None and stored.person_id != uow.actor.id:
            raise NotAuthorized("Expected the person who imported the file, or a drafter.", act="write_content")

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterator[Dependency]:
        entries = _import_entries(uow, stored)
        document, share = get_writable_plan_and_share(uow, self.target_key(uow.session, stored))
        number = uow.session.get_one(ContentChange, entries[0].id).edition
        if (
            uow.session.scalar(select(Edition.state).filter_by(document_id=document.id, number=number))
            != EditionState.DRAFT
        ):
            yield Dependency(Use.SEALED, str(number))
            return
        copy, reversal = _planned_reversal(uow, document, share, entries)
        names = _names(uow, document, entries)
        assigned = assigned_parts(uow, document)
        current_items = copy.content().items
        for conflict in reversal.conflicts:
            is_assigned = (
                conflict.uid in assigned
                if conflict.kind is ConflictKind.USED
                else conflict.kind is ConflictKind.GONE and conflict.uid in current_items
            )
            yield Dependency(Use.ASSIGNED if is_assigned else _use_of(conflict), names[conflict.uid])
        if not reversal.conflicts and not reversal.does_anything:
            raise NothingToUndo
        added = {entry.uid for entry in entries if entry.act is ChangeAction.ADDED}
        parents = {current_items[uid].parent for uid in names if uid in current_items}
        for use, uid, referenced_at in _references(uow.session, document):
            is_affected = uid in names or (use is Use.OFFERED and uid in parents)  # an offer includes the activities
            if (
                is_affected
                and uid in current_items
                and (uid in added or (referenced_at is not None and referenced_at >= entries[0].at))
            ):
                yield Dependency(use, current_items[uid].body.display_name)

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        items = get_working_content(uow.session, uow.session.get_one(Document, int(stored.scope))).items
        written = (items[entry.uid] for entry in _import_entries(uow, stored) if entry.uid in items)
        listed = (items[item.parent] if item.parent and item.body.kind is Kind.ACTIVITY else item for item in written)
        return {item.uid: item.body.display_name for item in listed}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        stored = self.load_import(uow)
        entries = _import_entries(uow, stored)
        actions = {entry.uid: entry.act for entry in reversed(entries)}
        added_or_removed = (entry for entry in entries if entry.act in _LABELS)
        parts = {
            entry.uid
            for entry in added_or_removed
            if actions.get((entry.new or entry.old).get("parent")) is entry.act
            and item_from_entry(entry.new or entry.old).body.kind is Kind.ACTIVITY
        }
        return [
            ApprovalDifference((text(name),), *map(undo_label_cell, _LABELS.get(actions[uid], ("changed", "restored"))))
            for uid, name in _names(uow, uow.session.get_one(Document, int(stored.scope)), entries).items()
            if uid not in parts
        ]

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        """Undo the import, logging each restored value as imported unless a person had typed it.

        The distinction matters because the next import protects only manual edits.
        """
        entries = _import_entries(uow, stored)
        manual_fields = overwritten_manual_fields(uow, int(stored.scope), entries)
        document, share = get_writable_plan_and_share(uow, self.target_key(uow.session, stored), lock=True)
        copy, whole = _planned_reversal(uow, document, share, entries)
        for is_manual in (False, True):
            if batch := [entry for entry in entries if ((entry.uid, entry.field) in manual_fields) is is_manual]:
                is_planned = len(batch) == len(entries) and not whole.conflicts
                reversal = whole if is_planned else Reversal(uow, copy, batch, overrules=True)
                reversal.carry_out(imported_uids=() if is_manual else {entry.uid for entry in batch})
        copy.save()
        notify_authors(uow, document, whole.lost_work)


def _planned_reversal(
    uow: UnitOfWork, document: Document, share: OfficeShare | None, entries: Sequence[Entry]
) -> tuple[WorkingCopy, Reversal]:
    """Plan the undo of an import's entries. The check and the undo share the plan while the content is unchanged."""
    basis = (entries[0].id, entries[-1].id, share, uow.actor, working_copy_version(uow.session, document.id))
    planned_for, copy, reversal = uow.session.info.get(_REVERSAL_KEY, (None, None, None))
    if planned_for != basis or copy.has_changes:
        copy = WorkingCopy(uow, document, share=share)
        reversal = Reversal(uow, copy, entries)
        uow.session.info[_REVERSAL_KEY] = basis, copy, reversal
    return copy, reversal


def _import_entries(uow: UnitOfWork, stored: StoredImport) -> list[Entry]:
    record = load_undo_record(stored, ContentRecord)
    if record.after == record.last:
        raise NothingToUndo
    return Log(uow.session, int(stored.scope)).latest(ContentChange.id.between(record.after + 1, record.last))[::-1]


def _names(uow: UnitOfWork, document: Document, entries: Sequence[Entry]) -> dict[str, str]:
    """Return the names of the imported items, including removed ones. An unnamed item has its parent's name."""
    removed = Log(uow.session, document.id).latest(has_action(ChangeAction.REMOVED), ContentChange.id >= entries[0].id)
    items = {
        **{entry.uid: item_from_entry(entry.old) for entry in removed},
        **get_working_content(uow.session, document).items,
    }
    touched = (items[entry.uid] for entry in entries)
    return {
        item.uid: item.body.display_name or items.get(item.parent or "", item).body.display_name for item in touched
    }


def _use_of(obstacle: UndoConflict) -> Use:
    if obstacle.kind is ConflictKind.USED and (obstacle.parts or obstacle.is_linked):
        return Use.LINKED
    return {ConflictKind.GONE: Use.REMOVED, ConflictKind.ANSWERED: Use.OFFERED}.get(obstacle.kind, Use.EDITED)


def _references(session: Session, document: Document) -> Iterator[tuple[Use, str, dt.datetime | None]]:
    """Yield the items to which records outside the plan's content refer, and since when."""
    in_plan = OpinionGroup.consultation_id.in_(select(Consultation.id).filter_by(document_id=document.id))
    is_sent = Offer.province == document.unit
    if document.is_intake:
        is_sent = Offer.document_id == plan_behind(session, document).id
    offered = is_sent, Offer.state != OfferState.WITHDRAWN
    queries: Sequence[tuple[Use, Executable]] = (
        (
            Use.COMMENTED,
            select(ContentComment.uid, ContentComment.asked_at).filter_by(document_id=document.id, settled_at=None),
        ),
        (Use.OFFERED, select(Offer.uid, Offer.sent_at).where(*offered)),
        (Use.OFFERED, select(Offer.into, Offer.answered_at).filter_by(document_id=document.id)),
        (Use.CITED, select(Effect.uid, OpinionGroup.answered_at).join_from(Effect, OpinionGroup).where(in_plan)),
        (Use.CITED, select(OpinionGroup.about, null()).where(in_plan)),
    )
    for use, query in queries:
        yield from ((use, uid, at) for uid, at in session.execute(query))
