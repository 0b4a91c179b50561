"""Asks an office for its data or opinion again, so that it can correct its reply while the collection is open."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from sqlalchemy import select, update

from saanphaen.engine import Task, TaskFilter, TaskFollowed, TaskState, UnitOfWork
from saanphaen.workflows.core.form_values import rows, text
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.data_requests.agency_files import find_data_return
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP, PARTICIPANTS
from saanphaen.workflows.plans.models import PlanStep
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.processes.final_steps import FinalReason

_MAX_OPEN_TASKS: Final = 500


def find_first_reply(read: UnitOfWork, task: Task) -> Task | None:
    """Return the office's first reply in the open collection, if `task` is its latest reply and can be corrected."""
    is_reply = (task.process_id, task.element_id) == GIVE_OPINION_STEP or find_data_return(read.session, task)
    document_id = read.session.scalar(select(PlanStep.document_id).filter_by(task_id=task.id)) if is_reply else None
    if document_id is None:
        return None
    open_tasks = read.tasks.open_in(task.instance_id, limit=_MAX_OPEN_TASKS)
    asked = [other.candidate_groups for other in open_tasks if other.element_id == task.element_id]
    if not asked or task.candidate_groups in asked:
        return None
    began_at = min(other.created_at for other in open_tasks)
    steps = select(PlanStep.task_id).filter_by(
        document_id=document_id, element_id=task.element_id, groups=",".join(task.candidate_groups)
    )
    own_tasks = map(read.tasks.get, read.session.scalars(steps.order_by(PlanStep.id)).all())
    replies = [own for own in own_tasks if own.state is TaskState.COMPLETED and own.created_at >= began_at]
    return replies[0] if replies and replies[-1].id == task.id else None


def ask_again(uow: UnitOfWork, task: Task, reason: str) -> Task:
    """Open and return a new task for the office. The records of its earlier reply stay as they are.

    Raises:
        NotAuthorized: The actor may not reopen the task.
        StateConflict: The collection has closed, or the office has already been asked again.
    """
    uow.instances.hold(task.instance_id)
    uow.tasks.check("reopen", task)
    first = find_first_reply(uow, task)
    if first is None:
        raise TaskFollowed(None, kind=str(FinalReason.RECORDED))
    uow.repetitions.repeat(first.id, reason=reason, item=_participant_of(uow, task))
    uow.session.execute(update(PlanStep).filter_by(task_id=task.id).values(state=StepState.CANCELLED))
    own_task = TaskFilter(
        instance_id=task.instance_id, element_id=task.element_id, candidate_groups=frozenset(task.candidate_groups)
    )
    repeated = next(iter(uow.tasks.find(own_task, limit=1)), None)
    if repeated is None:  # An edited diagram has put another step first.
        raise TaskFollowed(None, kind=str(FinalReason.RECORDED))
    if repeated.due_at and task.due_at and repeated.due_at < task.due_at:
        with uow.as_system():
            uow.tasks.set_due(repeated.id, task.due_at, reason=reason)
    return repeated


def _participant_of(read: UnitOfWork, task: Task) -> Mapping[str, object] | None:
    """Return the office that a consultation asks in this task. It may have been invited after the others."""
    if (task.process_id, task.element_id) != GIVE_OPINION_STEP:
        return None
    offices = rows(read.instances.get(task.instance_id).variables.get(PARTICIPANTS))
    return next((row for row in offices if group(text(row, "role"), text(row, "unit")) in task.candidate_groups), None)
