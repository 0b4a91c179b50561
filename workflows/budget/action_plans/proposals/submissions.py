"""Lets an office take back the submission of its proposals while their collection is open."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import select, update
from sqlalchemy.orm import Session

from saanphaen.engine import StateConflict, TaskFilter, TaskState, UnitOfWork
from saanphaen.workflows.budget.action_plans.proposals.withdrawal_notes import note_proposal_withdrawal
from saanphaen.workflows.core.database.entry_notes.errors import NothingToWithdraw
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.content.ownership.assigned_parts import PROPOSE
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.states import StepState


class CollectionClosed(DomainError):
    """Expected a collection of proposals that can ask an office again, but it has closed or is paused."""

    code = "proposal_collection_closed"
    user_message = N_("The collection of proposals is no longer open. Ask a planner to make any change.")


def may_withdraw_submission(session: Session, document: Document, positions: Collection[str]) -> bool:
    """Return whether one of these positions has submitted proposals, while other offices are still asked."""
    steps = session.execute(
        select(PlanStep.state, PlanStep.groups).filter_by(document_id=document.id, element_id=PROPOSE)
    ).all()
    own_states = {step.state for step in steps if not set(step.groups.split(",")).isdisjoint(positions)}
    is_collecting = any(step.state == StepState.OPEN for step in steps)
    return is_collecting and StepState.DONE in own_states and StepState.OPEN not in own_states


def withdraw_submission(uow: UnitOfWork, document: Document, reason: str) -> None:
    """Ask the actor's office again, so that it can change its proposals and submit them once more."""
    if document.process_instance_id is None:
        raise NothingToWithdraw
    instance_id = str(document.process_instance_id)
    uow.instances.hold(instance_id)
    positions = uow.tasks.groups_of(uow.actor)
    own_task = TaskFilter(instance_id=instance_id, element_id=PROPOSE, candidate_groups=positions)
    steps = select(PlanStep.task_id, PlanStep.groups).filter_by(document_id=document.id, element_id=PROPOSE)
    task_ids = [step.task_id for step in uow.session.execute(steps) if set(step.groups.split(",")) & set(positions)]
    tasks = map(uow.tasks.get, task_ids)
    completed = [task for task in tasks if task.instance_id == instance_id and task.state is TaskState.COMPLETED]
    submissions = sorted(completed, key=lambda task: int(task.id))
    if not submissions or uow.tasks.find(own_task, limit=1):
        raise NothingToWithdraw
    last = submissions[-1]
    uow.tasks.check("reopen", last)
    try:
        uow.repetitions.repeat(submissions[0].id, reason=reason)
    except StateConflict as error:
        raise CollectionClosed from error
    uow.session.execute(update(PlanStep).filter_by(task_id=last.id).values(state=StepState.CANCELLED))
    for task in uow.tasks.find(own_task, limit=1):
        if task.due_at and last.due_at and task.due_at < last.due_at:
            with uow.as_system():
                uow.tasks.set_due(task.id, last.due_at, reason=reason)
    offices = [split_group(position)[1] for position in last.candidate_groups]
    note_proposal_withdrawal(uow, document.id, offices, last.name, reason)
