"""The scheduled job that notifies people of their new tasks. It works in batches and notifies each person once.

Whoever enters a position, or acts in it from today on, is notified of the tasks that wait there. By then at the latest,
the holder of the position is also notified of the orders that let others act in it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, and_, bindparam, delete, func, insert, or_, select, text, union_all

from engine import Prepared
from workflows.core.jobs.scheduled import TimedDuty
from workflows.notifications.acting_orders import tell_of_order
from workflows.notifications.kinds import Arrival
from workflows.notifications.messages import notify
from workflows.notifications.new_tasks.facts import key_of, notice
from workflows.notifications.new_tasks.models import PUT_OFF, ArrivalEvent
from workflows.notifications.new_tasks.recipients import REASONS, Batch, Returns
from workflows.notifications.new_tasks.unsignable import is_barred, tell_of_unsignable
from workflows.organization.directory.position_holders import Positions
from workflows.organization.models import NEW, ActingOrder, Holding, covers

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

NEWCOMER_BATCH: Final = 50
MOST_TASKS: Final = 1_000
_TABLES: Final = (Holding, ActingOrder)
NEWCOMERS: Final = tuple(select(func.min(table.valid_from)).where(NEW) for table in _TABLES)
"""The questions when somebody comes into a position next."""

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


def welcome(uow: UnitOfWork) -> int:
    """Tell a batch of those who have come; returns how many. Nobody is told of a task that they know already."""
    begun: list[Holding | ActingOrder] = []
    for table in _TABLES:
        due = select(table).where(NEW, table.valid_from <= uow.now).order_by(table.valid_from, table.id)
        begun += uow.session.scalars(due.limit(NEWCOMER_BATCH).with_for_update(skip_locked=True))
    here = [row for row in begun if row.valid_to is None or row.valid_to > uow.now]
    waiting = {position: _waiting(uow, position) for position in sorted({row.position for row in here})}
    notices = [
        notice(task, row.person_id, row.position, key=key_of(task.id), how=Arrival.WAITING, now=uow.now)
        for row in here
        for task in waiting[row.position]
        if not is_barred(uow, task, row.person_id)
    ]
    for row in begun:
        row.welcomed_at = uow.now
    uow.session.flush()
    notify(uow.session, notices, now=uow.now)
    tell_of_unsignable(uow, {task.id: task for tasks in waiting.values() for task in tasks}.values())
    for order in _orders(uow, here):
        tell_of_order(uow.session, order, now=uow.now)
    return len(begun)


def _orders(uow: UnitOfWork, here: Sequence[Holding | ActingOrder]) -> Sequence[ActingOrder]:
    """Return the orders that begin, and those that go on where somebody new holds the position."""
    begin = [row.id for row in here if isinstance(row, ActingOrder)]
    held = {row.position for row in here if isinstance(row, Holding)}
    goes_on = and_(ActingOrder.position.in_(held), covers(ActingOrder, uow.now))
    found = select(ActingOrder).where(or_(ActingOrder.id.in_(begin), goes_on)).order_by(ActingOrder.id)
    return uow.session.scalars(found).all()


def _waiting(uow: UnitOfWork, position: str) -> Sequence[Task]:
    from engine import TaskFilter

    return uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=MOST_TASKS)
