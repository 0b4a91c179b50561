"""Tells a unit that an added step has sent its plan back, as it is told when its committee does."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from engine import TaskState
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.handover.custom_steps import is_added
from workflows.plans.queries.review.custom_step_results import checks_of
from workflows.plans.tracking.decision_notifications import Next, tell_checked, withdraw_checked

if TYPE_CHECKING:
    from engine import Task, UnitOfWork


def tell_of_returns(uow: UnitOfWork, tasks: Collection[Task]) -> dict[str, str]:
    """Tell of those among tasks that were finished or taken back; returns the reasons of returns, by task."""
    reasons = {}
    for task in tasks:
        key = task.business_key if is_added(task.process_id, task.element_id) else None
        document = find_document(uow.session, key) if key else None
        if document is None:
            continue
        withdraw_checked(uow.session, document, task.id, now=uow.now)
        checks = checks_of(uow, [document.plan_key])[document.plan_key] if task.state is TaskState.COMPLETED else []
        if back := next((one for one in checks if one.task_id == task.id and one.is_return), None):
            said = {"check": back.name, "outcome": back.outcome, "word": back.word, "reason": back.comment}
            facts = {**said, "edition": back.edition, "next": Next.CORRECT}
            tell_checked(uow.session, document, task.id, facts, by=task.completed_by or "", now=uow.now)
            reasons[task.id] = back.comment
    return reasons
