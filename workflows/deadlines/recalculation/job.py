"""The scheduled job that moves open due dates after a calendar change.

It is registered with the engine as `DueDateRecalculationJob(areas_of=…, positions=OrganizationPositions())`. Each batch
locks the row of its recalculation, and saves the moved due dates, their history and its progress in one transaction.
Each deadline therefore moves once, even if a worker is killed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import AreasOf, read_calendar
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.deadlines.due_dates import PositionLookup
from saanphaen.workflows.deadlines.due_dates.counting_rules import store_calculations
from saanphaen.workflows.deadlines.due_dates.escalation_job import resume_escalations
from saanphaen.workflows.deadlines.recalculation.affected_due_dates import (
    DueDateCalculator,
    MovedDeadline,
    NewHolidays,
    find_new_holidays,
    read_affected_deadlines,
)
from saanphaen.workflows.deadlines.recalculation.models import UNFINISHED, DeadlineRecalculation, RecalculatedDeadline
from saanphaen.workflows.deadlines.recalculation.notifications import notify_recalculated_owners
from saanphaen.workflows.deadlines.recalculation.statutory_waits import extend_statutory_waits

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

BATCH_SIZE: Final = 250
"""The number of deadlines checked in one transaction. On SQLite, it blocks all other writers."""

FINAL_PASS_DELAY: Final = dt.timedelta(minutes=1)
"""The time after which all transactions that used the previous calendar have ended."""

_MAX_REFERENCE_LENGTH: Final = 500
_RECALCULATION: Final = DeadlineRecalculation.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_RECALCULATION.next_at)).where(UNFINISHED))
_DUE: Final = (
    select(DeadlineRecalculation)
    .where(UNFINISHED, _RECALCULATION.next_at <= bindparam("now"))
    .order_by(_RECALCULATION.next_at, _RECALCULATION.id)
    .limit(1)
    .with_for_update(skip_locked=True)  # On SQLite, the transaction locks the whole database.
)


def _prepare_move_upsert(insert: type[postgresql.Insert | sqlite.Insert]) -> Prepared:
    """Prepare the statement that records a move.

    It is an upsert because one recalculation may move a deadline again if announcements follow each other.
    """
    statement = insert(RecalculatedDeadline)
    # The stored names of the recalculation's ID and the deadline's ID.
    key = ["recount_id", "clock_id"]
    return Prepared(statement.on_conflict_do_update(index_elements=key, set_={"due": statement.excluded.due}))


_RECORD_MOVE: Final = {
    "sqlite": _prepare_move_upsert(sqlite.Insert),
    "postgresql": _prepare_move_upsert(postgresql.Insert),
}


class DueDateRecalculationJob(ScheduledJob):
    """The scheduled job that carries out the pending recalculations of due dates.

    A recalculation records its progress in `upto`, the ID of the last deadline checked, and `seen`, their number.
    """

    next_due = _EARLIEST

    def __init__(self, *, areas_of: AreasOf, positions: PositionLookup) -> None:
        self._areas_of = areas_of
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Check one batch of deadlines and return their number, or 1 for an empty last batch."""
        session = uow.session
        recalculation = session.scalars(_DUE, {"now": uow.now}).first()
        if recalculation is None:
            return 0
        is_final_pass = recalculation.ended_at is not None
        since = recalculation.at - FINAL_PASS_DELAY if is_final_pass else None
        new_holidays = NewHolidays((), recalculation.at) if is_final_pass else _new_holidays_of(session, recalculation)
        deadlines = read_affected_deadlines(
            session, new_holidays, after=recalculation.upto, limit=BATCH_SIZE, since=since
        )
        calculator = DueDateCalculator(
            session, self._areas_of, lambda areas: read_calendar(session, areas), new_holidays
        )
        moved = self._move(uow, recalculation, list(calculator.moved(deadlines)))
        resume_escalations(session, [deadline.id for deadline in deadlines if deadline.id not in moved], uow.now)
        recalculation.moved += len(moved)
        if deadlines:
            recalculation.upto = deadlines[-1].id
        if not is_final_pass:
            recalculation.seen += len(deadlines)
        if len(deadlines) < BATCH_SIZE:
            if moved or not is_final_pass:
                notify_recalculated_owners(session, recalculation, self._positions, now=uow.now)
            extend_statutory_waits(uow, _new_holidays_of(session, recalculation).days)
            _finish_pass(recalculation, uow.now)
        session.flush()
        return max(len(deadlines), 1)

    def _move(
        self, uow: UnitOfWork, recalculation: DeadlineRecalculation, deadlines: Sequence[MovedDeadline]
    ) -> frozenset[int]:
        """Move due dates and return the IDs of the moved deadlines. Tasks that have just ended are skipped."""
        if not deadlines:
            return frozenset()
        reason, order_ref = _reason_and_sources(uow.session, recalculation)
        moments = {deadline.task_id: deadline.due for deadline in deadlines}
        tasks = uow.tasks.set_due_of_many(moments, reason=reason, order_ref=order_ref)
        moved = [deadline for deadline in deadlines if deadline.task_id in tasks]
        connection = uow.session.connection()
        store_calculations(
            uow.session, ((deadline.task_id, deadline.period, deadline.period_from) for deadline in moved)
        )
        moves = (
            {"clock_id": deadline.deadline_id, "old_due": deadline.old_due, "due": deadline.due} for deadline in moved
        )
        _RECORD_MOVE[connection.dialect.name].put(
            connection, *({"recount_id": recalculation.id, **move} for move in moves)
        )
        return frozenset(deadline.deadline_id for deadline in moved)


def _finish_pass(recalculation: DeadlineRecalculation, now: dt.datetime) -> None:
    """End a pass. After the first, schedule a final one for deadlines written during the calendar change."""
    if recalculation.ended_at is None:
        recalculation.ended_at = now
        recalculation.upto = 0
        recalculation.next_at = now + FINAL_PASS_DELAY
    else:
        recalculation.next_at = None


def _new_holidays_of(session: Session, recalculation: DeadlineRecalculation) -> NewHolidays:
    revision = recalculation.revision_id
    added = select(Holiday.date, Holiday.area).where(Holiday.added_in == revision, Holiday.until.is_(None))
    return find_new_holidays(
        session, [(row.date, row.area) for row in session.execute(added)], recalculation.at, revision=revision
    )


def _reason_and_sources(session: Session, recalculation: DeadlineRecalculation) -> tuple[str, str]:
    """Return the reason for a calendar change and its sources, for the history of the moved deadlines."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recalculation.revision_id)) or ""
    sources = session.scalars(
        select(Holiday.source)
        .where(Holiday.added_in == recalculation.revision_id, Holiday.source.is_not(None))
        .distinct()
        .order_by(Holiday.source)
        .limit(5)
    )
    return note, "; ".join(source for source in sources if source)[:_MAX_REFERENCE_LENGTH]
