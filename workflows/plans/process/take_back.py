"""Takes a completed task back for the position that completed it, until somebody has built on it."""

from __future__ import annotations

from engine import KeptCompletion, NotAuthorized, TaskFollowed, TaskState, UnitOfWork
from workflows.organization.approvals.queries import waiting_request_about
from workflows.organization.positions.capacities import split_capacity
from workflows.plans.paper_records.recording import task_request_subject
from workflows.plans.process.irreversible_steps import is_final
from workflows.plans.review.pinned_remarks import plan_keys_with_pins
from workflows.processes.final_steps import Dependent, FinalReason, built_on


def take_back_task(uow: UnitOfWork, task_id: str, reason: str) -> KeptCompletion:
    """Reopen a task, and return what was kept of its completion. A colleague who reopens it takes it over.

    Raises:
        NotAuthorized: The actor does not work in the position in which the task was completed.
        TaskFollowed: The completion is final, or somebody has built on it. The fact `kind` says which.
    """
    kept = uow.reopenings.hold(task_id)
    task = uow.tasks.get(task_id)
    if task.state is TaskState.COMPLETED and is_final(task.form_id, task.element_id, kept.outcome):
        uow.tasks.check("reopen", task)
        raise TaskFollowed(None, task_id=task_id, kind=str(FinalReason.SIGNED))
    if refusal := uow.reopenings.refusal(task_id):
        raise refusal
    if task.completed_by != uow.actor.id and split_capacity(kept.capacity)[0] not in uow.tasks.groups_of(uow.actor):
        raise NotAuthorized(act="reopen", task_id=task_id)
    if any(_is_prepared(uow, following_id) for following_id in kept.following_task_ids):
        raise built_on(Dependent.PREPARED)
    if uow.reopenings.reopen(task_id, reason=reason).assignee not in (None, uow.actor.id):
        with uow.as_system():
            uow.tasks.release(task_id)
        uow.tasks.claim(task_id)
    return kept


def _is_prepared(uow: UnitOfWork, task_id: str) -> bool:
    """Return whether somebody has pinned a remark or entered a paper record for a task, which does not claim it."""
    session = uow.session
    return bool(waiting_request_about(session, task_request_subject(task_id)) or plan_keys_with_pins(session, task_id))
