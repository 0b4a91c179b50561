"""Assigns a returned task of a case to the person who did that step before, or to their substitute."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Actor, InstanceNotActive, NotAuthorized, TaskNotActive, TaskState
from saanphaen.workflows.organization.custom_cases import is_multi_instance_step
from saanphaen.workflows.organization.delegation.absences import absence_at
from saanphaen.workflows.organization.delegation.moved_tasks import place_task

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

BACK_TO_AUTHOR: Final = "ส่งกลับถึงผู้ที่ทำขั้นตอนนี้ครั้งก่อน"
"""The reason that is recorded in the history ("returned to the person who last did this step")."""
_HISTORY_LIMIT: Final = 50


def assign_to_author(uow: UnitOfWork, task: Task, candidates: Collection[str]) -> bool:
    """Assign an unclaimed task to its previous author if they are a candidate, and return success."""
    if is_multi_instance_step(uow.deployments.process(task.definition_id), task.element_id):
        return False
    completions = uow.history.latest(task.instance_id, limit=_HISTORY_LIMIT, kinds=("task_completed",))
    author = next((entry.actor for entry in completions if entry.element_id == task.element_id), None)
    if author is None:
        return False
    # `candidates` omits absent people while a colleague is at work.
    is_away = absence_at(uow.session, author, uow.now) is not None
    if uow.tasks.refusal("claim", task, Actor(author)) if is_away else author not in candidates:
        return False
    with suppress(InstanceNotActive, NotAuthorized, TaskNotActive):
        if uow.tasks.hold(task.id).state is TaskState.CREATED:
            uow.tasks.assign(task.id, author, reason=BACK_TO_AUTHOR)
            if is_away:
                place_task(uow, task.id, reason=BACK_TO_AUTHOR)  # The caller notifies whoever has it now.
            return True
    return False
