"""Reads the system's health: the workers, the size and age of their backlogs, and the abandoned work."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.web.administration.operations.worker_monitor import MonitoredWorker, monitored_workers
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.deadlines.due_dates.models import HAS_NEXT_ESCALATION, TaskDeadline
from saanphaen.workflows.notifications.delivery.log import count_abandoned_deliveries, count_overdue_deliveries

_DEADLINE_COLUMNS: Final = TaskDeadline.__table__.c


@dataclass(frozen=True, slots=True)
class Backlog:
    """The number of items that are due, and the due time of the oldest."""

    count: int
    oldest: dt.datetime | None

    def age(self, now: dt.datetime) -> int:
        """Return how many seconds the oldest item has waited, or 0 if nothing is due."""
        return max(0, int((now - self.oldest).total_seconds())) if self.oldest is not None else 0


@dataclass(frozen=True, slots=True)
class SystemHealth:
    """A snapshot of the workers and their queues, without personal data."""

    now: dt.datetime
    workers: Sequence[MonitoredWorker]
    jobs: Backlog
    reminders: Backlog
    deliveries: Backlog
    open_incidents: int
    # notifications whose sending was abandoned
    dead_deliveries: int

    @property
    def alive(self) -> int:
        """The number of workers with a recent heartbeat."""
        return sum(worker.is_alive for worker in self.workers)

    @property
    def silence(self) -> dt.timedelta | None:
        """The time since the latest heartbeat of any worker, or None if there is none."""
        return self.workers[0].silence if self.workers else None

    @property
    def backlogs(self) -> Mapping[str, Backlog]:
        """The backlogs by name. The names are values of a Prometheus label and must not change."""
        return {"jobs": self.jobs, "reminders": self.reminders, "deliveries": self.deliveries}

    @property
    def waiting(self) -> int:
        """The number of items that are due in all backlogs."""
        return sum(backlog.count for backlog in self.backlogs.values())

    @property
    def abandoned_count(self) -> int:
        """The number of incidents and abandoned deliveries, which only an administrator can retry."""
        return self.open_incidents + self.dead_deliveries


def read_system_health(read: Reading) -> SystemHealth:
    """Read the current health of the system. Each figure needs one indexed query."""
    session = read.session
    now = read.now
    earliest = read.jobs.earliest_due()
    return SystemHealth(
        now=now,
        workers=monitored_workers(session, now),
        jobs=Backlog(read.jobs.count_due(), earliest if earliest is not None and earliest <= now else None),
        reminders=_query_backlog(
            session,
            select(func.count(), func.min(_DEADLINE_COLUMNS.next_at)).where(
                HAS_NEXT_ESCALATION, _DEADLINE_COLUMNS.next_at <= now
            ),
        ),
        deliveries=Backlog(*count_overdue_deliveries(session, now)),
        open_incidents=read.incidents.count(),
        dead_deliveries=count_abandoned_deliveries(session),
    )


def silent_since(session: Session, now: dt.datetime) -> tuple[bool, dt.datetime | None]:
    """Return whether no worker is alive, and the time of the last heartbeat. Pages poll this single query."""
    workers = monitored_workers(session, now)
    return not any(worker.is_alive for worker in workers), workers[0].seen_at if workers else None


def _query_backlog(session: Session, query: object) -> Backlog:
    count, oldest = session.execute(query).one()  # type: ignore[call-overload]  # a select of two sums
    return Backlog(count, oldest)
