"""Tells whoever comes into a position, or acts in it from today on, of the tasks that wait there.

Whoever holds the position hears at the latest now of the orders that let others act in it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import and_, func, or_, select

from workflows.notifications.acting_orders import tell_of_order
from workflows.notifications.kinds import Arrival
from workflows.notifications.messages import notify
from workflows.notifications.new_tasks.facts import key_of, notice
from workflows.notifications.new_tasks.unsignable import is_barred, tell_of_unsignable
from workflows.organization.models import NEW, ActingOrder, Holding, covers

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

BATCH: Final = 50
MOST_TASKS: Final = 1_000
_TABLES: Final = (Holding, ActingOrder)
NEWCOMERS: Final = tuple(select(func.min(table.valid_from)).where(NEW) for table in _TABLES)
"""The questions when somebody comes into a position next."""


def welcome(uow: UnitOfWork) -> int:
    """Tell a batch of those who have come; returns how many. Nobody is told of a task that they know already."""
    begun: list[Holding | ActingOrder] = []
    for table in _TABLES:
        due = select(table).where(NEW, table.valid_from <= uow.now).order_by(table.valid_from, table.id)
        begun += uow.session.scalars(due.limit(BATCH).with_for_update(skip_locked=True))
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
