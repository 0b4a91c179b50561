"""The scheduled job that notifies people of their new tasks. It works in batches and notifies each person once.

A person who takes up a position, or starts acting in it, is notified of the tasks that are waiting there. By then at
the latest, the holder of the position is also notified of the orders that let others act in it.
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
"""The queries for the next time that an appointment or acting order begins."""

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
# The events of a task must be handled in order, so only one worker runs at a time. The lock ID is arbitrary, and the
# lock is released when the transaction ends.
_IS_FREE: Final = text("SELECT pg_try_advisory_xact_lock(5170004)")


class Arrivals(TimedDuty):
    """A scheduled job that notifies people of new tasks, and new position holders of waiting tasks."""

    next_due = _EARLIEST

    def __init__(self, *, positions: Positions, returns: Returns | None = None) -> None:
        self._positions = positions
        self._returns = returns

    def run(self, uow: UnitOfWork) -> int:
        """Process one batch of events, or else of new position holders, and return its size."""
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
    """Return the due events, the earliest first. An event with a reason stays with the tasks that it opened."""
    connection = uow.session.connection()
    events = list(connection.execute(_NOW.limit(BATCH)))
    if len(events) == BATCH and (instance_ids := {event.instance_id for event in events if event.kind in REASONS}):
        events += connection.execute(_NOW.where(_E.id > events[-1].id, _E.instance_id.in_(instance_ids)))
    return [*events, *connection.execute(_LATER.limit(BATCH), {"now": uow.now})]


def welcome(uow: UnitOfWork) -> int:
    """Notify a batch of new holders and substitutes of tasks that they do not know yet, and return its size."""
    begun: list[Holding | ActingOrder] = []
    for table in _TABLES:
        due = select(table).where(NEW, table.valid_from <= uow.now).order_by(table.valid_from, table.id)
        begun += uow.session.scalars(due.limit(NEWCOMER_BATCH).with_for_update(skip_locked=True))
    active_terms = [row for row in begun if row.valid_to is None or row.valid_to > uow.now]
    waiting = {position: _waiting(uow, position) for position in sorted({row.position for row in active_terms})}
    notices = [
        notice(task, row.person_id, row.position, key=key_of(task.id), how=Arrival.WAITING, now=uow.now)
        for row in active_terms
        for task in waiting[row.position]
        if not is_barred(uow, task, row.person_id)
    ]
    for row in begun:
        row.welcomed_at = uow.now
    uow.session.flush()
    notify(uow.session, notices, now=uow.now)
    tell_of_unsignable(uow, {task.id: task for tasks in waiting.values() for task in tasks}.values())
    for order in _orders(uow, active_terms):
        tell_of_order(uow.session, order, now=uow.now)
    return len(begun)


def _orders(uow: UnitOfWork, active_terms: Sequence[Holding | ActingOrder]) -> Sequence[ActingOrder]:
    """Return the orders that begin now, and the ongoing orders of positions that have a new holder."""
    new_order_ids = [row.id for row in active_terms if isinstance(row, ActingOrder)]
    positions = {row.position for row in active_terms if isinstance(row, Holding)}
    is_ongoing = and_(ActingOrder.position.in_(positions), covers(ActingOrder, uow.now))
    query = select(ActingOrder).where(or_(ActingOrder.id.in_(new_order_ids), is_ongoing)).order_by(ActingOrder.id)
    return uow.session.scalars(query).all()


def _waiting(uow: UnitOfWork, position: str) -> Sequence[Task]:
    from engine import TaskFilter

    return uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=MOST_TASKS)
