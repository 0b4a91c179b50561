"""A task of a matter that was sent back goes to whoever did that step before, as long as they are there to do it."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from engine import InstanceNotActive, NotAuthorized, TaskNotActive, TaskState
from workflows.organization.custom_cases import is_done_by_several
from workflows.organization.delegation.absences import away

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

BACK_TO_AUTHOR: Final = "ส่งกลับถึงผู้ที่ทำขั้นตอนนี้ครั้งก่อน"
"""The reason that the history gives."""
_LOOKED_AT: Final = 50


def give_to_author(uow: UnitOfWork, task: Task, able: Collection[str]) -> bool:
    """Give a task that nobody has to its author, if that is one of those who are `able`; tells whether it did."""
    if is_done_by_several(uow.deployments.process(task.definition_id), task.element_id):
        return False
    done = uow.history.latest(task.instance_id, limit=_LOOKED_AT, kinds=("task_completed",))
    author = next((one.actor for one in done if one.element_id == task.element_id), None)
    if author is None or author not in able or away(uow.session, [author], uow.now):
        return False
    with suppress(InstanceNotActive, NotAuthorized, TaskNotActive):
        if uow.tasks.hold(task.id).state is TaskState.CREATED:
            uow.tasks.assign(task.id, author, reason=BACK_TO_AUTHOR)
            return True
    return False
