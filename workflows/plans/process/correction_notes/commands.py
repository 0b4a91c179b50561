"""Adds correction notes. A note changes neither its original nor any figure, and cannot be removed."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from typing_extensions import override

from saanphaen.engine import Task, UnitOfWork, find_task_by
from saanphaen.workflows.core.database.entry_notes.commands import add_note
from saanphaen.workflows.core.database.entry_notes.models import NoteAction
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.notifications.kinds import RequestChange
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command, require_valid
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import get_request
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded
from saanphaen.workflows.plans.process.correction_notes.errors import ApprovalIsOpen
from saanphaen.workflows.plans.process.correction_notes.originals import (
    PAPER_CORRECTION,
    Original,
    correctable_original,
)
from saanphaen.workflows.plans.rules.correction_notes import CORRECTION_ADDED, OriginalKind, corrections_for
from saanphaen.workflows.plans.tracking.decision_notifications import notify_correction_note
from saanphaen.workflows.processes.tasks.approvals import is_with_approvers
from saanphaen.workflows.processes.tasks.approvers import notify_approvers

MAX_CORRECTION_LENGTH: Final = 500
MAX_NUMBER_LENGTH: Final = 100


def why_not_correct(read: UnitOfWork, original: Original) -> ApprovalIsOpen | None:
    """Return why a record that the actor made cannot get a note now, or None if it can.

    It does not check permission.
    """
    return ApprovalIsOpen() if isinstance(original.record, Task) and is_with_approvers(read, original.record) else None


def add_correction(uow: UnitOfWork, kind: str, key: str, text: str, *, letter_number: str = "") -> bool:
    """Add a note to a record of the actor's position. Return False if it repeats the latest note.

    Raises:
        OriginalNotFound: The actor's position has made no such record.
        ApprovalNeeded: The original is a paper record, which needs `CorrectPaperRecord`.
        ApprovalIsOpen: The record is a request that is being approved, so it must be asked back instead.
        InvalidChange: The text or the number is not valid.
    """
    original = correctable_original(uow, uow.actor, kind, key)
    if original.kind is OriginalKind.PAPER_RECORD:
        raise ApprovalNeeded(act=PAPER_CORRECTION)
    _validate(original, text, letter_number)
    is_added = _store(uow, original, text, letter_number)
    if letter_number and original.kind is OriginalKind.TASK:
        find_task_by(uow.session, original.key, letter_number)
    return is_added


@dataclass(frozen=True, slots=True)
class CorrectPaperRecord(Command):
    """Adds a note to the paper record of an earlier request, once a second person has confirmed the note."""

    kind = PAPER_CORRECTION

    request_id: int
    text: str
    letter_number: str = ""

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        _validate(self._original(uow), self.text, self.letter_number)
        corrected = get_request(uow.session, self.request_id)
        return ApprovalTarget(corrected.unit, f"correction:{corrected.id}", corrected.title)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        original = self._original(uow)
        _store(uow, original, self.text, self.letter_number, request=request.id, confirmed_by=request.answered_by)

    @override
    def attachments(self) -> Sequence[Attachment]:
        return ()

    def _original(self, uow: UnitOfWork) -> Original:
        return correctable_original(uow, uow.actor, OriginalKind.PAPER_RECORD, str(self.request_id))


def _validate(original: Original, text: str, letter_number: str) -> None:
    is_number = letter_number.isprintable() and any(map(str.isdigit, letter_number))
    is_allowed = original.takes_letter_number and len(letter_number) <= MAX_NUMBER_LENGTH
    require_valid(
        correction=0 < len(text.strip()) <= MAX_CORRECTION_LENGTH,
        letter_number=not letter_number or (is_number and is_allowed),
    )


def _store(uow: UnitOfWork, original: Original, text: str, letter_number: str, **confirmation: object) -> bool:
    instance_id = str(original.instance_id or "")
    if instance_id:
        uow.instances.hold(instance_id)
        # The task may have been taken back while this transaction waited for the lock.
        correctable_original(uow, uow.actor, original.kind, original.key)
    if refusal := why_not_correct(uow, original):
        raise refusal
    earlier = corrections_for(uow.session, original.kind, original.key)
    if earlier and (earlier[-1].reason, earlier[-1].value) == (text.strip(), letter_number):
        return False
    note = add_note(uow, original.kind, original.key, NoteAction.CORRECTED, text, value=letter_number)
    notify_correction_note(uow.session, note)
    if instance_id:
        details = {"original": f"{original.kind}:{original.key}", "comment": note.reason, "number": letter_number}
        if isinstance(original.record, Task) and original.record.process_id not in SHIPPED:
            notify_approvers(uow, original.record, RequestChange.CORRECTED, reason=note.reason)
            details["of_task"] = original.key  # The entry then does not keep an approver from withdrawing an agreement.
        uow.history.attest(instance_id, CORRECTION_ADDED, {**details, **confirmation}, element_id=None)
    return True
