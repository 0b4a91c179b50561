"""The scheduled job that moves open due dates after a calendar change.

It is registered with the engine as `Recounting(areas_of=…, positions=OrganizationPositions())`. Each batch locks the
row of its recalculation, and saves the moved due dates, their history and its progress in one transaction. Each
deadline therefore moves once, even if a worker is killed.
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
"""The number of deadlines checked in one transaction. On SQLite, it blocks all other writers."""

LAST_LOOK: Final = dt.timedelta(minutes=1)
"""The time after which all transactions that used the previous calendar have ended."""

_LONGEST_REF: Final = 500
_R: Final = Recount.__table__.c
_C: Final = Clock.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_R.next_at)).where(UNFINISHED))
_DUE: Final = (
    select(Recount)
    .where(UNFINISHED, _R.next_at <= bindparam("now"))
    .order_by(_R.next_at, _R.id)
    .limit(1)
    .with_for_update(skip_locked=True)  # On SQLite, the transaction locks the whole database.
)


def _note(insert: type[postgresql.Insert | sqlite.Insert]) -> Prepared:
    """Prepare the statement that records a move.

    It is an upsert because one recalculation may move a deadline again if announcements follow each other.
    """
    statement = insert(RecountedClock)
    key = ["recount_id", "clock_id"]
    return Prepared(statement.on_conflict_do_update(index_elements=key, set_={"due": statement.excluded.due}))


_NOTE: Final = {"sqlite": _note(sqlite.Insert), "postgresql": _note(postgresql.Insert)}


class Recounting(TimedDuty):
    """The scheduled job that carries out the pending recalculations of due dates."""

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: Positions) -> None:
        self._areas_of = areas_of
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Check one batch of deadlines and return their number, or 1 for an empty last batch."""
        session = uow.session
        recalculation = session.scalars(_DUE, {"now": uow.now}).first()
        if recalculation is None:
            return 0
        is_final_pass = recalculation.ended_at is not None
        since = recalculation.at - LAST_LOOK if is_final_pass else None
        closing = Closing((), recalculation.at) if is_final_pass else _closing_of(session, recalculation)
        deadlines = read_clocks(session, closing, after=recalculation.upto, limit=BATCH, since=since)
        calculator = Counter(session, self._areas_of, lambda areas: read_calendar(session, areas), closing)
        moved = self._move(uow, recalculation, list(calculator.moved(deadlines)))
        go_on(session, [deadline.id for deadline in deadlines if deadline.id not in moved], uow.now)
        recalculation.moved += len(moved)
        if deadlines:
            recalculation.upto = deadlines[-1].id
        if not is_final_pass:
            recalculation.seen += len(deadlines)
        if len(deadlines) < BATCH:
            if moved or not is_final_pass:
                tell_owners(session, recalculation, self._positions, now=uow.now)
            _end(recalculation, uow.now)
        session.flush()
        return max(len(deadlines), 1)

    def _move(self, uow: UnitOfWork, recalculation: Recount, deadlines: Sequence[MovedClock]) -> frozenset[int]:
        """Move due dates and return the IDs of the moved deadlines. Tasks that have just ended are skipped."""
        if not deadlines:
            return frozenset()
        reason, order_ref = _why(uow.session, recalculation)
        moments = {deadline.task_id: deadline.due for deadline in deadlines}
        tasks = uow.tasks.set_due_of_many(moments, reason=reason, order_ref=order_ref)
        moved = [deadline for deadline in deadlines if deadline.task_id in tasks]
        connection = uow.session.connection()
        keep_counts(uow.session, ((deadline.task_id, deadline.period, deadline.period_from) for deadline in moved))
        moves = (
            {"clock_id": deadline.clock_id, "old_due": deadline.old_due, "due": deadline.due} for deadline in moved
        )
        _NOTE[connection.dialect.name].put(connection, *({"recount_id": recalculation.id, **move} for move in moves))
        return frozenset(deadline.clock_id for deadline in moved)


def _end(recalculation: Recount, now: dt.datetime) -> None:
    """End a pass. After the first, schedule a final one for deadlines written during the calendar change."""
    if recalculation.ended_at is None:
        recalculation.ended_at = now
        recalculation.upto = 0
        recalculation.next_at = now + LAST_LOOK
    else:
        recalculation.next_at = None


def _closing_of(session: Session, recalculation: Recount) -> Closing:
    revision = recalculation.revision_id
    added = select(Holiday.date, Holiday.area).where(Holiday.added_in == revision, Holiday.until.is_(None))
    return closing_of(
        session, [(row.date, row.area) for row in session.execute(added)], recalculation.at, revision=revision
    )


def _why(session: Session, recalculation: Recount) -> tuple[str, str]:
    """Return the reason for a calendar change and its sources, for the history of the moved deadlines."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recalculation.revision_id)) or ""
    sources = session.scalars(
        select(Holiday.source)
        .where(Holiday.added_in == recalculation.revision_id, Holiday.source.is_not(None))
        .distinct()
        .order_by(Holiday.source)
        .limit(5)
    )
    return note, "; ".join(source for source in sources if source)[:_LONGEST_REF]
