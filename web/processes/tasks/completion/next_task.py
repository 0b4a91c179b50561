"""Chooses the task that opens after a person has completed one.

It is never a side task, which runs alongside the main sequence of a plan's steps. Nor is it the task that closes
the national intake, which waits for the units' plans.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator
from typing import Final

from flask import redirect, url_for
from werkzeug.wrappers import Response

from saanphaen.engine import Task, TaskList
from saanphaen.web.core.composition import Reading, present_user
from saanphaen.web.core.http.url_cache import cached_url_for
from saanphaen.web.core.permissions.visibility import task_filter
from saanphaen.web.processes.tasks.return_url import list_from_form
from saanphaen.workflows.core.process_ids import CLOSE_INTAKE_STEP
from saanphaen.workflows.plans.commands import CYCLE_PROCESS
from saanphaen.workflows.plans.tracking.main_line import is_side_task
from saanphaen.workflows.processes.claiming import can_work_on

_MAX_OPEN_TASKS: Final = 500  # Per plan.


class OpenWork:
    """The tasks that are open after a completion, read in one database round trip."""

    def __init__(self, read: Reading, completed_task: Task) -> None:
        self._read = read
        self._completed_task = completed_task
        self._user_filter = task_filter(present_user())
        read.inbox.prefetch_mine(self._user_filter, limit=1)
        # Called processes share the business key of their plan.
        self._plan_tasks = (
            read.tasks.open_for(completed_task.business_key, limit=_MAX_OPEN_TASKS)
            if completed_task.business_key
            else []
        )

    def in_instance(self, *, limit: int) -> list[Task]:
        """Return the open tasks of the completed task's instance, oldest first."""
        instance_id = self._completed_task.instance_id
        if not self._completed_task.business_key or len(self._plan_tasks) == _MAX_OPEN_TASKS:
            return self._read.tasks.open_in(instance_id, limit=limit)
        return [task for task in reversed(self._plan_tasks) if task.instance_id == instance_id][:limit]

    def redirect_to_next_task(self, ended_at: dt.datetime) -> Response:
        """Open the person's next task on the same plan, else the most urgent one that they hold, else the inbox.

        A step of a whole cycle leads to the cycle's board, unless the person has its next step too.
        """
        following = self._on_same_plan(ended_at)
        if following is None and self._completed_task.process_id == CYCLE_PROCESS:
            return redirect(url_for("cycles.cycle", code=self._completed_task.business_key), code=303)
        following = following or self._most_urgent()
        if following is None:
            return redirect(cached_url_for("tasks.inbox"), code=303)
        if list_from_form().get("pane"):
            return redirect(url_for("tasks.inbox", task=following.id), code=303)
        return redirect(url_for("tasks.show", task_id=following.id), code=303)

    def _on_same_plan(self, ended_at: dt.datetime) -> Task | None:
        """Return the user's next task on the plan, preferring one that the completion has opened."""
        actor = present_user().actor
        tasks = [
            task for task in self._plan_tasks if task.assignee == actor.id or task.is_offered_to(actor.id, actor.groups)
        ]
        tasks.sort(key=lambda task: (task.created_at < ended_at, task.due_at is None, task.due_at or ended_at))
        return next((task for task in self._without_side_tasks(tasks) if can_work_on(self._read, task, actor)), None)

    def _most_urgent(self) -> Task | None:
        return next(
            self._without_side_tasks(self._read.inbox.page(TaskList.MINE, self._user_filter, limit=1).items), None
        )

    def _without_side_tasks(self, tasks: Iterable[Task]) -> Iterator[Task]:
        for task in tasks:
            if (task.process_id, task.element_id) != CLOSE_INTAKE_STEP and not is_side_task(self._read, task):
                yield task
