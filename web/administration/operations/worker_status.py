"""Whether what falls due is done: workers, what waits for them and for how long, what nobody tries any more."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from web.administration.operations.worker_monitor import Watched, look
from web.core.composition import Reading
from workflows.deadlines.due_dates.models import LADDERED, Clock
from workflows.notifications.delivery.log import count_dead, on_their_way

_C: Final = Clock.__table__.c


@dataclass(frozen=True, slots=True)
class Backlog:
    """Work that is due: how much, and since when the oldest has waited."""

    count: int
    oldest: dt.datetime | None

    def age(self, now: dt.datetime) -> int:
        """Return for how many seconds the oldest has waited; 0 where nothing is due."""
        return max(0, int((now - self.oldest).total_seconds())) if self.oldest is not None else 0


@dataclass(frozen=True, slots=True)
class VitalSigns:
    """The state of the machinery at a moment; nothing about anybody."""

    now: dt.datetime
    workers: Sequence[Watched]
    jobs: Backlog
    reminders: Backlog
    deliveries: Backlog
    stuck: int
    dead_deliveries: int

    @property
    def alive(self) -> int:
        """How many workers have told of themselves lately."""
        return sum(worker.lives for worker in self.workers)

    @property
    def silence(self) -> dt.timedelta | None:
        """For how long no worker has told of itself."""
        return self.workers[0].silence if self.workers else None

    @property
    def backlogs(self) -> Mapping[str, Backlog]:
        """Return the backlogs by name: the names are the values of a label, and stay as they are."""
        return {"jobs": self.jobs, "reminders": self.reminders, "deliveries": self.deliveries}

    @property
    def waiting(self) -> int:
        """How much should have been done by now."""
        return sum(backlog.count for backlog in self.backlogs.values())

    @property
    def dead(self) -> int:
        """How much nobody tries any more, until an administrator does."""
        return self.stuck + self.dead_deliveries


def read_vital_signs(read: Reading) -> VitalSigns:
    """Read them all; each is one question along an index."""
    session, now = read.session, read.now
    earliest = read.jobs.earliest_due()
    return VitalSigns(
        now=now,
        workers=look(session, now),
        jobs=Backlog(read.jobs.count_due(), earliest if earliest is not None and earliest <= now else None),
        reminders=_due(session, select(func.count(), func.min(_C.next_at)).where(LADDERED, _C.next_at <= now)),
        deliveries=Backlog(*on_their_way(session, now)),
        stuck=read.incidents.count(),
        dead_deliveries=count_dead(session),
    )


def silent_since(session: Session, now: dt.datetime) -> tuple[bool, dt.datetime | None]:
    """Tell whether no worker lives, and when one last told of itself; the one question that pages ask all the time."""
    workers = look(session, now)
    return not any(worker.lives for worker in workers), workers[0].seen_at if workers else None


def _due(session: Session, question: object) -> Backlog:
    count, oldest = session.execute(question).one()  # type: ignore[call-overload]  # a select of two sums
    return Backlog(count, oldest)
