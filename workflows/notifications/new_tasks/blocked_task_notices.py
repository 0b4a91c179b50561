"""Checks whether the notice of a task that nobody can do still holds."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Final

from saanphaen.engine import TaskFilter
from saanphaen.workflows.notifications.muting import Outdated
from saanphaen.workflows.notifications.new_tasks.unassignable import filter_unassignable_tasks, is_locked_out
from saanphaen.workflows.notifications.new_tasks.unsignable import filter_unsignable_tasks
from saanphaen.workflows.organization.requests.readers import as_told_to

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_MAX_TASKS_CHECKED: Final = 50


def check_blocked_task(read: UnitOfWork, person: str, facts: Mapping[str, object]) -> Outdated | Mapping[str, object]:
    """Return why a notice is outdated, or else its facts as they stand now.

    One notice stands for all tasks of a vacant position, so it names another of them once its own has ended.
    """
    task_id, position = facts.get("waiting_task_id"), facts.get("position")
    if not task_id and not position:
        return facts
    named = read.tasks.named([str(task_id)]).values() if task_id else ()
    blocked = _filter_blocked(read, [task for task in named if task.ended_at is None], facts)
    is_about_one_task = task_id and facts.get("unsignable")
    if not blocked and position and not is_about_one_task:
        unclaimed = TaskFilter(candidate_groups=[str(position)], unassigned=True)
        blocked = _filter_blocked(read, read.tasks.find(unclaimed, limit=_MAX_TASKS_CHECKED), facts)
    if not blocked:
        return Outdated.UNBLOCKED
    told = as_told_to(read.session, blocked[0], person, read.now)
    return {**facts, "waiting_task_id": told.id, "name": told.name, "business_key": told.business_key}


def _filter_blocked(read: UnitOfWork, tasks: Sequence[Task], facts: Mapping[str, object]) -> list[Task]:
    """Return the tasks that are blocked for the reason that the notice gives."""
    if facts.get("unsignable"):
        return filter_unsignable_tasks(read, tasks)
    if facts.get("shut_out"):
        return [task for task in tasks if is_locked_out(read.session, task, read.now)]
    return filter_unassignable_tasks(read.session, tasks, read.now)
