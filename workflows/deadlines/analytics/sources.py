"""Reads the stored history of a batch of instances, with one query for each table."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import Executable, Row, case, or_, select, text
from sqlalchemy.orm import Session

from engine import Base, JobKind, read_variables
from workflows.deadlines.due_dates.models import Clock, ClockEvent
from workflows.deadlines.due_dates.states import ClockEventKind

INSTANCES: Final = Base.metadata.tables["bpm_process_instance"]
DEFINITIONS: Final = Base.metadata.tables["bpm_process_definition"]
TASKS: Final = Base.metadata.tables["bpm_task"]
_I = INSTANCES.c
_D = DEFINITIONS.c
_T = TASKS.c
_H, _J = (Base.metadata.tables[name].c for name in ("bpm_history", "bpm_job"))

WAIT_ENDINGS: Final = ("message_received", "signal_received", "timer_fired", "job_finished", "job_threw_error")
MIGRATIONS: Final = ("instance_migrated", "migration_undone")
ACTIONS: Final = ("task_claimed", "task_assigned", "task_due_changed")
_WITH_DETAILS: Final = (
    *("instance_started", "element_entered", "child_completed", "task_created", "task_completed", "task_reopened"),
    "task_cancelled",
    *MIGRATIONS,
    *ACTIONS,
)
LEVEL_FIRED: Final = (ClockEvent.kind == ClockEventKind.RUNG) & or_(
    ClockEvent.planned_at > Clock.started_at, ClockEvent.told != "{}"
)
"""The condition for an escalation level that really fired.

A level whose day had passed when the task opened is recorded too, but usually sends nothing.
"""
_OPEN_JOB: Final = text("state IN ('waiting', 'locked', 'failed')")  # as in the partial index


@dataclass(frozen=True, slots=True)
class Entry:
    """An entry of an instance's history."""

    kind: str
    element_id: str
    at: dt.datetime
    by_person: bool
    details: dict[str, Any]


@dataclass(frozen=True, slots=True)
class Source:
    """The stored rows of one instance, oldest first."""

    instance: Row[Any]
    history: list[Entry]
    tasks: list[Row[Any]]
    children: list[Row[Any]]
    open_jobs: list[Row[Any]]
    escalations: list[Row[Any]]


def read_sources(session: Session, ids: Collection[int]) -> list[Source]:
    """Return the sources of instances, callers first.

    The instance rows are read first. An instance that changes meanwhile therefore looks outdated and is read again.
    """

    def by_instance(statement: Executable) -> defaultdict[int, list[Row[Any]]]:
        rows_by_instance = defaultdict(list)
        for row in session.connection().execute(statement).all():
            rows_by_instance[row[0]].append(row)
        return rows_by_instance

    lifetime = (_I.id, _I.state, _I.started_at, _I.ended_at)
    instances = by_instance(
        select(*lifetime, _I.parent_id, _I.business_key, _I.history_count, _D.key.label("process_id"), _D.version)
        .join_from(INSTANCES, DEFINITIONS)
        .where(_I.id.in_(ids))
        .order_by(_I.id)
    )
    details = case((_H.kind.in_(_WITH_DETAILS), _H.details), else_="{}")
    history = by_instance(
        select(_H.instance_id, _H.kind, _H.element_id, _H.at, _H.actor != "system", details)
        .where(_H.instance_id.in_(ids))
        .order_by(_H.instance_id, _H.seq)
    )
    tasks = by_instance(
        select(_T.instance_id, _T.id, _T.element_id, _T.part, _T.state, _T.candidate_groups)
        .add_columns(_T.created_at, _T.claimed_at, _T.ended_at, _D.version)
        .where(_T.instance_id.in_(ids), _D.id == _T.definition_id)
        .order_by(_T.id)
    )
    children = by_instance(
        select(_I.parent_id, _I.parent_element_id, *lifetime).where(_I.parent_id.in_(ids)).order_by(_I.id)
    )
    jobs = by_instance(
        select(_J.instance_id, _J.element_id).where(_J.instance_id.in_(ids), _OPEN_JOB, _J.kind == JobKind.EXTERNAL)
    )
    escalations = by_instance(
        select(_T.instance_id, Clock.task_id, ClockEvent.id, ClockEvent.at, ClockEvent.rung)
        .where(_T.instance_id.in_(ids), Clock.task_id == _T.id, ClockEvent.clock_id == Clock.id)
        .where(LEVEL_FIRED)
        .order_by(ClockEvent.id)
    )
    return [
        Source(
            instance=row,
            history=[_entry(history_row) for history_row in history[key]],
            tasks=tasks[key],
            children=children[key],
            open_jobs=jobs[key],
            escalations=escalations[key],
        )
        for key, (row,) in instances.items()
    ]


def _entry(row: Sequence[Any]) -> Entry:
    _instance, kind, element_id, at, by_person, details = row
    return Entry(kind, element_id or "", at, by_person, read_variables(details))
