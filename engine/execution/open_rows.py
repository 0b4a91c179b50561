"""Reads an instance's open tasks, jobs, subscriptions, incidents and child instances."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import BindParameter, and_, bindparam, or_, select

from engine.execution.rows import Columns
from engine.execution.transaction import Transaction
from engine.states import InstanceState, JobKind
from engine.store import IncidentRow, InstanceRow, JobRow, SubscriptionRow, TaskRow
from engine.store.incident import OPEN as OPEN_INCIDENT
from engine.store.job import OPEN as OPEN_JOB
from engine.store.task import OPEN as OPEN_TASK

_T: Final = TaskRow.__table__.c
_J: Final = JobRow.__table__.c
_S: Final = SubscriptionRow.__table__.c
_N: Final = IncidentRow.__table__.c
_I: Final = InstanceRow.__table__.c
_RUN: Final[BindParameter[int]] = bindparam("run")

_TASKS: Final = select(TaskRow.__table__).where(_T.instance_id == _RUN, OPEN_TASK).order_by(_T.id)
_JOBS: Final = select(JobRow.__table__).where(_J.instance_id == _RUN, OPEN_JOB).order_by(_J.id)
_SUBSCRIPTIONS: Final = select(SubscriptionRow.__table__).where(_S.instance_id == _RUN).order_by(_S.id)
_INCIDENTS: Final = select(IncidentRow.__table__).where(_N.instance_id == _RUN, OPEN_INCIDENT).order_by(_N.id)
_CHILDREN: Final = select(InstanceRow.__table__).where(
    and_(_I.parent_id == _RUN, or_(_I.state == InstanceState.ACTIVE, _I.state == InstanceState.SUSPENDED))
)
_RESTING: Final = frozenset({JobKind.TIMER, JobKind.EXTERNAL})


@dataclass(frozen=True, slots=True)
class OpenRows:
    """A snapshot of all open rows that belong to one instance."""

    tasks: Sequence[Columns]
    jobs: Sequence[Columns]
    subscriptions: Sequence[Columns]
    incidents: Sequence[Columns]
    children: Sequence[Columns]

    @classmethod
    def read(cls, tx: Transaction, run_id: int) -> OpenRows:
        """Read the open rows of an instance."""
        statements = (_TASKS, _JOBS, _SUBSCRIPTIONS, _INCIDENTS, _CHILDREN)
        return cls(
            *(
                [dict(row) for row in tx.connection.execute(statement, {"run": run_id}).mappings()]
                for statement in statements
            )
        )

    @property
    def at_rest(self) -> bool:
        """Whether no job is about to advance the instance. Timers, external jobs and parked tokens do not count."""
        return all(
            job["kind"] in _RESTING or (job["kind"] == JobKind.CONTINUE and job["wait_id"] is not None)
            for job in self.jobs
        )

    def began(self) -> dict[str, dt.datetime]:
        """Return the start time of each wait, by wait ID."""
        child_starts = {child["parent_wait_id"]: child["started_at"] for child in self.children}
        rows = (*self.subscriptions, *self.jobs, *self.tasks)
        return child_starts | {row["wait_id"]: row["created_at"] for row in rows if row["wait_id"] is not None}


def open_tasks(tx: Transaction, instance_id: int) -> dict[int, Columns]:
    """Return an instance's open tasks by ID."""
    return {row["id"]: dict(row) for row in tx.connection.execute(_TASKS, {"run": instance_id}).mappings()}
