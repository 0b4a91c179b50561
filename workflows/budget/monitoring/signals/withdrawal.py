"""Takes back the assignment, postponement or dismissal of a warning, so that it can be decided again."""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.engine import NotAuthorized, Task, UnitOfWork
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.monitoring.signals.commands import (
    WARNING,
    is_planner_or_leader,
    lock_signal_for_decision,
)
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision
from saanphaen.workflows.budget.monitoring.signals.states import SignalState
from saanphaen.workflows.budget.monitoring.signals.summary import summarize_signal
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.positions.capacities import split_capacity


class AssignmentStarted(DomainError):
    """Expected an assignment on which nobody has worked, but its task is claimed or completed."""

    code = "signal_assignment_started"
    user_message = N_("Work on this assignment has begun. You can assign the warning again after the reply.")


def why_not_withdraw_decision(
    access: BudgetAccess, person_id: str, unit: str, decision: SignalDecision, open_tasks: Sequence[Task]
) -> DomainError | NotAuthorized | None:
    """Return why a person cannot take back a decision, whose case waits at `open_tasks`. It checks permission."""
    if not (is_planner_or_leader(access, unit) and _is_own_decision(access, person_id, decision)):
        return NotAuthorized("Only the position that assigned a warning may take that back.", act="keep_budget")
    if decision.cancelled:
        return NothingToWithdraw()
    is_claimed = any(task.assignee not in (None, person_id) for task in open_tasks)
    return AssignmentStarted() if is_claimed or decision.state == SignalState.DONE else None


def withdraw_decision(uow: UnitOfWork, decision_id: int, reason: str) -> None:
    """Open a decision's items again, and end its task."""
    decision = uow.session.get_one(SignalDecision, decision_id)
    if instance_id := WARNING.instance_id(decision):
        uow.instances.hold(instance_id)  # Claiming and completing the task take this lock first too.
    signal = lock_signal_for_decision(uow, uow.session.get_one(Signal, decision.signal_id).year_id, decision.signal_id)
    uow.session.refresh(decision)
    unit = uow.session.get_one(BudgetYear, signal.year_id).unit
    open_tasks = WARNING.open_tasks(uow, decision)
    if refusal := why_not_withdraw_decision(budget_access_of(uow), uow.actor.id, unit, decision, open_tasks):
        raise refusal
    WARNING.withdraw(uow, decision, reason)
    decision.cancelled = True
    summarize_signal(signal, day_of(uow.now))
    note_withdrawal(uow, "warning-decision", decision_id, reason)


def _is_own_decision(access: BudgetAccess, person_id: str, decision: SignalDecision) -> bool:
    """An assignment belongs to its author's position. Any planner or leader may reverse a postponement or dismissal."""
    if not decision.position:
        return decision.state in (SignalState.POSTPONED, SignalState.DISMISSED)
    if decision.capacity:
        return split_capacity(decision.capacity)[0] in access.groups
    return decision.recorded_by == person_id
