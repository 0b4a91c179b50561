"""Converts database rows to the views that the engine's public API returns."""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from typing import Any, Final

import orjson
from sqlalchemy import RowMapping

from saanphaen.engine import codec
from saanphaen.engine.states import IncidentState, InstanceState, JobKind, JobState, TaskState
from saanphaen.engine.views import ElementInstance, Incident, Instance, Job, ProcessDefinition, Task

Columns = Mapping[str, Any] | RowMapping
AnyRow = Any  # A result row whose columns depend on the statement.
_NAMES_CACHE_SIZE: Final = 2_048  # Candidate lists are cached because the tasks of one unit share them.
_TASK_STATES: Final = {str(state): state for state in TaskState}  # Calling `TaskState` is ten times slower.


def task_view(row: Columns, definition: ProcessDefinition, variables: Mapping[str, object] | None = None) -> Task:
    """Convert a row of `bpm_task` to its public view."""
    return Task(
        id=str(row["id"]),
        instance_id=str(row["instance_id"]),
        process_id=definition.key,
        version=definition.version,
        definition_id=definition.id,
        business_key=row["business_key"],
        element_id=row["element_id"],
        name=row["name"],
        state=_TASK_STATES[row["state"]],
        assignee=row["assignee"],
        candidate_groups=read_names(row["candidate_groups"]),
        candidate_users=read_names(row["candidate_users"]),
        form_id=row["form_id"],
        due_at=row["due_at"],
        follow_up_at=row["follow_up_at"],
        priority=row["priority"],
        created_at=row["created_at"],
        claimed_at=row["claimed_at"],
        ended_at=row["ended_at"],
        completed_by=row["completed_by"],
        variables=variables or {},
        is_suspended=row.get("instance_state") == InstanceState.SUSPENDED,
    )


def instance_view(
    row: Columns, definition: ProcessDefinition, variables: Mapping[str, object] | None = None
) -> Instance:
    """Convert a row of `bpm_process_instance` to its public view."""
    if variables is None:
        variables = codec.loads(row["variables"]) if row["variables"] else {}
    return Instance(
        id=str(row["id"]),
        process_id=definition.key,
        version=definition.version,
        definition_id=definition.id,
        business_key=row["business_key"],
        state=InstanceState(row["state"]),
        started_at=row["started_at"],
        ended_at=row["ended_at"],
        started_by=row["started_by"],
        parent_id=str(row["parent_id"]) if row["parent_id"] is not None else None,
        parent_element_id=row["parent_element_id"],
        root_id=str(row["root_id"]),
        end_reason=row["end_reason"],
        has_incident=row["incidents"] > 0,
        tenant=row["tenant"],
        variables=variables,
    )


def job_view(row: Columns, *, with_variables: bool = True) -> Job:
    """Convert a row of `bpm_job` to its public view."""
    payload = orjson.loads(row["payload"]) if row["payload"] else {}
    return Job(
        id=row["id"],
        kind=JobKind(row["kind"]),
        type=row["type"],
        instance_id=str(row["instance_id"]) if row["instance_id"] is not None else None,
        element_id=row["element_id"],
        state=JobState(row["state"]),
        due_at=row["due_at"],
        retries=row["retries"],
        lock_owner=row["lock_owner"],
        lock_until=row["lock_until"],
        error=row["error"],
        # A wait's ID starts with the ID of its token.
        token=(row["wait_id"] or "").partition(":")[0] or None,
        variables=codec.from_json(payload.get("variables", {})) if with_variables else {},
        headers=codec.from_json(payload.get("headers", {})),
    )


def element_instance_view(row: Columns) -> ElementInstance:
    """Convert a row of `bpm_element_instance`, with the ID of its open incident, to its public view."""
    return ElementInstance(
        id=row["id"],
        instance_id=str(row["instance_id"]),
        element_id=row["element_id"],
        name=row["name"],
        kind=row["kind"],
        state=row["state"],
        started_at=row["started_at"],
        ended_at=row["ended_at"],
        incident_id=row["incident_id"],
    )


def incident_view(row: Columns) -> Incident:
    """Convert a row of `bpm_incident` to its public view."""
    return Incident(
        id=row["id"],
        instance_id=str(row["instance_id"]) if row["instance_id"] is not None else None,
        job_id=row["job_id"],
        element_id=row["element_id"],
        code=row["code"],
        message=row["message"],
        state=IncidentState(row["state"]),
        created_at=row["created_at"],
        resolved_at=row["resolved_at"],
        resolved_by=row["resolved_by"],
    )


@lru_cache(maxsize=_NAMES_CACHE_SIZE)
def write_names(names: tuple[str, ...]) -> str | None:
    """Encode a list of candidates; None when it is empty."""
    return codec.dumps(list(names)).decode() if names else None


@lru_cache(maxsize=_NAMES_CACHE_SIZE)
def read_names(text: str | None) -> tuple[str, ...]:
    """Decode a list of candidates."""
    return tuple(codec.loads(text)) if text else ()
