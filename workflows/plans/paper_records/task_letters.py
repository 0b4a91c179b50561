"""Commands that complete one task from a paper letter.

The letter is an agency's reply, or a province's input to the plan of its cluster (a group of provinces). A province or
cluster is "external" if it does not work in this installation.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from typing_extensions import override

from saanphaen.engine import Task, TaskFilter
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.queries import waiting_request_about
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.plans.data_requests import agency_files
from saanphaen.workflows.plans.data_requests.inputs import save_external_input
from saanphaen.workflows.plans.editions.lifecycle import find_document, planner_group_of
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.models import Document, PaperRecordKind
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.errors import BodyNotExternal, PaperIncomplete, PlanMovedOn
from saanphaen.workflows.plans.paper_records.recording import LETTER_DATE_FIELD, LETTER_NUMBER_FIELD, Letter
from saanphaen.workflows.plans.rules.paper_source import FROM_MEMBER, TO_CLUSTER
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

AGENCY_REPLY_STEPS: Final = frozenset({agency_files.RETURN_DATA_STEP, GIVE_OPINION_STEP})
"""The tasks of agencies that a planner can complete from a paper reply."""


@dataclass(frozen=True)
class TaskLetter(Command):
    """A command that completes a task with the answers from a letter."""

    task_id: str
    letter: Letter
    answers: dict[str, Any]

    @override
    def attachments(self) -> Sequence[Attachment]:
        return [self.letter.scan]

    @property
    def variables(self) -> dict[str, Any]:
        """The variables with which the task is completed: the answers, and the letter's number and date."""
        return {**self.answers, LETTER_NUMBER_FIELD: self.letter.number, LETTER_DATE_FIELD: self.letter.dated}


@dataclass(frozen=True)
class RecordReply(TaskLetter):
    """Record an agency's data or opinion from paper. A reply decides nothing, so one planner is enough."""

    kind = "agency_reply"
    needs_second = False

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, document = recording.lock_open_task(uow, self.task_id)
        if (task.process_id, task.element_id) not in AGENCY_REPLY_STEPS:
            raise PlanMovedOn
        recording.ensure_position(uow, planner_group_of(document))
        ensure_recorded_date(self.letter.dated, day_of(uow.now), field=LETTER_DATE_FIELD)
        sender = unit_of(task.candidate_groups)
        recording.ensure_new_letter(uow, document, self.letter, kind=PaperRecordKind.AGENCY_REPLY, sender=sender)
        return recording.task_approval_target(task, document)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task = uow.tasks.get(self.task_id)
        sender = unit_of(task.candidate_groups)
        paper = recording.store_letter(
            uow, request, task, self.letter, kind=PaperRecordKind.AGENCY_REPLY, sender=sender
        )
        if (data_return := agency_files.find_data_return(uow.session, task)) is not None:
            data_return.paper_id = paper.id
            for draft in agency_files.files_of(uow.session, data_return):  # the agency never chose to send these
                agency_files.detach(uow.session, data_return, str(draft.id))
        recording.complete(uow, task, paper, self.variables)


@dataclass(frozen=True)
class RecordClusterLetter(TaskLetter):
    """Record a province's input to its cluster where one of the two is external."""

    kind = "cluster_letter"

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, document = recording.lock_open_task(uow, self.task_id)
        kind, sender, external_unit = _parties(task, document)
        recording.ensure_position(uow, planner_group_of(document))
        if find_document(uow.session, plan_key(text(task.variables, "cycle"), external_unit)) is not None:
            raise BodyNotExternal(field=LETTER_NUMBER_FIELD)
        ensure_recorded_date(self.letter.dated, day_of(uow.now), field=LETTER_DATE_FIELD)
        recording.ensure_new_letter(uow, document, self.letter, kind=kind, sender=sender)
        if not text(self.answers, "projects"):
            raise PaperIncomplete(field="projects")
        return recording.task_approval_target(task, document)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task, document = recording.lock_open_task(uow, self.task_id)
        kind, sender, _external_unit = _parties(task, document)
        paper = recording.store_letter(uow, request, task, self.letter, kind=kind, sender=sender)
        recording.complete(uow, task, paper, self.variables)
        is_input = kind is PaperRecordKind.FROM_MEMBER
        if is_input and (message := save_external_input(uow.session, document, paper, self.answers)):
            with uow.as_system():
                uow.messages.correlate(*message)


def waiting_letter_task(read: UnitOfWork, document: Document, partner: str) -> Task | None:
    """Return the open task that records the letter to an external cluster, or from an external member."""
    process_id, element_id = FROM_MEMBER if document.level == PlanLevel.CLUSTER else TO_CLUSTER
    waiting = read.tasks.find(TaskFilter(business_key=document.plan_key, element_id=element_id))
    tasks = (read.tasks.get(task.id) for task in waiting if task.process_id == process_id)
    return next((task for task in tasks if _parties(task, document)[2] == partner), None)


def is_letter_due(read: UnitOfWork, document: Document, partner: str) -> bool:
    """Return whether a letter's task is open, and no record of the letter awaits confirmation."""
    task = waiting_letter_task(read, document, partner)
    return task is not None and waiting_request_about(read.session, recording.task_request_subject(task.id)) is None


def _parties(task: Task, document: Document) -> tuple[PaperRecordKind, str, str]:
    """Return the kind of letter that a task waits for, its sender, and the external unit."""
    step = (task.process_id, task.element_id)
    if step == TO_CLUSTER:
        return PaperRecordKind.TO_CLUSTER, document.unit, text(task.variables, "external_cluster")
    if step == FROM_MEMBER:
        member = text(mapping(task.variables.get("member")), "unit")
        return PaperRecordKind.FROM_MEMBER, member, member
    raise PlanMovedOn
