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
    record_decision,
)
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.values import BODIES, ProjectChangeStep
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

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        task, change, step = self._lock_decision_task(uow)
        unit = uow.session.get_one(BudgetYear, change.year_id).unit
        recording.ensure_position(uow, planner_of(unit))
        is_higher_body = step in BODIES and step != ProjectChangeStep.COMMITTEE
        if is_higher_body and planner_of(unit) not in task.candidate_groups:
            recording.ensure_external(uow, position_for_change_step(step, unit), field=recording.LETTER_NUMBER_FIELD)
        ensure_decision_date(uow, change, step, self.letter.dated)
        return ApprovalTarget(unit, recording.task_request_subject(task.id), task.business_key or "")

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        task, change, step = self._lock_decision_task(uow)
        decision = record_decision(uow, change, step, task.id, self.variables, is_order_signed=self.is_order_signed)
        decision.request_id = request.id
        uow.session.flush()
        evidence = {"scan": self.letter.scan.stored.sha256, "request": request.id}
        uow.tasks.complete(task.id, self.variables | {"paper": evidence}, outcome=text(self.answers, "outcome") or None)

    def _lock_decision_task(self, uow: UnitOfWork) -> tuple[Task, ProjectChange, ProjectChangeStep]:
        """Lock the task and return it with its change and step, if it still awaits such a record."""
        try:
            task = uow.tasks.hold(self.task_id)
        except TaskNotActive as ended:
            raise ChangeClosed from ended
        change = CHANGE.record_of_task(uow.session, task)
        step = change_step_of_task(uow, task)
        if change is None or step is None or step not in self.steps:
            raise ChangeClosed
        return task, change, step


@dataclass(frozen=True)
class RecordSignedOrder(RecordChangeDecision):
    """Records a transfer order that is already signed, or a decision that led to it, although its money is gone."""

    kind = "change_signed_order"
    steps = tuple(ProjectChangeStep)
    is_order_signed = True
