"""Shared functions of paper records: validating a letter, storing the record, and completing a task from it.

A paper record enters a decision, reply or signature that was made on paper into a plan (`Document`). One user files it
as an approval request, and usually a second user confirms it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, update

from saanphaen import engine
from saanphaen.engine import InstanceState, Task, TaskNotActive
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.letter_numbers import is_blank_letter_number, is_same_letter
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import files_of
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory, filter_filled_positions
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.structure.installation_scope import is_external
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.paper_records.errors import (
    BodyNotExternal,
    LetterRecordedAlready,
    PaperIncomplete,
    PlanMovedOn,
    ProcessBlocked,
)
from saanphaen.workflows.plans.queries.letters import submission_letters
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind, corrected_letter_number
from saanphaen.workflows.plans.rules.paper_source import RECORDED_FROM_PAPER, paper_audit_details

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

LETTER_NUMBER_FIELD: Final = "document_number"
LETTER_DATE_FIELD: Final = "document_date"


@dataclass(frozen=True, slots=True)
class Letter:
    """An official letter on paper."""

    number: str
    dated: dt.date
    scan: Attachment


def task_request_subject(task_id: str) -> str:
    """Return the subject of approval requests about a task."""
    return f"task:{task_id}"


def task_approval_target(task: Task, document: Document) -> ApprovalTarget:
    """Return the target of a command that completes a task."""
    return ApprovalTarget(document.unit, task_request_subject(task.id), document.title)


def lock_open_task(uow: UnitOfWork, task_id: str) -> tuple[Task, Document]:
    """Lock an open task and return it with its plan, or raise `PlanMovedOn`."""
    try:
        task = uow.tasks.hold(task_id)
    except TaskNotActive as error:
        raise PlanMovedOn from error
    if uow.instances.get(task.instance_id).state is not InstanceState.ACTIVE:
        raise PlanMovedOn
    return task, get_document(uow.session, task.business_key or "")


def ensure_position(uow: UnitOfWork, position: str) -> None:
    """Raise `NotAuthorized` unless the actor works in this position."""
    Authority(Directory()).check_position(uow.session, "record_from_paper", uow.actor, uow.now, position=position)


def ensure_external(uow: UnitOfWork, position: str, *, field: str) -> None:
    """Reject a paper record for a body that this installation serves and whose position is filled."""
    if not is_external(uow.session, split_group(position)[1], uow.now) and filter_filled_positions(
        uow.session, [position], uow.now
    ):
        raise BodyNotExternal(field=field)


def ensure_new_letter(
    uow: UnitOfWork,
    document: Document,
    letter: Letter,
    *conditions: ColumnElement[bool],
    kind: PaperRecordKind,
    sender: str,
) -> None:
    """Reject a letter that has no number or is already recorded. Offices restart their numbers each year."""
    if is_blank_letter_number(letter.number):
        raise PaperIncomplete(field=LETTER_NUMBER_FIELD)
    same_sender = (PaperRecord.document_id == document.id, PaperRecord.kind == kind, PaperRecord.sender == sender)
    papers = uow.session.scalars(select(PaperRecord).where(*same_sender, *conditions))
    recorded_letters = [
        (
            corrected_letter_number(uow.session, OriginalKind.PAPER_RECORD, paper.request_id) or paper.reference,
            paper.dated,
        )
        for paper in papers.all()
    ]
    if kind is PaperRecordKind.WET_SIGNATURE:
        recorded_letters += submission_letters(uow, document)
    for reference, dated in recorded_letters:
        if is_same_letter(reference, dated, letter.number, letter.dated):
            raise LetterRecordedAlready(field=LETTER_NUMBER_FIELD)


def store(
    uow: UnitOfWork,
    request: ApprovalRequest,
    document: Document,
    *,
    kind: PaperRecordKind,
    stage: str,
    sender: str,
    reference: str,
    dated: dt.date,
    scan: Attachment | None,
) -> PaperRecord:
    """Store the paper record for an approved request."""
    scans = {(file.name, file.sha256): file.id for file in files_of(uow.session, request)}
    paper = PaperRecord(
        document_id=document.id,
        request_id=request.id,
        kind=kind,
        stage=stage,
        sender=sender,
        reference=tidy(reference),
        dated=dated,
        scan_id=scans[scan.name, scan.stored.sha256] if scan else None,
        recorded_by=request.asked_by,
        # The position in which the recorder acted.
        capacity=request.capacity,
        confirmed_by=request.answered_by,
        entered_at=uow.now,
    )
    uow.session.add(paper)
    uow.session.flush()
    return paper


def store_letter(
    uow: UnitOfWork, request: ApprovalRequest, task: Task, letter: Letter, *, kind: PaperRecordKind, sender: str
) -> PaperRecord:
    """Store the record of a letter that completes a task."""
    stage = uow.session.scalars(select(PlanStep.stage).where(PlanStep.task_id == task.id)).one()
    return store(
        uow,
        request,
        get_document(uow.session, task.business_key or ""),
        kind=kind,
        stage=stage,
        sender=sender,
        reference=letter.number,
        dated=letter.dated,
        scan=letter.scan,
    )


def complete(
    uow: UnitOfWork,
    task: Task,
    paper: PaperRecord,
    values: Mapping[str, object],
    *,
    outcome: str | None = None,
    comment: str | None = None,
) -> None:
    """Complete a task in the recorder's name. The record takes the place of their permission for the task.

    Raises:
        ProcessBlocked: A step after the task failed.
    """
    step_update = update(PlanStep).where(PlanStep.task_id == task.id)
    uow.session.execute(step_update.values(paper_id=paper.id))
    entry = {"task": task.id, "paper": paper_audit_details(uow.session, paper)}
    uow.history.attest(task.instance_id, RECORDED_FROM_PAPER, entry, element_id=task.element_id)
    variables = {**values, "outcome": outcome} if outcome else values
    uow.tasks.complete(task.id, variables, outcome=outcome, comment=comment)
    if any(isinstance(event, engine.events.IncidentCreated) for event in uow.happened):
        raise ProcessBlocked(has_failed=True)
    # Late entry does not make work late if it was done in time, or before the unit began to use the application.
    if paper.kind == PaperRecordKind.BEFORE_ADOPTION or (
        task.due_at is not None and paper.dated <= day_of(task.due_at)
    ):
        uow.session.execute(step_update.values(working_days_late=0))
