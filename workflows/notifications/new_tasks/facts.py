"""Builds the key and the facts of a notification about a new task."""

from __future__ import annotations

import datetime as dt

from saanphaen.engine import Task
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.kinds import Audience, MessageKind, NewTaskCause
from saanphaen.workflows.notifications.messages import Notice
from saanphaen.workflows.organization.roles import unit_of


def new_task_key(task_id: str, event: int | None = None) -> str:
    """Return the notification key for a new task. With an event ID, the same task can be notified again."""
    return f"task:{task_id}" if event is None else f"task:{task_id}:{event}"


def build_new_task_notice(
    task: Task,
    person: str,
    group: str,
    *,
    key: str,
    how: NewTaskCause,
    now: dt.datetime,
    by: str | None = None,
    reason: str = "",
) -> Notice:
    """Build the notice of a new task. It is urgent if the task is due today or overdue."""
    return Notice(
        person_id=person,
        kind=MessageKind.NEW_TASK,
        key=key,
        urgent=task.due_at is not None and day_of(task.due_at) <= day_of(now),
        facts={
            "task_id": task.id,
            "name": task.name,
            "process_id": task.process_id,
            "element_id": task.element_id,
            "business_key": task.business_key,
            "unit": unit_of(task.candidate_groups),
            "due": task.due_at.isoformat() if task.due_at is not None else None,
            "as": str(Audience.OWNER),
            "group": group,
            "assignee": task.assignee,
            "how": str(how),
            "by": by,
            "reason": reason,
        },
    )
