"""Finds positions that the planning process needs but nobody holds, today or on a future day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, case, func, or_, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, clusters, provinces, regions
from saanphaen.workflows.organization.models import ActingOrder, Person, Position, PositionAppointment, Unit, covers
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.roles import IN_PROVINCES
from saanphaen.workflows.organization.structure.installation_scope import served_units
from saanphaen.workflows.organization.units import cluster_members_at

OPTIONAL_ROLES: Final = frozenset({"deputy_governor", "auditor", "budget_bureau"})
"""Roles that no plan needs in order to proceed."""


@dataclass(frozen=True, slots=True)
class Vacancy:
    """A vacant position, with the name of its previous holder and the time at which they left it."""

    position: str
    unit: str
    last: str = ""
    since: dt.datetime | None = None


def units_in_area(session: Session, area: str, at: dt.datetime) -> tuple[str, ...] | None:
    """Return an area and the units that it consists of, or None for the whole nation."""
    if area == NATION:
        return None
    if area in clusters():
        return (area, *cluster_members_at(session, area, at))
    if area in regions():
        return (area, *session.scalars(select(Unit.code).where(Unit.parent == area)))
    return (area,)


def vacancies(
    session: Session,
    places: Collection[str] | None,
    at: dt.datetime,
    *,
    in_future: bool = False,
    limit: int,
    skip: int = 0,
) -> list[Vacancy]:
    """Return vacant positions at these units and at the offices of these provinces, by place and unit.

    An office in a province counts only if the plan needs its data, because an office that is merely invited can be
    reached by letter. `in_future` means that `at` is in the future, so that a new holder has to be found.
    """
    query = (
        select(Position.code, Position.unit)
        .join(Unit, Unit.code == Position.unit)
        .where(_is_vacant(session, places, at, in_future=in_future))
    )
    rows = session.execute(query.order_by(_AREA_OF_UNIT, Unit.code, Position.code).offset(skip).limit(limit)).all()
    last_holders = _last_holders(session, [position for position, _unit in rows], at)
    return [Vacancy(position, unit, *last_holders.get(position, ("", None))) for position, unit in rows]


def count_vacancies(
    session: Session, places: Collection[str] | None, at: dt.datetime, *, in_future: bool = False
) -> Mapping[str, int]:
    """Return the number of vacant positions by province, cluster, region or nation. Zero counts are omitted."""
    query = (
        select(_AREA_OF_UNIT, func.count())
        .select_from(Position)
        .join(Unit, Unit.code == Position.unit)
        .group_by(_AREA_OF_UNIT)
    )
    return dict(session.execute(query.where(_is_vacant(session, places, at, in_future=in_future))).all())


def units_with_vacant_role(session: Session, role: str, at: dt.datetime, *, limit: int) -> Sequence[str]:
    """Return the units that this installation serves and at which nobody holds or acts in a role."""
    units = select(Position.unit).where(Position.role == role, _is_vacant_at(at, in_future=False))
    if (served := served_units(session, at)) is not None:
        units = units.where(Position.unit.in_({NATION, *served}))
    return session.scalars(units.order_by(Position.unit).limit(limit)).all()


def units_with_too_few_people(session: Session, role: str, needed: int, at: dt.datetime) -> Sequence[str]:
    """Return the served units at which fewer than `needed` different people hold or act in a role."""
    appointments, orders = (
        select(table.position, table.person_id)
        .join(Person, Person.id == table.person_id)
        .where(covers(table, at), or_(Person.left_at.is_(None), Person.left_at > at))
        for table in (PositionAppointment, ActingOrder)
    )
    people = appointments.union(orders).subquery()
    staffed = select(people.c.position).group_by(people.c.position).having(func.count() >= needed)
    units = select(Position.unit).where(Position.role == role, Position.code.not_in(staffed))
    if (served := served_units(session, at)) is not None:
        units = units.where(Position.unit.in_({NATION, *served}))
    return session.scalars(units.order_by(Position.unit)).all()


def filter_existing_positions(session: Session, groups: Collection[str]) -> set[str]:
    """Return the candidate groups that are positions in the staff register."""
    return set(session.scalars(select(Position.code).where(Position.code.in_(set(groups)))))


def filter_vacant_positions(
    session: Session, positions: Collection[str], at: dt.datetime, *, in_future: bool = False
) -> set[str]:
    """Return which of these positions nobody holds or acts in."""
    vacant = select(Position.code).where(Position.code.in_(positions), _is_vacant_at(at, in_future=in_future))
    return set(session.scalars(vacant))


_AREA_OF_UNIT: Final = case((Unit.kind.in_(IN_PROVINCES), Unit.parent), else_=Unit.code)


def _is_vacant(
    session: Session, places: Collection[str] | None, at: dt.datetime, *, in_future: bool
) -> ColumnElement[bool]:
    """Return the SQL condition for needed positions in these places that nobody holds or acts in."""
    needed = Position.role.not_in(OPTIONAL_ROLES) & or_(Unit.kind.not_in(IN_PROVINCES), Unit.owes_data)
    if (served := served_units(session, at)) is not None:
        places = served if places is None else served.intersection(places)
    in_places = true() if places is None else or_(Unit.code.in_(places), Unit.parent.in_(_provinces_among(places)))
    return needed & Unit.closed_at.is_(None) & in_places & _is_vacant_at(at, in_future=in_future)


def _is_vacant_at(at: dt.datetime, *, in_future: bool) -> ColumnElement[bool]:
    """Return the SQL condition that a position has neither a holder nor anybody under an acting order.

    For a future moment, only orders to act in the holder's place count, because acting on a holder's behalf requires a
    holder who delegates.
    """
    appointments, orders = (
        select(table.id)
        .join(Person, Person.id == table.person_id)
        .where(table.position == Position.code, covers(table, at), or_(Person.left_at.is_(None), Person.left_at > at))
        for table in (PositionAppointment, ActingOrder)
    )
    return (
        ~appointments.exists()
        & ~orders.where(ActingOrder.kind == ActingKind.IN_PLACE if in_future else true()).exists()
    )


def _provinces_among(places: Collection[str]) -> Sequence[str]:
    return [place for place in places if place in provinces()]


def _last_holders(
    session: Session, positions: Collection[str], at: dt.datetime
) -> dict[str, tuple[str, dt.datetime | None]]:
    """Return the name of each position's last holder, and the end of their appointment."""
    query = (
        select(PositionAppointment.position, Person.name, PositionAppointment.valid_to)
        .join(Person, Person.id == PositionAppointment.person_id)
        .where(
            PositionAppointment.position.in_(positions),
            PositionAppointment.valid_to <= at,
            PositionAppointment.valid_to > PositionAppointment.valid_from,
        )
        .order_by(PositionAppointment.valid_to)
    )
    return {position: (name, end) for position, name, end in session.execute(query)}
