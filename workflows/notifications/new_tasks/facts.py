"""What a message about a task says that has come to somebody."""

from __future__ import annotations

import datetime as dt

from engine import Task
from workflows.core.calendar import day_of
from workflows.notifications.kinds import Arrival, Audience, MessageKind
from workflows.notifications.messages import Notice
from workflows.organization.roles import unit_of


def key_of(task_id: str, event: int | None = None) -> str:
    """Return the key under which people are told that a task is there; with an event, that it has come once more."""
    return f"task:{task_id}" if event is None else f"task:{task_id}:{event}"


def notice(
    task: Task,
    person: str,
    group: str,
    *,
    key: str,
    how: Arrival,
    now: dt.datetime,
    by: str | None = None,
    reason: str = "",
) -> Notice:
    """Return what a person is told of a task; one that is due today or late does not wait for the morning."""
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
