"""Lets an office take back the submission of its proposals while their collection is open."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import delete

from engine import StateConflict, Task, TaskFilter, TaskState, UnitOfWork
from workflows.core.entry_notes.commands import note_withdrawal
from workflows.core.entry_notes.errors import NothingToWithdraw
from workflows.core.errors import N_, DomainError
from workflows.plans.content.ownership.assigned_parts import PROPOSE
from workflows.plans.models import Document, PlanStep
from workflows.processes.bindings.binding import MAX_TASKS


class CollectionClosed(DomainError):
    """Expected a collection of proposals that can ask an office again, but it has closed or is paused."""

    code = "proposal_collection_closed"
    user_message = N_("The collection of proposals is no longer open. Ask a planner to make any change.")


def withdraw_submission(uow: UnitOfWork, document: Document, reason: str) -> None:
    """Give the actor's office its task back, so that it can change its proposals and submit them again."""
    positions = uow.tasks.groups_of(uow.actor)
    submissions = _submissions(uow, document, positions)
    if not submissions:
        raise NothingToWithdraw
    last = submissions[-1]
    uow.instances.hold(last.instance_id)
    open_task = TaskFilter(instance_id=last.instance_id, element_id=PROPOSE, candidate_groups=last.candidate_groups)
    if uow.tasks.find(open_task, limit=1):
        raise NothingToWithdraw
    if uow.reopenings.refusal(last.id) is None:
        uow.reopenings.reopen(last.id, reason=reason)
    else:
        first = next(task for task in submissions if task.instance_id == last.instance_id)
        try:
            uow.repetitions.repeat(first.id, reason=reason)
        except StateConflict as error:
            raise CollectionClosed from error
        # The plan's progress counts each office once. The audit log keeps the first submission.
        uow.session.execute(delete(PlanStep).filter_by(task_id=last.id))
        for task in uow.tasks.find(open_task, limit=1):
            if task.due_at and last.due_at and task.due_at < last.due_at:
                with uow.as_system():
                    uow.tasks.set_due(task.id, last.due_at, reason=reason)
    note_withdrawal(uow, "proposals", document.id, reason, value=last.name)


def _submissions(read: UnitOfWork, document: Document, positions: Collection[str]) -> list[Task]:
    """Return the tasks with which these positions submitted proposals, oldest first."""
    completed = TaskFilter(
        business_key=document.plan_key, element_id=PROPOSE, candidate_groups=positions, state=TaskState.COMPLETED
    )
    return sorted(read.tasks.find(completed, limit=MAX_TASKS), key=lambda task: int(task.id))
