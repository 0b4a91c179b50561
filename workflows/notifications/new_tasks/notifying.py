"""The scheduled job that notifies people of their new tasks. It works in batches and notifies each person once.

A person who takes up a position, or starts acting in it, is notified of the tasks that are waiting there. By then at
the latest, the holder of the position is also notified of the orders that let others act in it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, and_, bindparam, delete, func, insert, or_, select, text, union_all

from saanphaen.engine import Prepared
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.notifications.acting_orders import notify_of_order
from saanphaen.workflows.notifications.kinds import NewTaskCause
from saanphaen.workflows.notifications.messages import notify
from saanphaen.workflows.notifications.new_tasks.facts import build_new_task_notice, new_task_key
from saanphaen.workflows.notifications.new_tasks.models import IS_DEFERRED, QueuedTaskEvent
from saanphaen.workflows.notifications.new_tasks.recipients import (
    CAUSE_BY_EVENT_KIND,
    ReturnReasonFinder,
    TaskEventBatch,
)
from saanphaen.workflows.notifications.new_tasks.unsignable import is_barred_from_signing, notify_unsignable_tasks
from saanphaen.workflows.organization.directory.position_holders import PositionLookup
from saanphaen.workflows.organization.models import WELCOME_PENDING, ActingOrder, PositionAppointment, covers

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

NEWCOMER_BATCH: Final = 50
MAX_TASKS: Final = 1_000
_TABLES: Final = (PositionAppointment, ActingOrder)
NEXT_TERM_START_QUERIES: Final = tuple(select(func.min(table.valid_from)).where(WELCOME_PENDING) for table in _TABLES)
"""The queries for the next time that an appointment or acting order begins."""

EVENT_BATCH_SIZE: Final = 200
_EVENT: Final = QueuedTaskEvent.__table__.c
_FIRST: Final = select(_EVENT.at).where(_EVENT.later_at.is_(None)).order_by(_EVENT.id).limit(1).scalar_subquery()
_MOMENTS: Final = union_all(
    select(_FIRST.label("moment")), select(func.min(_EVENT.later_at)).where(IS_DEFERRED), *NEXT_TERM_START_QUERIES
).subquery()
_EARLIEST: Final = Prepared(select(func.min(_MOMENTS.c.moment)))
_IMMEDIATE_EVENTS: Final = select(QueuedTaskEvent.__table__).where(_EVENT.later_at.is_(None)).order_by(_EVENT.id)
_DEFERRED_EVENTS: Final = (
    select(QueuedTaskEvent.__table__)
    .where(IS_DEFERRED, _EVENT.later_at <= bindparam("now"))
    .order_by(_EVENT.later_at, _EVENT.id)
)
# The events of a task must be handled in order, so only one worker runs at a time. The lock ID is arbitrary, and the
# lock is released when the transaction ends.
_TRY_LOCK: Final = text("SELECT pg_try_advisory_xact_lock(5170004)")


class NewTaskNotifier(ScheduledJob):
    """A scheduled job that notifies people of new tasks, and new position holders of waiting tasks."""

    next_due = _EARLIEST

    def __init__(self, *, positions: PositionLookup, find_return_reason: ReturnReasonFinder | None = None) -> None:
        self._positions = positions
        self._find_return_reason = find_return_reason

    def run(self, uow: UnitOfWork) -> int:
        """Process one batch of events, or else of new position holders, and return its size."""
        connection = uow.session.connection()
        if connection.dialect.name == "postgresql" and not connection.execute(_TRY_LOCK).scalar_one():
            return 0
        events = _load_due_events(uow)
        if not events:
            return notify_new_holders(uow)
        batch = TaskEventBatch(uow, self._positions, events)
        batch.send_notifications(self._find_return_reason)
        connection.execute(delete(QueuedTaskEvent).where(_EVENT.id.in_([event.id for event in events])))
        if batch.deferred_events:
            connection.execute(insert(QueuedTaskEvent), batch.deferred_events)
        return len(events)


def _load_due_events(uow: UnitOfWork) -> Sequence[Row[Any]]:
    """Return the due events, the earliest first. An event with a reason stays with the tasks that it opened."""
    connection = uow.session.connection()
    events = list(connection.execute(_IMMEDIATE_EVENTS.limit(EVENT_BATCH_SIZE)))
    if len(events) == EVENT_BATCH_SIZE and (
        instance_ids := {event.instance_id for event in events if event.kind in CAUSE_BY_EVENT_KIND}
    ):
        events += connection.execute(
            _IMMEDIATE_EVENTS.where(_EVENT.id > events[-1].id, _EVENT.instance_id.in_(instance_ids))
        )
    return [*events, *connection.execute(_DEFERRED_EVENTS.limit(EVENT_BATCH_SIZE), {"now": uow.now})]


def notify_new_holders(uow: UnitOfWork) -> int:
    """Notify a batch of new holders and substitutes of tasks that they do not know yet, and return its size."""
    begun: list[PositionAppointment | ActingOrder] = []
    for table in _TABLES:
        due = select(table).where(WELCOME_PENDING, table.valid_from <= uow.now).order_by(table.valid_from, table.id)
        begun += uow.session.scalars(due.limit(NEWCOMER_BATCH).with_for_update(skip_locked=True))
    active_terms = [row for row in begun if row.valid_to is None or row.valid_to > uow.now]
    waiting = {position: _unclaimed_tasks(uow, position) for position in sorted({row.position for row in active_terms})}
    notices = [
        build_new_task_notice(
            task, row.person_id, row.position, key=new_task_key(task.id), how=NewTaskCause.WAITING, now=uow.now
        )
        for row in active_terms
        for task in waiting[row.position]
        if not is_barred_from_signing(uow, task, row.person_id)
    ]
    for row in begun:
        row.welcomed_at = uow.now
    uow.session.flush()
    notify(uow.session, notices, now=uow.now)
    notify_unsignable_tasks(uow, {task.id: task for tasks in waiting.values() for task in tasks}.values())
    for order in _orders_to_announce(uow, active_terms):
        notify_of_order(uow.session, order, now=uow.now)
    return len(begun)


def _orders_to_announce(
    uow: UnitOfWork, active_terms: Sequence[PositionAppointment | ActingOrder]
) -> Sequence[ActingOrder]:
    """Return the orders that begin now, and the ongoing orders of positions that have a new holder."""
    new_order_ids = [row.id for row in active_terms if isinstance(row, ActingOrder)]
    positions = {row.position for row in active_terms if isinstance(row, PositionAppointment)}
    is_ongoing = and_(ActingOrder.position.in_(positions), covers(ActingOrder, uow.now))
    query = select(ActingOrder).where(or_(ActingOrder.id.in_(new_order_ids), is_ongoing)).order_by(ActingOrder.id)
    return uow.session.scalars(query).all()


def _unclaimed_tasks(uow: UnitOfWork, position: str) -> Sequence[Task]:
    from saanphaen.engine import TaskFilter

    return uow.tasks.find(TaskFilter(candidate_groups=[position], unassigned=True), limit=MAX_TASKS)
