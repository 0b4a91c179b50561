"""Queries that list and count offices, their staff, and the terms of a person or position.

A term is an appointment to a position, or an acting order that lets somebody else do its work for a period.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, and_, case, func, literal, or_, select, union_all
from sqlalchemy.orm import Session

from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.core.places.geography import NATION, province_of
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.models import (
    ActingOrder,
    ClusterMembership,
    Person,
    Position,
    PositionAppointment,
    Unit,
    covers,
    starts_after,
)
from saanphaen.workflows.organization.people_search import Among, Others, SelectablePerson, find_people
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.installation_scope import staffed_units

_TERM_TABLES: Final = (PositionAppointment, ActingOrder)


@dataclass(frozen=True, slots=True)
class OfficeMember:
    """Somebody who holds a position at an office, today or later."""

    appointment_id: int
    person: str
    name: str
    position: str
    title: str  # the job title, as typed
    start: dt.datetime
    end: dt.datetime | None


@dataclass(frozen=True, slots=True)
class OfficeFilter:
    """Selects a unit's offices by kind and by text in the name. `include_closed` includes closed offices."""

    kind: UnitKind | None = None
    text: str = ""
    include_closed: bool = False


def count_offices(session: Session, parent: str, office_filter: OfficeFilter) -> int:
    """Return how many offices below a unit there are."""
    return (
        session.scalar(
            select(func.count()).select_from(Unit).where(*_office_conditions(session, parent, office_filter))
        )
        or 0
    )


def offices_below(
    session: Session, parent: str, office_filter: OfficeFilter, *, limit: int, skip: int = 0
) -> Sequence[Unit]:
    """Return a page of the offices below a unit, by kind and name."""
    kind_order = case({kind: rank for rank, kind in enumerate(UnitKind)}, value=Unit.kind)
    query = select(Unit).where(*_office_conditions(session, parent, office_filter))
    page = query.order_by(Unit.closed_at.is_not(None), kind_order, Unit.name_order, Unit.code).offset(skip).limit(limit)
    return session.scalars(page).all()


def count_people(session: Session, units: Collection[str], at: dt.datetime) -> Mapping[str, int]:
    """Return how many people hold positions at a moment in each of these units, including its subunits.

    A person with several positions in a unit counts once. Units without any people are omitted.
    """
    people = func.count(PositionAppointment.person_id.distinct())
    # The nation contains all units.
    national_count = select(literal(NATION), people).where(covers(PositionAppointment, at))
    members = select(ClusterMembership.cluster, ClusterMembership.province)
    members = members.where(ClusterMembership.cluster.in_(units), covers(ClusterMembership, at))
    requested_units = select(Unit.code.label("area"), Unit.code.label("unit")).where(Unit.code.in_({*units} - {NATION}))
    roots = union_all(requested_units, members).subquery()
    # Pair each requested area with every unit below it, following the parent links recursively.
    inside = select(roots.c.area, roots.c.unit).cte("inside", recursive=True)
    inside = inside.union(select(inside.c.area, Unit.code).join(inside, Unit.parent == inside.c.unit))
    counts_by_area = (
        select(inside.c.area, people)
        .join(Position, Position.unit == inside.c.unit)
        .join(PositionAppointment, PositionAppointment.position == Position.code)
        .where(covers(PositionAppointment, at))
        .group_by(inside.c.area)
    )
    query = union_all(counts_by_area, national_count) if NATION in units else counts_by_area
    return dict(session.execute(query).all())


def count_members(session: Session, positions: Collection[str], at: dt.datetime) -> int:
    """Return how many rows `members_of_positions` returns across all pages."""
    return (
        session.scalar(select(func.count()).select_from(PositionAppointment).where(*_now_or_later(positions, at))) or 0
    )


def members_of_positions(
    session: Session, positions: Sequence[str], at: dt.datetime, *, limit: int, skip: int = 0
) -> list[OfficeMember]:
    """Return a page of the current and future holders of these positions, ordered by position and then by name."""
    if not positions:
        return []
    position_order = case(
        {position: rank for rank, position in enumerate(positions)}, value=PositionAppointment.position
    )
    query = (
        select(PositionAppointment, Person.name)
        .join(Person, Person.id == PositionAppointment.person_id)
        .where(*_now_or_later(positions, at))
        .order_by(position_order, PositionAppointment.valid_from > at, Person.name_order, PositionAppointment.id)
    )
    return [_member(row, name) for row, name in session.execute(query.offset(skip).limit(limit))]


def terms_of_person(
    session: Session, person_id: str, *, limit: int = 100
) -> tuple[list[PositionAppointment], list[ActingOrder]]:
    """Return the positions that a person holds, held or will hold, and the acting orders, the newest first."""
    appointments = (
        select(PositionAppointment)
        .where(PositionAppointment.person_id == person_id)
        .order_by(PositionAppointment.valid_from.desc(), PositionAppointment.id)
    )
    orders = select(ActingOrder).where(ActingOrder.person_id == person_id)
    orders = orders.order_by(ActingOrder.valid_from.desc(), ActingOrder.id)
    return list(session.scalars(appointments.limit(limit))), list(session.scalars(orders.limit(limit)))


def next_appointment_of(session: Session, person_id: str, at: dt.datetime) -> PositionAppointment | None:
    """Return a person's next future appointment, or None."""
    return next_appointments_of(session, [person_id], at).get(person_id)


