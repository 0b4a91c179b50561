"""Chooses the task that opens after a person has completed one."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import redirect, url_for
from werkzeug.wrappers import Response

from engine import Task, TaskList
from web.core.composition import Reading, present_user
from web.core.url_cache import address
from web.core.visibility import task_filter
from web.tasks.way_back import back_sent
from workflows.claiming import can_work_on

_LIMIT: Final = 500  # open tasks of one plan


def to_next_task(read: Reading, done: Task, ended_at: dt.datetime) -> Response:
    """Open the person's next task on the same plan, else the most urgent one that they hold, else the inbox."""
    following = _on_same_plan(read, done, ended_at) or _most_urgent(read)
    if following is None:
        return redirect(address("tasks.inbox"), code=303)
    if back_sent().get("pane"):
        return redirect(url_for("tasks.inbox", task=following.id), code=303)
    return redirect(url_for("tasks.show", task_id=following.id), code=303)


def _on_same_plan(read: Reading, done: Task, ended_at: dt.datetime) -> Task | None:
    """Prefer a task that the completion has opened. Called processes share the business key of their plan."""
    if not done.business_key:
        return None
    actor = present_user().actor
    found = read.tasks.open_for(done.business_key, limit=_LIMIT)
    tasks = [task for task in found if task.assignee == actor.id or task.is_offered_to(actor.id, actor.groups)]
    tasks.sort(key=lambda task: (task.created_at < ended_at, task.due_at is None, task.due_at or ended_at))
    return next((task for task in tasks if can_work_on(read, task, actor)), None)


def _most_urgent(read: Reading) -> Task | None:
    return next(iter(read.inbox.page(TaskList.MINE, task_filter(present_user()), limit=1).items), None)
