"""Reads an instance's open tasks, jobs, subscriptions, incidents and child instances.

Such a row belongs to a wait, which is a point at which the instance waits. A `CONTINUE` job with a `wait_id` retries a
parked token, which is one that failed at an element.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from sqlalchemy import BindParameter, Executable, and_, bindparam, or_, select

from saanphaen.engine.execution.rows import Columns
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.states import InstanceState, JobKind, JobState
from saanphaen.engine.store import IncidentRow, InstanceRow, JobRow, SubscriptionRow, TaskRow
from saanphaen.engine.store.incident import OPEN as OPEN_INCIDENT
from saanphaen.engine.store.job import OPEN as OPEN_JOB
from saanphaen.engine.store.task import OPEN as OPEN_TASK

_TASK: Final = TaskRow.__table__.c
_JOB: Final = JobRow.__table__.c
_SUBSCRIPTION: Final = SubscriptionRow.__table__.c
_INCIDENT: Final = IncidentRow.__table__.c
_INSTANCE: Final = InstanceRow.__table__.c
_INSTANCE_ID: Final[BindParameter[int]] = bindparam("run")

_TASKS: Final = select(TaskRow.__table__).where(_TASK.instance_id == _INSTANCE_ID, OPEN_TASK).order_by(_TASK.id)
_JOBS: Final = select(JobRow.__table__).where(_JOB.instance_id == _INSTANCE_ID, OPEN_JOB).order_by(_JOB.id)
_SUBSCRIPTIONS: Final = (
    select(SubscriptionRow.__table__).where(_SUBSCRIPTION.instance_id == _INSTANCE_ID).order_by(_SUBSCRIPTION.id)
)
_INCIDENTS: Final = (
    select(IncidentRow.__table__).where(_INCIDENT.instance_id == _INSTANCE_ID, OPEN_INCIDENT).order_by(_INCIDENT.id)
)
_CHILDREN: Final = select(InstanceRow.__table__).where(
    and_(
        _INSTANCE.parent_id == _INSTANCE_ID,
        or_(_INSTANCE.state == InstanceState.ACTIVE, _INSTANCE.state == InstanceState.SUSPENDED),
    )
)
# Most instances wait only at tasks, so their query also says which of the other tables need to be read.
_RARER_ROWS: Final = (_JOBS, _SUBSCRIPTIONS, _INCIDENTS, _CHILDREN)
_HAS_RARER_ROWS: Final = [
    statement.order_by(None).exists().label(f"has_{index}") for index, statement in enumerate(_RARER_ROWS)
]
_TASKS_AND_FLAGS: Final = _TASKS.add_columns(*_HAS_RARER_ROWS)
_WAITING_JOB_KINDS: Final = frozenset({JobKind.TIMER, JobKind.EXTERNAL})
CALL_JOB_KINDS: Final = frozenset({JobKind.START_CHILD, JobKind.CHILD_DONE})


@dataclass(frozen=True, slots=True)
class OpenRows:
    """A snapshot of all open rows that belong to one instance."""

    tasks: Sequence[Columns]
    jobs: Sequence[Columns]
    subscriptions: Sequence[Columns]
    incidents: Sequence[Columns]
    children: Sequence[Columns]

    @classmethod
    def read(cls, tx: Transaction, instance_id: int) -> OpenRows:
        """Read the open rows of an instance."""
        values = {"run": instance_id}

        def load(statement: Executable) -> list[dict[str, Any]]:
            return [dict(row) for row in tx.connection.execute(statement, values).mappings()]

        tasks = load(_TASKS_AND_FLAGS)
        flags = [[task.pop(flag.name) for flag in _HAS_RARER_ROWS] for task in tasks]
        may_have_rows = flags[0] if flags else [True] * len(_RARER_ROWS)
        rarer = zip(_RARER_ROWS, may_have_rows, strict=True)
        return cls(tasks, *(load(statement) if is_needed else [] for statement, is_needed in rarer))

    @property
    def at_rest(self) -> bool:
        """Whether no job is about to advance the instance.

        Timers, external jobs and parked tokens do not count. Nor does a call activity that has failed to start its
        child or to receive the child's result, because its job runs again only when somebody retries it.
        """
        return all(
            job["kind"] in _WAITING_JOB_KINDS
            or (job["kind"] == JobKind.CONTINUE and job["wait_id"] is not None)
            or (job["kind"] in CALL_JOB_KINDS and job["state"] == JobState.FAILED)
            for job in self.jobs
        )

    def wait_start_times(self) -> dict[str, dt.datetime]:
        """Return the start time of each wait, by wait ID. It is unknown for a call whose child has ended."""
        child_starts = {child["parent_wait_id"]: child["started_at"] for child in self.children}
        rows = (*self.subscriptions, *(job for job in self.jobs if job["kind"] != JobKind.CHILD_DONE), *self.tasks)
        return child_starts | {row["wait_id"]: row["created_at"] for row in rows if row["wait_id"] is not None}


def open_tasks(tx: Transaction, instance_id: int) -> dict[int, Columns]:
    """Return an instance's open tasks by ID."""
    return {row["id"]: dict(row) for row in tx.connection.execute(_TASKS, {"run": instance_id}).mappings()}
