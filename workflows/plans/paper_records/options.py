"""Finds the open tasks of a plan that a user can complete from paper, and the command for each."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Task, TaskFilter
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.commands import Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.requests import expire
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document, PaperRecord
from saanphaen.workflows.plans.paper_records.external_decisions import RecordDecisions
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.paper_records.task_letters import AGENCY_REPLY_STEPS, RecordClusterLetter, RecordReply
from saanphaen.workflows.plans.paper_records.wet_signatures import (
    SIGNATURE_STEPS,
    RecordSignature,
    is_signature,
    secretary_of,
    wet_signature_refusal,
)
from saanphaen.workflows.plans.rules.paper_source import FROM_MEMBER, RECORD_LETTER, TO_CLUSTER

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

# The keys are pairs of process ID and element ID.
_PLANNER_COMMANDS: Final[dict[tuple[str, str], type[Command]]] = {
    RECORD_LETTER: RecordDecisions,
    TO_CLUSTER: RecordClusterLetter,
    FROM_MEMBER: RecordClusterLetter,
    **dict.fromkeys(AGENCY_REPLY_STEPS, RecordReply),
}
LETTER_TASKS: Final = SIGNATURE_STEPS | {RECORD_LETTER[1], TO_CLUSTER[1], FROM_MEMBER[1]}
"""The tasks that a letter completes once a second person confirms it."""
_MAX_TASKS: Final = 1_000  # more than the offices of the largest province


@dataclass(frozen=True, slots=True)
class PaperOption:
    """An open task, the command that records it from paper, and the reason if that is not possible now."""

    task: Task
    command: type[Command]
    refusal: DomainError | None


def paper_command_for_task(task: Task, document: Document, groups: Collection[str]) -> type[Command] | None:
    """Return the command with which these positions record a task from paper, if there is one."""
    if is_signature(task, document):
        return RecordSignature if secretary_of(document) in groups else None
    return _PLANNER_COMMANDS.get((task.process_id, task.element_id)) if planner_group_of(document) in groups else None


def find_paper_option(read: UnitOfWork, task: Task, document: Document, groups: Collection[str]) -> PaperOption | None:
    """Return how these positions record an open task from paper, or None if that is not their job."""
    command = paper_command_for_task(task, document, groups)
    if command is None:
        return None
    refusal = wet_signature_refusal(read, task, document) if command is RecordSignature else None
    return PaperOption(task, command, refusal)


def list_paper_options(read: UnitOfWork, document: Document, groups: Collection[str]) -> list[PaperOption]:
    """Return the options of these positions for all open tasks of a plan."""
    tasks = read.tasks.find(TaskFilter(business_key=document.plan_key), limit=_MAX_TASKS)
    return [option for task in tasks if (option := find_paper_option(read, task, document, groups))]


def list_paper_records(session: Session, document: Document) -> list[tuple[str, PaperRecord]]:
    """Return the records of a plan, newest first, each with the kind of its command."""
    query = select(ApprovalRequest.kind, PaperRecord).join(PaperRecord).where(PaperRecord.document_id == document.id)
    return [(kind, paper) for kind, paper in session.execute(query.order_by(PaperRecord.id.desc()).limit(_MAX_TASKS))]


def expire_requests(session: Session, event: object, now: dt.datetime) -> None:
    """Expire the approval request for a task that has ended in another way. This is an engine listener."""
    if (
        isinstance(event, engine.events.TaskCompleted | engine.events.TaskCancelled)
        and event.element_id in LETTER_TASKS
    ):
        expire(session, task_request_subject(event.task_id), now)
