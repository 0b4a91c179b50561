"""Queues the tasks that an absence or the end of a term may move, so that each transaction handles only a few.

An entry only says that a task must be looked at. Where the task belongs is decided in its turn, from the register and
the task as they are then. A correction or a colleague's action in between therefore needs no change to the queue.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, delete, insert, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Absence, PendingMove

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MOVES_PER_TRANSACTION: Final = 40


def queue_moves(uow: UnitOfWork, task_ids: Iterable[str], **causes: int) -> None:
    """Queue tasks in this order. `causes` has the values of `absence_id`, `appointment_id` or `order_id`."""
    if rows := [{"task_id": int(task_id), "queued_at": uow.now, **causes} for task_id in dict.fromkeys(task_ids)]:
        uow.session.execute(insert(PendingMove), rows)


def take_moves(uow: UnitOfWork, condition: ColumnElement[bool], limit: int) -> list[PendingMove]:
    """Remove the first matching entries from the queue, and return them. The caller has locked their cause."""
    due = select(PendingMove).where(condition, PendingMove.queued_at <= uow.now)
    entries = list(uow.session.scalars(due.order_by(PendingMove.id).limit(limit)))
    if entries:
        drop_moves(uow.session, PendingMove.id.in_([entry.id for entry in entries]))
    return entries


def drop_moves(session: Session, condition: ColumnElement[bool]) -> None:
    """Remove the matching entries from the queue."""
    session.execute(delete(PendingMove).where(condition))


def has_moves(session: Session, condition: ColumnElement[bool]) -> bool:
    """Return whether the queue has a matching entry."""
    return bool(session.scalar(select(select(PendingMove.id).where(condition).exists())))


def are_tasks_moving(session: Session, person_id: str) -> bool:
    """Return whether one of a person's absences has yet to hand over or return some tasks."""
    return has_moves(session, PendingMove.absence_id.in_(select(Absence.id).filter_by(person_id=person_id)))
