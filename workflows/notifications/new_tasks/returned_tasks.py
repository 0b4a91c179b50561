"""Assigns a returned task of a case to the person who did that step before, if they are available."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from saanphaen.engine import InstanceNotActive, NotAuthorized, TaskNotActive, TaskState
from saanphaen.workflows.organization.custom_cases import is_multi_instance_step
from saanphaen.workflows.organization.delegation.absences import substitutes_of_absent

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

BACK_TO_AUTHOR: Final = "ส่งกลับถึงผู้ที่ทำขั้นตอนนี้ครั้งก่อน"
"""The reason that is recorded in the history ("returned to the person who last did this step")."""
_HISTORY_LIMIT: Final = 50


def assign_to_author(uow: UnitOfWork, task: Task, candidates: Collection[str]) -> bool:
    """Assign an unclaimed task to its previous author if they are an available candidate, and return success."""
    if is_multi_instance_step(uow.deployments.process(task.definition_id), task.element_id):
        return False
    completions = uow.history.latest(task.instance_id, limit=_HISTORY_LIMIT, kinds=("task_completed",))
    author = next((entry.actor for entry in completions if entry.element_id == task.element_id), None)
    if author is None or author not in candidates or substitutes_of_absent(uow.session, [author], uow.now):
        return False
    with suppress(InstanceNotActive, NotAuthorized, TaskNotActive):
        if uow.tasks.hold(task.id).state is TaskState.CREATED:
            uow.tasks.assign(task.id, author, reason=BACK_TO_AUTHOR)
            return True
    return False
