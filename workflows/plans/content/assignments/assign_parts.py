"""Assigns a part of a plan to an office as a task with a due date, and withdraws such assignments.

A part is an object of the plan, such as a chapter, with its descendants. Each assignment runs as a process instance of
its own, whose ID is stored as `run`.
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.organization.assignees import PART_OF_A_PLAN
from saanphaen.workflows.organization.custom_cases import MAX_SUBJECT_LENGTH
from saanphaen.workflows.organization.instance_trees import WITHDRAWN_AUDIT_KIND
from saanphaen.workflows.organization.positions.titles import position_title
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.consultation.organization_parties import KnownParties
from saanphaen.workflows.plans.content.assignments.submit_parts import PART_BINDING
from saanphaen.workflows.plans.content.commands import StaleRevision
from saanphaen.workflows.plans.content.errors import ContentRefused, ContentTooLarge
from saanphaen.workflows.plans.content.models import ContentAssignment
from saanphaen.workflows.plans.content.ownership.assigned_parts import (
    MAX_ASSIGNED,
    AssignedPart,
    assigned_parts,
    withdraw_parts,
)
from saanphaen.workflows.plans.content.ownership.notifications import notify_about_part
from saanphaen.workflows.plans.content.ownership.withdrawals import ASSIGNMENT_ENTRY
from saanphaen.workflows.plans.content.storage.working_copy import WorkingCopy, edit_working_copy
from saanphaen.workflows.plans.errors import PlanClosed, PlanNotFound

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_WITHDRAWN_REASON: Final = "เจ้าหน้าที่แผนถอนการมอบหมายส่วนนี้"
_REASSIGNED_REASON: Final = "เจ้าหน้าที่แผนมอบหมายส่วนนี้ใหม่"
_OTHER_OFFICE_REASON: Final = "เจ้าหน้าที่แผนมอบหมายส่วนนี้ให้หน่วยงานอื่น"


def assignable_offices(session: Session, unit: str, at: dt.datetime) -> dict[str, str]:
    """Return the names of the staffed offices in a province or cluster, keyed by position."""
    return {
        group(party.role, party.unit): party.name
        for party in KnownParties().of_consultation(session, unit, at)
        if party.unit
    }


def assign(
    uow: UnitOfWork, plan_key: str, uid: str, *, position: str, due: dt.date, note: str = "", subject: str = ""
) -> bool:
    """Assign an object and its descendants to an office, and notify the office that loses them.

    Repeating an identical assignment has no effect, and returns False. The task's `subject` defaults to the
    object's name.

    Raises:
        NotAuthorized: The actor is not one of the plan's writers.
        PlanNotFound: The plan has no such object.
        PlanClosed: The plan's process instance was stopped.
        ContentRefused: The position is not in `assignable_offices`.
        ContentTooLarge: The maximum number of parts is already assigned.
    """
    with edit_working_copy(uow, plan_key) as copy:
        document = copy.document
        item = copy.find(uid)
        if item is None:
            raise PlanNotFound(f"Expected an object {uid!r} in {plan_key}, but there is none.", uid=uid)
        with uow.as_system():
            if document.process_instance_id and uow.instances.get(str(document.process_instance_id)).ended_at:
                raise PlanClosed(
                    f"Expected a plan in progress, but the instance of {plan_key} has ended.", state=document.state
                )
        if position not in assignable_offices(uow.session, document.unit, uow.now):
            raise ContentRefused(f"Expected an office of {document.unit}, but got {position!r}.", field="position")
        assignments = assigned_parts(uow, document)
        previous = assignments.pop(uid, None)
        task_variables = {"position": position, "due": due.isoformat(), "request": note}
        if previous and previous.task and task_variables.items() <= uow.tasks.get(previous.task.id).variables.items():
            return False
        if len(assignments) >= MAX_ASSIGNED:
            raise ContentTooLarge(
                f"Expected at most {MAX_ASSIGNED} parts assigned to offices, but there would be more."
            )
        if previous and previous.position != position:
            _note_recall(uow, copy, previous, "")
            _notify_withdrawal(uow, copy, previous, _OTHER_OFFICE_REASON)
        withdraw_parts(uow, document, {uid}, reason=_REASSIGNED_REASON)
        subject = shortened(subject or item.body.name, MAX_SUBJECT_LENGTH) or plan_key
        assignment = ContentAssignment(document_id=document.id, uid=uid, position=position)
        PART_BINDING.start(
            uow, assignment, document.unit, subject, {"plan": document.plan_key, "part": uid, **task_variables}
        )
    return True


def withdraw_assignment(uow: UnitOfWork, plan_key: str, uid: str, *, instance_id: str = "", reason: str = "") -> bool:
    """Withdraw a part from its office. The office's edits are kept.

    Return whether the part was assigned.

    Raises:
        NotAuthorized: The actor is not one of the plan's writers.
        StaleRevision: The part is assigned in a case other than `instance_id`.
    """
    with edit_working_copy(uow, plan_key) as copy:
        if assignment := assigned_parts(uow, copy.document).get(uid):
            if instance_id not in {"", assignment.instance_id}:
                raise StaleRevision(uid, theirs=copy.find(uid), yours=None)
            note = _note_recall(uow, copy, assignment, reason)
            if assignment.task and assignment.task.process_id == PART_OF_A_PLAN:
                uow.history.attest(
                    assignment.instance_id, WITHDRAWN_AUDIT_KIND, {"reason": note.reason}, element_id=None
                )
            _notify_withdrawal(uow, copy, assignment, ": ".join(filter(None, (_WITHDRAWN_REASON, note.reason))))
        withdraw_parts(uow, copy.document, {uid}, reason=_WITHDRAWN_REASON)
    return assignment is not None


def _note_recall(uow: UnitOfWork, copy: WorkingCopy, assignment: AssignedPart, reason: str) -> EntryNote:
    office = position_title(uow.session, assignment.position)
    return note_withdrawal(uow, ASSIGNMENT_ENTRY, f"{copy.document.id}:{assignment.uid}", reason, value=office)


def _notify_withdrawal(uow: UnitOfWork, copy: WorkingCopy, assignment: AssignedPart, reason: str) -> None:
    item = copy.find(assignment.uid)
    facts = {"name": item.body.name if item else "", "reason": reason}
    notify_about_part(
        uow.session, copy.document, assignment.position, facts, instance_id=assignment.instance_id, now=uow.now
    )
