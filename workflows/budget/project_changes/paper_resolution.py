"""Records a committee's resolution or a signed transfer order from paper, once a second person confirms it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import ClassVar

from typing_extensions import override

from saanphaen.engine import Task, TaskNotActive, UnitOfWork
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes.approval_routes import position_for_change_step
from saanphaen.workflows.budget.project_changes.decisions import (
    CHANGE,
    change_step_of_task,
    ensure_decision_date,
    is_added_approval,
    record_decision,
)
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import BODIES, SIGNED_ORDER, ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.paper_records import recording
from saanphaen.workflows.plans.paper_records.task_letters import TaskLetter


@dataclass(frozen=True)
class RecordChangeDecision(TaskLetter):
    """Records a resolution on a project change from an official letter.

    A planner can do this for the unit's own committee, or for a higher body that does not use this installation.
    """

    kind = "change_decision"
    steps: ClassVar[tuple[ProjectChangeStep, ...]] = BODIES
    is_order_signed: ClassVar[bool] = False

    @classmethod
    def can_record(cls, read: UnitOfWork, task: Task) -> bool:
        """Return whether a task of a change can be completed with this kind of record."""
        return change_step_of_task(read, task) in cls.steps or (cls.is_order_signed and is_added_approval(read, task))

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, change, step = self._lock_decision_task(uow)
        unit = uow.session.get_one(BudgetYear, change.year_id).unit
        recording.ensure_position(uow, planner_of(unit))
        if step is None:
            ensure_recorded_date(self.letter.dated, day_of(uow.now), field=recording.LETTER_DATE_FIELD)
        else:
            ensure_decision_date(uow, change, step, self.letter.dated)
        is_higher_body = step in BODIES and step != ProjectChangeStep.COMMITTEE
        if step and is_higher_body and planner_of(unit) not in task.candidate_groups:
            recording.ensure_external(uow, position_for_change_step(step, unit), field=recording.LETTER_NUMBER_FIELD)
        return ApprovalTarget(unit, recording.task_request_subject(task.id), task.business_key or "")

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task, change, step = self._lock_decision_task(uow)
        if step:
            decision = record_decision(uow, change, step, task.id, self.variables, is_order_signed=self.is_order_signed)
            decision.request_id = request.id
            uow.session.flush()
        evidence = {"scan": self.letter.scan.stored.sha256, "request": request.id}
        uow.tasks.complete(task.id, self.variables | {"paper": evidence}, outcome=text(self.answers, "outcome") or None)

    def _lock_decision_task(self, uow: UnitOfWork) -> tuple[Task, ProjectChange, ProjectChangeStep | None]:
        """Lock the task and return it with its change and step, if it awaits such a record. An added step is None."""
        try:
            task = uow.tasks.hold(self.task_id)
        except TaskNotActive as ended:
            raise ChangeClosed from ended
        change = CHANGE.record_of_task(uow.session, task)
        if change is None or not self.can_record(uow, task):
            raise ChangeClosed
        return task, change, change_step_of_task(uow, task)


@dataclass(frozen=True)
class RecordSignedOrder(RecordChangeDecision):
    """Records a transfer order that is already signed, or a decision that led to it, although its money is gone."""

    kind = SIGNED_ORDER
    steps = tuple(ProjectChangeStep)
    is_order_signed = True
