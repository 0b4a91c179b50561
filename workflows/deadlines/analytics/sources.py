"""Reads the stored history of a batch of instances, with one query for each table."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Executable, Row, case, or_, select, text
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, JobKind, read_variables
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind

INSTANCES: Final = EngineTables.instances
DEFINITIONS: Final = EngineTables.definitions
TASKS: Final = EngineTables.tasks
_INSTANCE = INSTANCES.c
_DEFINITION = DEFINITIONS.c
_TASK = TASKS.c
_HISTORY = EngineTables.history.c
_JOB = EngineTables.jobs.c

WAIT_ENDINGS: Final = ("message_received", "signal_received", "timer_fired", "job_finished", "job_threw_error")
MIGRATIONS: Final = ("instance_migrated", "migration_undone")
ACTIONS: Final = ("task_claimed", "task_assigned", "task_due_changed")
_WITH_DETAILS: Final = (
    *("instance_started", "element_entered", "child_completed", "task_created", "task_completed", "task_reopened"),
    "task_cancelled",
    *MIGRATIONS,
    *ACTIONS,
)
LEVEL_FIRED: Final = (DeadlineEvent.kind == DeadlineEventKind.LEVEL) & or_(
    DeadlineEvent.planned_at > TaskDeadline.started_at, DeadlineEvent.told != "{}"
)
"""The condition for an escalation level (stored as a "rung") that really fired.

A level whose day had passed when the task opened is recorded too, but usually sends nothing. `told` is the JSON object
of the people who were notified.
"""
_OPEN_JOB: Final = text("state IN ('waiting', 'locked', 'failed')")  # as in the partial index


@dataclass(frozen=True, slots=True)
class SourceHistoryEntry:
    """An entry of an instance's history."""

    kind: str
    element_id: str
    at: dt.datetime
    by_person: bool
    details: dict[str, Any]


@dataclass(frozen=True, slots=True)
class InstanceRecords:
    """The stored rows of one instance, oldest first."""

    instance: Row[Any]
    history: list[SourceHistoryEntry]
    tasks: list[Row[Any]]
    children: list[Row[Any]]
    open_jobs: list[Row[Any]]
    escalations: list[Row[Any]]


def read_sources(session: Session, ids: Collection[int]) -> list[InstanceRecords]:
    """Return the sources of instances, callers first.

    The instance rows are read first. An instance that changes meanwhile therefore looks outdated and is read again.
    """

    def by_instance(statement: Executable) -> defaultdict[int, list[Row[Any]]]:
        rows_by_instance = defaultdict(list)
        for row in session.connection().execute(statement).all():
            rows_by_instance[row[0]].append(row)
        return rows_by_instance

    lifetime = (_INSTANCE.id, _INSTANCE.state, _INSTANCE.started_at, _INSTANCE.ended_at)
    instances = by_instance(
        select(
            *lifetime,
            _INSTANCE.parent_id,
            _INSTANCE.business_key,
            _INSTANCE.history_count,
            _DEFINITION.key.label("process_id"),
            _DEFINITION.version,
        )
        .join_from(INSTANCES, DEFINITIONS)
        .where(_INSTANCE.id.in_(ids))
        .order_by(_INSTANCE.id)
    )
    details = case((_HISTORY.kind.in_(_WITH_DETAILS), _HISTORY.details), else_="{}")
    history = by_instance(
        select(
            _HISTORY.instance_id, _HISTORY.kind, _HISTORY.element_id, _HISTORY.at, _HISTORY.actor != "system", details
        )
        .where(_HISTORY.instance_id.in_(ids))
        .order_by(_HISTORY.instance_id, _HISTORY.seq)
    )
    tasks = by_instance(
        select(_TASK.instance_id, _TASK.id, _TASK.element_id, _TASK.part, _TASK.state, _TASK.candidate_groups)
        .add_columns(_TASK.created_at, _TASK.claimed_at, _TASK.ended_at, _DEFINITION.version)
        .where(_TASK.instance_id.in_(ids), _DEFINITION.id == _TASK.definition_id)
        .order_by(_TASK.id)
    )
    children = by_instance(
        select(_INSTANCE.parent_id, _INSTANCE.parent_element_id, *lifetime)
        .where(_INSTANCE.parent_id.in_(ids))
        .order_by(_INSTANCE.id)
    )
    jobs = by_instance(
        select(_JOB.instance_id, _JOB.element_id).where(
            _JOB.instance_id.in_(ids), _OPEN_JOB, _JOB.kind == JobKind.EXTERNAL
        )
    )
    escalations = by_instance(
        select(_TASK.instance_id, TaskDeadline.task_id, DeadlineEvent.id, DeadlineEvent.at, DeadlineEvent.rung)
        .where(_TASK.instance_id.in_(ids), TaskDeadline.task_id == _TASK.id, DeadlineEvent.clock_id == TaskDeadline.id)
        .where(LEVEL_FIRED)
        .order_by(DeadlineEvent.id)
    )
    return [
        InstanceRecords(
            instance=row,
            history=[_entry(history_row) for history_row in history[key]],
            tasks=tasks[key],
            children=children[key],
            open_jobs=jobs[key],
            escalations=escalations[key],
        )
        for key, (row,) in instances.items()
    ]


def _entry(row: Sequence[Any]) -> SourceHistoryEntry:
    _instance, kind, element_id, at, by_person, details = row
    return SourceHistoryEntry(kind, element_id or "", at, by_person, read_variables(details))
