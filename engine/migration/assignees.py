"""Releases a migrated task that its assignee may no longer do (`Ports.release_on_migration`)."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from saanphaen.engine.errors import NotAuthorized
from saanphaen.engine.execution.rows import task_view
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.migration.preview import TaskChange
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.authority import check_task
from saanphaen.engine.states import TaskState

_ELIGIBILITY_COLUMNS: Final = ("element_id", "candidate_groups", "candidate_users")


def release_if_ineligible(instance: LockedInstance, change: TaskChange) -> TaskChange:
    """Return the change, without the assignee if they could not claim the task in the instance's new version."""
    before = change.before
    after = change.after
    if before["assignee"] is None or all(before[name] == after[name] for name in _ELIGIBILITY_COLUMNS):
        return change
    try:
        check_task(
            instance.tx, "claim", task_view(after, instance.deployed.definition), actor=Actor(before["assignee"])
        )
    except NotAuthorized:
        details = {"task": str(before["id"]), "assignee": before["assignee"]}
        instance.record("task_released", after["element_id"], details, by=instance.tx.actor)
        return replace(change, after={**after, "state": str(TaskState.CREATED), "assignee": None, "claimed_at": None})
    return change
