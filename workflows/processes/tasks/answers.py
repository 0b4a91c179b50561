"""Reads what a completed task recorded. Later steps may have changed the variables since."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine import Task, TaskState, UnitOfWork

MAX_COMPLETIONS_READ: Final = 1_000  # The completed steps of an instance that are searched for a task's answers.


def completion_details(read: UnitOfWork, task: Task) -> Mapping[str, object]:
    """Return the details of the audit entry that completed a task, such as its `variables` and `outcome`."""
    if task.state is not TaskState.COMPLETED:
        return {}
    completions = read.history.latest(task.instance_id, limit=MAX_COMPLETIONS_READ, kinds=("task_completed",))
    return next((entry.details for entry in completions if entry.details.get("task") == task.id), {})


def submitted_variables(read: UnitOfWork, task: Task) -> Mapping[str, object] | None:
    """Return the values with which a task was completed."""
    submitted = completion_details(read, task).get("variables")
    return submitted if isinstance(submitted, Mapping) else None
