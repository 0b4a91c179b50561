"""Finds the work that nobody present does, because a substitute is away too or everybody who may do it is."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.organization.delegation.absences import absent_people
from saanphaen.workflows.organization.delegation.moved_tasks import is_personal_task, open_tasks
from saanphaen.workflows.organization.models import Absence, ActingOrder, overlaps
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.capacities import capacities_of_any, holders_of_any

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork


def work_covered_by(
    session: Session, person: str, start: dt.datetime, end: dt.datetime | None
) -> list[Absence | ActingOrder]:
    """Return the absences that a person covers during a period, and the orders by which they replace a holder."""
    absences = select(Absence).where(Absence.substitute_id == person, overlaps(Absence, start, end))
    orders = select(ActingOrder).filter_by(person_id=person, kind=ActingKind.IN_PLACE)
    return [
        *session.scalars(absences.order_by(Absence.valid_from)),
        *session.scalars(orders.where(overlaps(ActingOrder, start, end)).order_by(ActingOrder.valid_from)),
    ]


def absences_of_substitute(session: Session, absence: Absence, at: dt.datetime) -> list[Absence]:
    """Return the substitute's own absences during what is left of an absence, the earliest first."""
    start = max(absence.valid_from, at)
    if absence.valid_to is not None and absence.valid_to <= start:
        return []
    query = select(Absence).where(
        Absence.person_id == absence.substitute_id, overlaps(Absence, start, absence.valid_to)
    )
    return list(session.scalars(query.order_by(Absence.valid_from)))


def shared_period(
    term: Absence | ActingOrder, start: dt.datetime, end: dt.datetime | None
) -> tuple[dt.datetime, dt.datetime | None]:
    """Return the part of a term that lies within a period."""
    return max(term.valid_from, start), min(filter(None, (term.valid_to, end)), default=None)


def find_tasks_of_absent_people(read: UnitOfWork) -> list[Task]:
    """Return the open tasks whose assignee, or else all of whose candidates, are away. Personal requests can wait."""
    absent = absent_people(read.session, read.now)
    tasks = {task.id: task for task in _tasks_offered_to(read, absent) if not is_personal_task(read.session, task)}
    groups = {group for task in tasks.values() if not task.assignee for group in task.candidate_groups}
    people_by_position: dict[str, set[str]] = {}
    for holder in holders_of_any(read.session, groups, read.now) if groups else ():
        people_by_position.setdefault(holder.position, set()).add(holder.person)

    def waits_for_absent_people(task: Task) -> bool:
        candidates = set(task.candidate_users).union(
            *(people_by_position.get(group, ()) for group in task.candidate_groups)
        )
        return bool(task.assignee) or candidates <= absent

    return sorted(filter(waits_for_absent_people, tasks.values()), key=lambda task: int(task.id))


def _tasks_offered_to(read: UnitOfWork, absent: set[str]) -> Iterator[Task]:
    """Yield the tasks that absent people have, or that are offered to them by name or to a deserted position."""
    if not absent:
        return
    positions = {capacity.position for capacity in capacities_of_any(read.session, absent, read.now)}
    holders = holders_of_any(read.session, positions, read.now)
    if deserted := positions - {holder.position for holder in holders if holder.person not in absent}:
        yield from open_tasks(read, engine.TaskFilter(candidate_groups=deserted, unassigned=True))
    for person in sorted(absent):
        yield from open_tasks(read, engine.TaskFilter(assignee=person))
        yield from open_tasks(read, engine.TaskFilter(candidate_user=person, unassigned=True))
