"""Moves open due dates to where the calendar puts them now: in batches, each clock once, whoever is killed meanwhile.

Plugged in as a duty of the engine: `Recounting(areas_of=…, positions=OrganizationPositions())`. A batch claims its
recount by row; the due dates that it moves, their history and how far it has come are one transaction.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from engine import Prepared
from workflows.core.calendar import AreasOf, read_calendar
from workflows.core.calendar.models import CalendarRevision, Holiday
from workflows.core.jobs.scheduled import TimedDuty
from workflows.deadlines.due_dates import Positions
from workflows.deadlines.due_dates.counting_rules import keep_counts
from workflows.deadlines.due_dates.escalation_job import go_on
from workflows.deadlines.due_dates.models import Clock
from workflows.deadlines.recalculation.affected_due_dates import Closing, Counter, MovedClock, closing_of, read_clocks
from workflows.deadlines.recalculation.models import UNFINISHED, Recount, RecountedClock
from workflows.deadlines.recalculation.notifications import tell_owners

if TYPE_CHECKING:
    from engine import UnitOfWork

BATCH: Final = 250
"""Clocks that are looked at in one transaction: on SQLite nobody else writes meanwhile."""

LAST_LOOK: Final = dt.timedelta(minutes=1)
"""After which nothing can be under way any more that was counted by the calendar of before."""

_LONGEST_REF: Final = 500
_R: Final = Recount.__table__.c
_C: Final = Clock.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_R.next_at)).where(UNFINISHED))
_DUE: Final = (
    select(Recount)
    .where(UNFINISHED, _R.next_at <= bindparam("now"))
    .order_by(_R.next_at, _R.id)
    .limit(1)
    .with_for_update(skip_locked=True)  # on SQLite the transaction has the database to itself
)


def _note(insert: type[postgresql.Insert | sqlite.Insert]) -> Prepared:
    """Note what was moved; what a recount has moved, it may have to move on when announcements follow each other."""
    noted = insert(RecountedClock)
    key = ["recount_id", "clock_id"]
    return Prepared(noted.on_conflict_do_update(index_elements=key, set_={"due": noted.excluded.due}))


_NOTE: Final = {"sqlite": _note(sqlite.Insert), "postgresql": _note(postgresql.Insert)}


class Recounting(TimedDuty):
    """A duty of the engine: the recounts that are under way."""

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: Positions) -> None:
        self._areas_of = areas_of
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Look at a batch of clocks; returns how many, and 1 for the end of a recount."""
        session = uow.session
        recount = session.scalars(_DUE, {"now": uow.now}).first()
        if recount is None:
            return 0
        late_comers = recount.ended_at is not None
        since = recount.at - LAST_LOOK if late_comers else None
        closing = Closing((), recount.at) if late_comers else _closing_of(session, recount)
        clocks = read_clocks(session, closing, after=recount.upto, limit=BATCH, since=since)
        counter = Counter(session, self._areas_of, lambda areas: read_calendar(session, areas), closing)
        moved = self._move(uow, recount, list(counter.moved(clocks)))
        go_on(session, [clock.id for clock in clocks if clock.id not in moved], uow.now)
        recount.moved += len(moved)
        if clocks:
            recount.upto = clocks[-1].id
        if not late_comers:
            recount.seen += len(clocks)
        if len(clocks) < BATCH:
            if moved or not late_comers:
                tell_owners(session, recount, self._positions, now=uow.now)
            _end(recount, uow.now)
        session.flush()
        return max(len(clocks), 1)

    def _move(self, uow: UnitOfWork, recount: Recount, clocks: Sequence[MovedClock]) -> frozenset[int]:
        """Move due dates and return whose clocks did; what was finished since it was read stays."""
        if not clocks:
            return frozenset()
        reason, order_ref = _why(uow.session, recount)
        moments = {clock.task_id: clock.due for clock in clocks}
        tasks = uow.tasks.set_due_of_many(moments, reason=reason, order_ref=order_ref)
        moved = [clock for clock in clocks if clock.task_id in tasks]
        connection = uow.session.connection()
        keep_counts(uow.session, ((each.task_id, each.period, each.period_from) for each in moved))
        dues = ({"clock_id": each.clock_id, "old_due": each.old_due, "due": each.due} for each in moved)
        _NOTE[connection.dialect.name].put(connection, *({"recount_id": recount.id, **each} for each in dues))
        return frozenset(clock.clock_id for clock in moved)


def _end(recount: Recount, now: dt.datetime) -> None:
    """End a recount; once more it looks at what was being written while the calendar changed."""
    if recount.ended_at is None:
        recount.ended_at = now
        recount.upto = 0
        recount.next_at = now + LAST_LOOK
    else:
        recount.next_at = None


def _closing_of(session: Session, recount: Recount) -> Closing:
    revision = recount.revision_id
    added = select(Holiday.date, Holiday.area).where(Holiday.added_in == revision, Holiday.until.is_(None))
    return closing_of(session, [(row.date, row.area) for row in session.execute(added)], recount.at, revision=revision)


def _why(session: Session, recount: Recount) -> tuple[str, str]:
    """Return what stands in the history of what moves: the reason of the change, and the sources behind it."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recount.revision_id)) or ""
    sources = session.scalars(
        select(Holiday.source)
        .where(Holiday.added_in == recount.revision_id, Holiday.source.is_not(None))
        .distinct()
        .order_by(Holiday.source)
        .limit(5)
    )
    return note, "; ".join(source for source in sources if source)[:_LONGEST_REF]
