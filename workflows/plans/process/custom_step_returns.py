"""Notifies a province or cluster when a custom step returns its plan for changes.

A custom step is a check that an administrator added to the built-in process.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from saanphaen.engine import TaskState
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.handover.custom_steps import is_custom_step
from saanphaen.workflows.plans.queries.review.custom_step_results import custom_step_results_of
from saanphaen.workflows.plans.tracking.decision_notifications import (
    NextAction,
    notify_custom_step_return,
    withdraw_custom_step_return,
)

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork


def notify_custom_step_returns(uow: UnitOfWork, tasks: Collection[Task]) -> dict[str, str]:
    """Send or withdraw return notifications for completed or reopened tasks. Return the reasons by task ID."""
    reasons = {}
    for task in tasks:
        key = task.business_key if is_custom_step(task.process_id, task.element_id) else None
        document = find_document(uow.session, key) if key else None
        if document is None:
            continue
        withdraw_custom_step_return(uow.session, document, task.id, now=uow.now)
        checks = (
            custom_step_results_of(uow, [document.plan_key])[document.plan_key]
            if task.state is TaskState.COMPLETED
            else []
        )
        if returning_check := next((check for check in checks if check.task_id == task.id and check.is_return), None):
            check_facts = {
                "check": returning_check.name,
                "outcome": returning_check.outcome,
                # The outcome's label in the form.
                "word": returning_check.word,
                "reason": returning_check.comment,
            }
            facts = {**check_facts, "edition": returning_check.edition, "next": NextAction.CORRECT}
            notify_custom_step_return(uow.session, document, task.id, facts, by=task.completed_by or "", now=uow.now)
            reasons[task.id] = returning_check.comment
    return reasons
