"""Positions that the process needs and that nobody holds: today, or on a day that is known to come."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, case, func, or_, select, true
from sqlalchemy.orm import Session

from workflows.organization.geography import NATION, clusters, provinces, regions
from workflows.organization.models import ActingOrder, Holding, Person, Position, Unit, covers
from workflows.organization.positions.acting_orders import ActingKind
from workflows.organization.roles import IN_PROVINCES
from workflows.organization.structure.installation_scope import served_units
from workflows.organization.units import members_at

UNNEEDED: Final = frozenset({"deputy_governor", "auditor"})
"""Roles without which every plan goes its way."""


@dataclass(frozen=True, slots=True)
class Vacancy:
    """A position without anybody; `last` is who held it before, and `since` when that ended."""

    position: str
    unit: str
    last: str = ""
    since: dt.datetime | None = None


def places_of(session: Session, area: str, at: dt.datetime) -> tuple[str, ...] | None:
    """Return the units that an area is made of, itself included; None stands for all of the nation."""
    if area == NATION:
        return None
    if area in clusters():
        return (area, *members_at(session, area, at))
    if area in regions():
        return (area, *session.scalars(select(Unit.code).where(Unit.parent == area)))
    return (area,)


def vacancies(
    session: Session, places: Collection[str] | None, at: dt.datetime, *, ahead: bool = False, limit: int,
    skip: int = 0,
) -> list[Vacancy]:  # fmt: skip
    """Return vacant positions at these units and at the offices of these provinces, by place and unit.

    Of the offices in a province only those count whose data its plan asks for; a letter reaches who is invited.
    `ahead` tells that the moment is still to come: then somebody has to be found for it.
    """
    found = (
        select(Position.code, Position.unit)
        .join(Unit, Unit.code == Position.unit)
        .where(_is_vacant(session, places, at, ahead=ahead))
    )
    rows = session.execute(found.order_by(_PLACE, Unit.code, Position.code).offset(skip).limit(limit)).all()
    before = _last_holders(session, [position for position, _unit in rows], at)
    return [Vacancy(position, unit, *before.get(position, ("", None))) for position, unit in rows]


def count_vacancies(
    session: Session, places: Collection[str] | None, at: dt.datetime, *, ahead: bool = False
) -> Mapping[str, int]:
    """Return how many positions are vacant, by province, cluster, region or nation; none where none is."""
    counted = select(_PLACE, func.count()).select_from(Position).join(Unit, Unit.code == Position.unit).group_by(_PLACE)
    return dict(session.execute(counted.where(_is_vacant(session, places, at, ahead=ahead))).all())


def units_lacking(session: Session, role: str, at: dt.datetime, *, limit: int) -> Sequence[str]:
    """Return the units that this installation serves and at which nobody holds or acts in a role."""
    units = select(Position.unit).where(Position.role == role, _nobody_in(at, ahead=False))
    if (served := served_units(session, at)) is not None:
        units = units.where(Position.unit.in_({NATION, *served}))
    return session.scalars(units.order_by(Position.unit).limit(limit)).all()


def existing(session: Session, groups: Collection[str]) -> set[str]:
    """Return those of some candidate groups that are positions of the organisation."""
    return set(session.scalars(select(Position.code).where(Position.code.in_(set(groups)))))


def vacant_among(session: Session, positions: Collection[str], at: dt.datetime, *, ahead: bool = False) -> set[str]:
    """Return which of these positions nobody holds or acts in."""
    vacant = select(Position.code).where(Position.code.in_(positions), _nobody_in(at, ahead=ahead))
    return set(session.scalars(vacant))


_PLACE: Final = case((Unit.kind.in_(IN_PROVINCES), Unit.parent), else_=Unit.code)


def _is_vacant(
    session: Session, places: Collection[str] | None, at: dt.datetime, *, ahead: bool
) -> ColumnElement[bool]:
    needed = Position.role.not_in(UNNEEDED) & or_(Unit.kind.not_in(IN_PROVINCES), Unit.owes_data)
    if (served := served_units(session, at)) is not None:
        places = served if places is None else served.intersection(places)
    here = true() if places is None else or_(Unit.code.in_(places), Unit.parent.in_(_provinces_among(places)))
    return needed & Unit.closed_at.is_(None) & here & _nobody_in(at, ahead=ahead)


def _nobody_in(at: dt.datetime, *, ahead: bool) -> ColumnElement[bool]:
    """Return the condition that nobody may act in a position: no holder, and nobody by an order of any kind.

    Of a moment to come only who is in the place counts: whoever acts on behalf needs a holder who delegates.
    """
    held, acted = (
        select(table.id)
        .join(Person, Person.id == table.person_id)
        .where(table.position == Position.code, covers(table, at), or_(Person.left_at.is_(None), Person.left_at > at))
        for table in (Holding, ActingOrder)
    )
    return ~held.exists() & ~acted.where(ActingOrder.kind == ActingKind.IN_PLACE if ahead else true()).exists()


def _provinces_among(places: Collection[str]) -> Sequence[str]:
    return [place for place in places if place in provinces()]


def _last_holders(
    session: Session, positions: Collection[str], at: dt.datetime
) -> dict[str, tuple[str, dt.datetime | None]]:
    """Return who held these positions last, with the end; the latest row of each wins."""
    held = (
        select(Holding.position, Person.name, Holding.valid_to)
        .join(Person, Person.id == Holding.person_id)
        .where(Holding.position.in_(positions), Holding.valid_to <= at, Holding.valid_to > Holding.valid_from)
        .order_by(Holding.valid_to)
    )
    return {position: (name, end) for position, name, end in session.execute(held)}
