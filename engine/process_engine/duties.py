"""Duties beside the jobs, the host's and the engine's own; one that fails is logged and stands in nobody's way."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Sequence

from sqlalchemy.orm import Session

from engine.drafts.proposals import earliest_approved
from engine.errors import DatabaseUnavailable
from engine.logs import EventLog
from engine.migration.batches import earliest_asked
from engine.ports import AsksWhen, Duty
from engine.unit_of_work import UnitOfWork

log = EventLog(__name__)

Moments = list[dt.datetime | None]
Moment = dt.datetime | None
Read = Callable[[Callable[[UnitOfWork], Moment]], Moment]
Do = Callable[[Callable[[UnitOfWork], int], dt.datetime | None], int]


class Duties:
    """The duties of one engine, each batch in a unit of work of its own."""

    def __init__(self, duties: Sequence[Duty], *, read: Read, do: Do) -> None:
        self._duties = tuple(duties)
        self._read = read
        self._do = do
        self._failed: set[int] = set()

    def run(self, moments: Moments, now: dt.datetime, moment: dt.datetime | None, stopping: Callable[[], bool]) -> int:
        """Do what is due until nothing is left; returns how much was done.

        Args:
            moments: When each falls due, as `moments_in` or `moments_alone` told.
            now: The moment to compare with.
            moment: The same, where the caller fixed it for every unit of work.
            stopping: Asked between two batches.
        """
        done = 0
        for number, earliest in enumerate(moments):
            while not stopping() and (batch := self._run_one(number, earliest, now, moment)):
                done += batch
                earliest = self._when(number)  # noqa: PLW2901 (what is left of it may be due, too)
        return done

    def earliest(self, moments: Moments) -> dt.datetime | None:
        """Return the earliest of the moments at which duties fall due.

        One whose last batch failed is left out: it is tried at every heartbeat, not without a pause.
        """
        counted = [moment for number, moment in enumerate(moments) if number not in self._failed]
        return min((moment for moment in counted if moment is not None), default=None)

    def moments_in(self, uow: UnitOfWork) -> Moments:
        """Return when each duty falls due; asked at every heartbeat, so all of them in one look."""
        for duty in self._duties:
            if isinstance(duty, AsksWhen):
                duty.ask_when(uow.session)
        return [duty.earliest(uow.session) for duty in self._duties]

    def moments_alone(self) -> Moments:
        """Return the same, each asked in a look of its own: one that cannot be read stands in nobody's way."""
        return [self._when(number) for number in range(len(self._duties))]

    def _run_one(self, number: int, earliest: dt.datetime | None, now: dt.datetime, moment: dt.datetime | None) -> int:
        if earliest is None or earliest > now:
            self._failed.discard(number)
            return 0
        try:
            batch = self._do(self._duties[number].run, moment)
        except Exception as error:  # noqa: BLE001 - whatever the host does wrong, the engine's jobs must run
            self._failed.add(number)
            self._tell("duty_failed", number, error)
            return 0
        self._failed.discard(number)
        if batch:
            log.info("duty_done", extra={"duty": self._name(number), "count": batch})
        return batch

    def _when(self, number: int) -> dt.datetime | None:
        try:
            return self._read(lambda uow: self._duties[number].earliest(uow.session))
        except Exception as error:  # noqa: BLE001 - whichever it is: the others must be read
            self._tell("duty_unreadable", number, error)
            return None

    def _tell(self, event: str, number: int, error: Exception) -> None:
        """Log a fault with its frames; a database that is away or busy is none of the duty."""
        if isinstance(error, DatabaseUnavailable):
            log.warning("duty_waits", extra={"duty": self._name(number), "reason": error.facts.get("reason", "")})
        else:
            log.warning(event, extra={"duty": self._name(number)}, exc_info=error)

    def _name(self, number: int) -> str:
        return type(self._duties[number]).__name__


class BatchedMigrations:
    """A scheduled job that processes migration batches. Add it to `Ports.duties` to enable them."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the oldest unfinished batch was requested, or None if there is none."""
        return earliest_asked(session)

    def run(self, uow: UnitOfWork) -> int:
        """Process the next queued migration."""
        return uow.migration_batches.run_next()


class ApprovedDrafts:
    """A scheduled job that deploys approved drafts at their effective time. Add it to `Ports.duties`."""

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next approved draft is due for deployment, or None if there is none."""
        return earliest_approved(session)

    def run(self, uow: UnitOfWork) -> int:
        """Deploy the next approved draft that is due."""
        return uow.proposals.deploy_due()
