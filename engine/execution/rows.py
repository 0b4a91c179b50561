"""Converts database rows to the views that the engine's public API returns."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import lru_cache
from operator import itemgetter
from typing import Any, Final

import orjson
from sqlalchemy import RowMapping

from saanphaen.engine import codec
from saanphaen.engine.states import IncidentState, InstanceState, JobKind, JobState, TaskState
from saanphaen.engine.store import TaskRow
from saanphaen.engine.views import ElementInstance, Incident, Instance, Job, ProcessDefinition, Task

Columns = Mapping[str, Any] | RowMapping
AnyRow = Any  # A result row whose columns depend on the statement.
_NAMES_CACHE_SIZE: Final = 2_048  # Candidate lists are cached because the tasks of one unit share them.
_TASK_STATES: Final = {str(state): state for state in TaskState}  # Calling `TaskState` is ten times slower.
_TASK_VIEW_NAMES: Final = (
    *("id", "instance_id", "definition_id", "business_key", "element_id", "name", "state", "assignee"),
    *("candidate_groups", "candidate_users", "form_id", "due_at", "follow_up_at", "priority"),
    *("created_at", "claimed_at", "ended_at", "completed_by"),
)
TASK_VIEW_COLUMNS: Final = tuple(TaskRow.__table__.c[name] for name in _TASK_VIEW_NAMES)
task_view_values: Final = itemgetter(*_TASK_VIEW_NAMES)
definition_id_of_task: Final = itemgetter(_TASK_VIEW_NAMES.index("definition_id"))


class _TaskInProgress:
    """A `Task` whose fields can still be set. A frozen dataclass takes five times as long to set them."""

    __slots__ = Task.__slots__


def task_view(row: Columns, definition: ProcessDefinition, variables: Mapping[str, object] | None = None) -> Task:
    """Convert a row of `bpm_task` to its public view."""
    is_suspended = row.get("instance_state") == InstanceState.SUSPENDED
    return task_from_values(task_view_values(row), definition, variables, is_suspended=is_suspended)


def task_from_values(
    values: Sequence[Any],
    definition: ProcessDefinition,
    variables: Mapping[str, object] | None = None,
    *,
    is_suspended: bool = False,
) -> Task:
    """Convert the values of `TASK_VIEW_COLUMNS` to a task's public view. Lists call this for each of their rows."""
    task: Any = _TaskInProgress()
    (
        task_id,
        instance_id,
        task.definition_id,
        task.business_key,
        task.element_id,
        task.name,
        state,
        task.assignee,
        groups,
        users,
        task.form_id,
        task.due_at,
        task.follow_up_at,
        task.priority,
        task.created_at,
        task.claimed_at,
        task.ended_at,
        task.completed_by,
    ) = values
    task.id = str(task_id)
    task.instance_id = str(instance_id)
    task.process_id = definition.key
    task.version = definition.version
    task.state = _TASK_STATES[state]
    task.candidate_groups = read_names(groups)
    task.candidate_users = read_names(users)
    task.variables = variables or {}
    task.is_suspended = is_suspended
    task.__class__ = Task
    finished: Task = task
    return finished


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
