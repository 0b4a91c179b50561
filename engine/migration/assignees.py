"""Releases a migrated task that its assignee may no longer do (`Ports.release_on_migration`)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from saanphaen.engine.errors import NotAuthorized
from saanphaen.engine.execution.rows import read_names, task_view
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.migration.preview import TaskChange
from saanphaen.engine.ports import Actor
from saanphaen.engine.services.authority import check_task
from saanphaen.engine.states import TaskState

_ELIGIBILITY_COLUMNS: Final = ("element_id", "candidate_groups", "candidate_users")
_UNASSIGNED: Final = {"state": str(TaskState.CREATED), "assignee": None, "claimed_at": None}


def release_if_ineligible(
    instance: LockedInstance, change: TaskChange, named_assignees: Mapping[int, str | None]
) -> TaskChange:
    """Return the change, without the assignee if they could not claim the task in the instance's new version.

    If the new version names another assignee, as `named_assignees` says by task ID, that person gets the task.
    """
    before = change.before
    after = change.after
    holder = before["assignee"]
    named = named_assignees.get(before["id"])
    is_unchanged = before["id"] not in named_assignees and all(
        before[name] == after[name] for name in _ELIGIBILITY_COLUMNS
    )
    if holder in (None, named) or is_unchanged or (named is None and _may_claim(instance, change)):
        return change
    details = {"task": str(before["id"]), "assignee": holder}
    instance.record("task_released", after["element_id"], details, by=instance.tx.actor)
    if named is not None:
        return replace(change, after={**after, "assignee": named, "claimed_at": None})
    return replace(change, after={**after, **_UNASSIGNED})


def _may_claim(instance: LockedInstance, change: TaskChange) -> bool:
    """Return whether the assignee could claim the task if nobody had it."""
    ports = instance.tx.ports
    old, new = (
        {f"{column}:{name}" for column in ("candidate_groups", "candidate_users") for name in read_names(row[column])}
        for row in (change.before, change.after)
    )
    # Without a port, the assignee's groups are unknown. They stay eligible if every old candidate does.
    if ports.authority is None and ports.identity is None and old and old <= new:
        return True
    # A task without candidates belongs to its assignee, so the policy has to see them.
    task = task_view({**change.after, **_UNASSIGNED} if new else change.after, instance.deployed.definition)
    try:
        check_task(instance.tx, "claim", task, actor=Actor(change.before["assignee"]))
    except NotAuthorized:
        return False
    return True