def next_appointments_of(
    session: Session, people: Collection[str], at: dt.datetime
) -> Mapping[str, PositionAppointment]:
    """Return the next future appointment of each of these people. People without one are omitted."""
    query = select(PositionAppointment).where(PositionAppointment.person_id.in_(people), starts_after(at))
    appointments = session.scalars(query.order_by(PositionAppointment.valid_from.desc(), PositionAppointment.id.desc()))
    # The earliest comes last, so it wins.
    return {appointment.person_id: appointment for appointment in appointments}


def start_dates_of_newcomers(session: Session, people: Collection[str], at: dt.datetime) -> Mapping[str, dt.datetime]:
    """Return the start of the next appointment for each of these people who holds no position yet."""
    upcoming = next_appointments_of(session, people, at)
    current_holders = set(
        session.scalars(
            select(PositionAppointment.person_id).where(
                PositionAppointment.person_id.in_(upcoming), covers(PositionAppointment, at)
            )
        )
    )
    return {person: appointment.valid_from for person, appointment in upcoming.items() if person not in current_holders}


def count_terms(session: Session, position: str) -> int:
    """Return how many rows `terms_in_position` returns across all pages."""
    queries = (select(func.count()).select_from(table).where(table.position == position) for table in _TERM_TABLES)
    return sum(session.scalar(query) or 0 for query in queries)


def terms_in_position(
    session: Session, position: str, at: dt.datetime, *, limit: int, skip: int = 0
) -> list[PositionAppointment | ActingOrder]:
    """Return a page of a position's appointments and acting orders: unexpired ones first, then by date."""
    all_terms = union_all(
        *(
            select(
                literal(table.__tablename__).label("kind"),
                table.id,
                table.valid_from,
                and_(table.valid_to.is_not(None), table.valid_to <= at).label("over"),
            ).where(table.position == position)
            for table in _TERM_TABLES
        )
    ).subquery()
    page = select(all_terms.c.kind, all_terms.c.id).order_by(
        all_terms.c.over, all_terms.c.valid_from.desc(), all_terms.c.id.desc()
    )
    page_keys = session.execute(page.offset(skip).limit(limit)).all()
    rows: dict[tuple[str, int], PositionAppointment | ActingOrder] = {}
    for table in _TERM_TABLES:
        keys = [key for kind, key in page_keys if kind == table.__tablename__]
        terms: list[PositionAppointment | ActingOrder] = []
        terms += session.scalars(select(table).where(table.id.in_(keys)))
        rows |= {(table.__tablename__, row.id): row for row in terms}
    return [rows[kind, key] for kind, key in page_keys]


def current_terms_in(
    session: Session, positions: Collection[str], at: dt.datetime, *, limit_per_position: int
) -> tuple[list[PositionAppointment | ActingOrder], Mapping[str, int]]:
    """Return the first few current terms of each position, and each position's total number of current terms."""
    rows: list[PositionAppointment | ActingOrder] = []
    counts: Counter[str] = Counter()
    for table in _TERM_TABLES:
        is_current = (table.position.in_(positions), covers(table, at))
        row_number = func.row_number().over(partition_by=table.position, order_by=(table.valid_from, table.id))
        numbered = select(table.id, row_number.label("place")).where(*is_current).subquery()
        first_terms = (
            select(table).join(numbered, numbered.c.id == table.id).where(numbered.c.place <= limit_per_position)
        )
        rows += session.scalars(first_terms.order_by(table.valid_from, table.id))
        count_query = select(table.position, func.count()).where(*is_current).group_by(table.position)
        counts.update(dict(session.execute(count_query).all()))
    return rows, counts


def people_named(session: Session, name: str, at: dt.datetime) -> Sequence[SelectablePerson]:
    """Return the people with this name, ignoring titles and spacing. People who have left are included."""
    search_key = name_key(name)
    if not search_key.family:
        return []
    matches = find_people(session, name, Among(others=Others.EVERYBODY, left=True), at)
    return [candidate for candidate in matches.people if name_key(candidate.name) == search_key]


def _office_conditions(session: Session, parent: str, office_filter: OfficeFilter) -> Iterator[ColumnElement[bool]]:
    """Yield the SQL conditions for the offices that are listed below a unit and match a filter."""
    units = None if province_of(parent) else staffed_units(session)
    if units is not None and (parent == NATION or parent in units):
        yield Unit.code.in_(units - {parent})
    else:
        yield Unit.parent == parent
    if not office_filter.include_closed:
        yield Unit.closed_at.is_(None)
    if office_filter.kind is not None:
        yield Unit.kind == office_filter.kind
    for word in tidy(office_filter.text).split():
        yield or_(*(name.icontains(word, autoescape=True) for name in (Unit.name_th, Unit.name_en)))


def _now_or_later(positions: Collection[str], at: dt.datetime) -> tuple[ColumnElement[bool], ...]:
    is_not_cancelled = or_(
        PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > PositionAppointment.valid_from
    )
    return (
        PositionAppointment.position.in_(positions),
        or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > at),
        is_not_cancelled,
    )


def _member(appointment: PositionAppointment, name: str) -> OfficeMember:
    return OfficeMember(
        appointment_id=appointment.id,
        person=appointment.person_id,
        name=name,
        position=appointment.position,
        title=appointment.title,
        start=appointment.valid_from,
        end=appointment.valid_to,
    )
