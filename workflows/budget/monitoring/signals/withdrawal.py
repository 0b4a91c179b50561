"""Takes back the assignment, postponement or dismissal of a warning, so that it can be decided again."""

from __future__ import annotations

from engine import NotAuthorized, TaskFilter, TaskState, UnitOfWork
from workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from workflows.budget.monitoring.signals.commands import WARNING, lock_signal_for_decision
from workflows.budget.monitoring.signals.models import Signal, SignalDecision
from workflows.budget.monitoring.signals.states import SignalState
from workflows.budget.monitoring.signals.summary import summarize_signal
from workflows.core.calendar.local_time import day_of
from workflows.core.database.entry_notes.commands import note_withdrawal
from workflows.core.database.entry_notes.errors import NothingToWithdraw
from workflows.core.errors import N_, DomainError
from workflows.organization.positions.capacities import split_capacity


class AssignmentStarted(DomainError):
    """Expected an assignment on which nobody has worked, but its task is claimed or completed."""

    code = "signal_assignment_started"
    user_message = N_("Work on this assignment has begun. You can assign the warning again after the reply.")


def may_withdraw_decision(access: BudgetAccess, person_id: str, decision: SignalDecision) -> bool:
    """Return whether a planner or leader may take a decision back. An assignment belongs to its author's position."""
    if not decision.position:
        return decision.state in (SignalState.POSTPONED, SignalState.DISMISSED)
    if decision.capacity:
        return split_capacity(decision.capacity)[0] in access.groups
    return decision.recorded_by == person_id


def withdraw_decision(uow: UnitOfWork, decision_id: int, reason: str) -> None:
    """Open a decision's items again, and end its task."""
    decision = uow.session.get_one(SignalDecision, decision_id)
    if instance_id := WARNING.instance_id(decision):
        uow.instances.hold(instance_id)  # Claiming and completing the task take this lock first too.
    signal = lock_signal_for_decision(uow, uow.session.get_one(Signal, decision.signal_id).year_id, decision.signal_id)
    uow.session.refresh(decision)
    if not may_withdraw_decision(budget_access_of(uow), uow.actor.id, decision):
        raise NotAuthorized("Only the position that assigned a warning may take that back.", act="keep_budget")
    if decision.cancelled:
        raise NothingToWithdraw
    if instance_id:
        is_claimed = any(task.assignee not in (None, uow.actor.id) for task in WARNING.open_tasks(uow, decision))
        if is_claimed or uow.tasks.find(TaskFilter(instance_id=instance_id, state=TaskState.COMPLETED), limit=1):
            raise AssignmentStarted
        WARNING.stop(uow, decision, reason)
    decision.cancelled = True
    summarize_signal(signal, day_of(uow.now))
    note_withdrawal(uow, "warning-decision", decision_id, reason)
