"""Finds the later work that depends on a staff import, and therefore prevents undoing it.

`rows` maps each register row that the import touched to its `WrittenRow`, whose `before` is empty for an added row.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.engine import EngineTables, TaskFilter, TaskState
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.undo import (
    Dependency,
    StaffRecord,
    Use,
    WrittenRow,
)
from saanphaen.workflows.organization.delegation.moved_tasks import tasks_assigned_to
from saanphaen.workflows.organization.models import Absence, ActingOrder, Person, Position, PositionAppointment, Unit
from saanphaen.workflows.organization.positions.recorded_work import recorded_work
from saanphaen.workflows.organization.staffing.accounts import account_users
from saanphaen.workflows.organization.staffing.judgement import RegisterRow, Term
from saanphaen.workflows.organization.staffing.undo_record import row_digest

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

OFFICES_IN_PLANS: Final = Hook[Callable[[Session, str], Iterable[str]]]("offices in plans")
"""Takes a province, and returns the codes of the units that its plans and the plans of clusters name."""


def staff_dependencies(
    uow: UnitOfWork, stored_import: StoredImport, record: StaffRecord, rows: Mapping[RegisterRow, WrittenRow]
) -> list[Dependency]:
    """Return the dependencies under the names of the people and offices concerned."""
    session = uow.session
    since = stored_import.applied_at or uow.now
    added = [row for row, written in rows.items() if not written.before]
    terms = [row for row in added if isinstance(row, PositionAppointment)]
    uses = [
        *((Use.SIGNED_IN, person) for person in sorted(account_users(session, record.without_account))),
        *((Use.ACTED, person) for person in _actors(session, terms, since)),
        *((Use.HAS_TASKS, person) for person in _assignees(uow, terms)),
        *((Use.EDITED, key) for key in _edited_since_import(session, rows)),
        *((Use.APPOINTED, person) for person in _people_with_later_terms(session, rows, since)),
        *used_offices(uow, stored_import.scope, {row.code for row in added if isinstance(row, Unit)}),
    ]
    people = session.execute(select(Person.id, Person.name).where(Person.id.in_({key for _use, key in uses})))
    names = {row.id: row.name for row in people} | {row.code: row.name_th for row in rows if isinstance(row, Unit)}
    return [Dependency(use, names[key]) for use, key in uses]


def _edited_since_import(session: Session, rows: Mapping[RegisterRow, WrittenRow]) -> Iterator[str]:
    """Yield the keys of the people and offices whose imported rows have been changed since."""
    for row, written in rows.items():
        is_cancelled = isinstance(row, Term) and not written.before and row.valid_to == row.valid_from
        if row_digest(row, written.before) != written.digest and not is_cancelled:
            yield row.person_id if isinstance(row, Term) else written.key
    # A term cannot resume beyond a departure that was recorded later.
    returning = {written.key for written in rows.values() if "left_at" in written.before}
    ends = [
        (row.person_id, written.before["valid_to"])
        for row, written in rows.items()
        if isinstance(row, Term) and "valid_to" in written.before
    ]
    people = select(Person.id, Person.left_at).where(Person.id.in_({person for person, _end in ends} - returning))
    departures = {person: at for person, at in session.execute(people) if at is not None}
    yield from (person for person, end in ends if person in departures and (end is None or end > departures[person]))


def _actors(session: Session, terms: Sequence[PositionAppointment], since: dt.datetime) -> Iterator[str]:
    """Yield the people who have acted in an imported position."""
    work = recorded_work(session, {(term.person_id, term.position) for term in terms}, since)
    for term in terms:
        period = work.get((term.person_id, term.position))
        if period and period.last >= term.valid_from and (term.valid_to is None or term.valid_to > since):
            yield term.person_id


def _assignees(uow: UnitOfWork, terms: Sequence[PositionAppointment]) -> Iterator[str]:
    """Yield the people who hold open tasks in an imported position."""
    task = EngineTables.tasks.c
    current = [
        term for term in terms if term.valid_from <= uow.now and (term.valid_to is None or term.valid_to > uow.now)
    ]
    conditions = task.state == TaskState.ASSIGNED, task.assignee.in_({term.person_id for term in current})
    assignee_ids = set(uow.session.scalars(select(task.assignee).where(*conditions).distinct()))
    yield from (
        term.person_id
        for term in current
        if term.person_id in assignee_ids and any(tasks_assigned_to(uow, term.person_id, position=term.position))
    )


def _people_with_later_terms(
    session: Session, rows: Mapping[RegisterRow, WrittenRow], since: dt.datetime
) -> Iterator[str]:
    """Yield the people whose later term, acting order or absence needs an imported row or replaces an ended one."""
    added = [row for row, written in rows.items() if not written.before]
    people = {row.id for row in added if isinstance(row, Person)}
    holders = {row.person_id for row in added if isinstance(row, PositionAppointment)}
    positions = select(Position.code).where(Position.unit.in_([row.code for row in added if isinstance(row, Unit)]))
    order_positions = {row.position for row in rows if isinstance(row, ActingOrder)}
    absent = {row.person_id for row in rows if isinstance(row, Absence)}
    conditions: Mapping[type[Term], ColumnElement[bool]] = {
        PositionAppointment: PositionAppointment.person_id.in_(people) | PositionAppointment.position.in_(positions),
        ActingOrder: ActingOrder.person_id.in_(holders)
        | ActingOrder.position.in_(positions)
        | ActingOrder.position.in_(order_positions),
        Absence: Absence.person_id.in_(people | absent) | Absence.substitute_id.in_(holders),
    }
    for table, condition in conditions.items():
        in_effect = table.valid_to.is_(None) | (table.valid_to > table.valid_from)
        imported_ids = {row.id for row in rows if isinstance(row, table)}
        later = select(table.id, table.person_id).where(condition, in_effect, table.recorded_at >= since)
        yield from (person for key, person in session.execute(later.order_by(table.id)) if key not in imported_ids)


def used_offices(uow: UnitOfWork, province: str, offices: set[str]) -> Iterator[tuple[Use, str]]:
    """Yield the new offices that have open tasks, or that a plan of the province or a cluster names."""
    if not offices:
        return
    positions = {
        position.code: position.unit
        for position in uow.session.scalars(select(Position).where(Position.unit.in_(offices)))
    }
    for task in uow.tasks.find(TaskFilter(candidate_groups=list(positions))):
        yield from ((Use.HAS_TASKS, positions[position]) for position in task.candidate_groups if position in positions)
    yield from ((Use.LINKED, code) for code in OFFICES_IN_PLANS.get()(uow.session, province) if code in offices)
