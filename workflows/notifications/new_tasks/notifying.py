"""Tells people of tasks that have come to them: a duty of the engine, many at a time, each person once."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, bindparam, delete, func, insert, select, text, union_all

from engine import Prepared
from workflows.core.jobs.scheduled import TimedDuty
from workflows.notifications.new_tasks.models import PUT_OFF, ArrivalEvent
from workflows.notifications.new_tasks.new_position_holders import NEWCOMERS, welcome
from workflows.notifications.new_tasks.recipients import REASONS, Batch, Returns
from workflows.organization.directory.position_holders import Positions

if TYPE_CHECKING:
    from engine import UnitOfWork

BATCH: Final = 200
_E: Final = ArrivalEvent.__table__.c
_FIRST: Final = select(_E.at).where(_E.later_at.is_(None)).order_by(_E.id).limit(1).scalar_subquery()
_MOMENTS: Final = union_all(
    select(_FIRST.label("moment")), select(func.min(_E.later_at)).where(PUT_OFF), *NEWCOMERS
).subquery()
_EARLIEST: Final = Prepared(select(func.min(_MOMENTS.c.moment)))
_NOW: Final = select(ArrivalEvent.__table__).where(_E.later_at.is_(None)).order_by(_E.id)
_LATER: Final = (
    select(ArrivalEvent.__table__).where(PUT_OFF, _E.later_at <= bindparam("now")).order_by(_E.later_at, _E.id)
)
# What happened to one task is told in its order: by one worker at a time. Any constant; ends with the transaction.
_IS_FREE: Final = text("SELECT pg_try_advisory_xact_lock(5170004)")


class Arrivals(TimedDuty):
    """A duty of the engine: tells of all that has come to somebody, and of what waits for who is new in a position."""

    next_due = _EARLIEST

    def __init__(self, *, positions: Positions, returns: Returns | None = None) -> None:
        self._positions = positions
        self._returns = returns

    def run(self, uow: UnitOfWork) -> int:
        """Tell of a batch of what has happened; returns of how much."""
        connection = uow.session.connection()
        if connection.dialect.name == "postgresql" and not connection.execute(_IS_FREE).scalar_one():
            return 0
        events = _due(uow)
        if not events:
            return welcome(uow)
        batch = Batch(uow, self._positions, events)
        batch.tell(self._returns)
        connection.execute(delete(ArrivalEvent).where(_E.id.in_([event.id for event in events])))
        if batch.put_off:
            connection.execute(insert(ArrivalEvent), batch.put_off)
        return len(events)


def _due(uow: UnitOfWork) -> Sequence[Row[Any]]:
    """Return what is to be told now, the earliest first; a reason stands with all that was opened for it."""
    connection = uow.session.connection()
    events = list(connection.execute(_NOW.limit(BATCH)))
    if len(events) == BATCH and (runs := {one.instance_id for one in events if one.kind in REASONS}):
        events += connection.execute(_NOW.where(_E.id > events[-1].id, _E.instance_id.in_(runs)))
    return [*events, *connection.execute(_LATER.limit(BATCH), {"now": uow.now})]
