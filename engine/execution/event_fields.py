"""Builds the fields that all instance events and all task events have in common."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from saanphaen.engine.execution.rows import read_names
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.ports import Actor


def instance_event_fields(tx: Transaction, instance: LockedInstance, by: Actor | None = None) -> dict[str, Any]:
    """Return the common fields of an `InstanceEvent`."""
    definition = instance.deployed.definition
    actor = by or tx.actor
    return {
        "at": tx.now,
        "actor": actor.id,
        "capacity": actor.capacity,
        "instance_id": str(instance.id),
        "process_id": definition.key,
        "version": definition.version,
        "business_key": instance.business_key,
    }


def task_event_fields(row: Mapping[str, Any]) -> dict[str, Any]:
    """Return the common fields of a `TaskEvent` from the task's row."""
    return {
        "task_id": str(row["id"]),
        "element_id": row["element_id"],
        "name": row["name"],
        "assignee": row["assignee"],
        "candidate_groups": read_names(row["candidate_groups"]),
        "candidate_users": read_names(row["candidate_users"]),
        "due_at": row["due_at"],
        "priority": row["priority"],
    }
