"""Records which units an installation serves, which bodies are external to it, and when each unit adopted it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Final

from sqlalchemy import ColumnElement, func, select, true
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import (
    NATION,
    areas_or_nation,
    clusters,
    province_of,
    provinces,
    provinces_overlapping,
)
from saanphaen.workflows.organization.models import Adoption, Position, PositionAppointment, ScopeChange, covers
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import ADDED_PREFIX, ADMINISTRATOR, group

_SERVED: Final = select(ScopeChange.serves).where(ScopeChange.id == select(func.max(ScopeChange.id)).scalar_subquery())


class UnknownScope(DomainError):
    """Expected the code of a province (TH-55), a cluster (NU2) or the nation (TH).

    The scope is not the code of a province, a cluster or the nation.
    """

    code = "unknown_scope"


@once_per_reading
def served_unit_code(session: Session) -> str:
    """Return the code of the province or cluster that the installation serves, or `NATION`."""
    return session.connection().scalar(_SERVED) or NATION


def served_at(session: Session, at: dt.datetime) -> str:
    """Return the code of the unit that the installation served at a moment."""
    changes = select(ScopeChange.serves).where(ScopeChange.at <= at)
    return session.scalar(changes.order_by(ScopeChange.id.desc()).limit(1)) or NATION


def staffed_units(session: Session) -> frozenset[str] | None:
    """Return the served unit and all its member provinces, with or without staff; None in a national installation."""
    unit = served_unit_code(session)
    return None if unit == NATION else frozenset({unit, *provinces_overlapping(unit)})


def served_holiday_areas(session: Session) -> list[str]:
    """Return the areas whose holidays apply to the served provinces. The list is empty in a national installation."""
    unit = served_unit_code(session)
    if unit == NATION:
        return []
    return sorted({area for province in provinces_overlapping(unit) for area in areas_or_nation(province)})


def planner_of(unit: str) -> str:
    """Return the position that writes the plan of a province or cluster."""
    return group("cluster_office" if unit in clusters() else "province_strategy", unit)


def plans_for_served_unit(session: Session, groups: Collection[str]) -> bool:
    """Return whether one of these positions plans for the served unit. A national installation has no such position."""
    unit = served_unit_code(session)
    return unit != NATION and planner_of(unit) in groups


def served_units(session: Session, at: dt.datetime) -> frozenset[str] | None:
    """Return the provinces and clusters that plan here, or None in a national installation.

    A member province works in its cluster's installation once it has a planner there.
    """
    unit = served_unit_code(session)
    if unit == NATION:
        return None
    if unit in provinces():
        return frozenset({unit})
    planners = {group("province_strategy", member): member for member in provinces_overlapping(unit)}
    return frozenset({unit, *(planners[position] for position in filter_filled_positions(session, planners, at))})


def is_external(session: Session, unit: str, at: dt.datetime) -> bool:
    """Return whether a unit works outside this installation. An office belongs to its province."""
    units = served_units(session, at)
    return units is not None and (province_of(unit) or unit) not in units


def offered_positions(session: Session, at: dt.datetime) -> ColumnElement[bool]:
    """Return the condition that hides the empty posts of external national bodies."""
    if served_unit_code(session) == NATION:
        return true()
    has_holder = (
        select(PositionAppointment.id)
        .where(PositionAppointment.position == Position.code, covers(PositionAppointment, at))
        .exists()
    )
    is_local_role = Position.role.in_([ADMINISTRATOR, "auditor"]) | Position.role.startswith(ADDED_PREFIX)
    return (Position.unit != NATION) | is_local_role | has_holder


def set_served_unit(session: Session, unit: str, *, actor: Actor, now: dt.datetime) -> bool:
    """Set the unit that the installation serves, and return whether that is a change. Open tasks are not touched.

    Raises:
        UnknownScope: The code is not that of a province, a cluster or the nation.
    """
    if unit != NATION and unit not in provinces() and unit not in clusters():
        raise UnknownScope(field="serves", unit=unit)
    if unit == served_unit_code(session):
        return False
    session.add(ScopeChange(serves=unit, actor=actor.id, capacity=actor.capacity, at=now))
    if unit != NATION:
        adopt(session, unit, now)
    session.flush()
    return True


def adopt(session: Session, unit: str, now: dt.datetime) -> dt.date:
    """Set today as the adoption date of a province or cluster unless it has one, and return its adoption date."""
    row = session.get(Adoption, unit)
    if row is None:
        session.add(row := Adoption(unit=unit, adopted_on=day_of(now)))
        session.flush()
    return row.adopted_on


def adopted_on(session: Session, unit: str, now: dt.datetime) -> dt.date:
    """Return the adoption date of a unit. For a unit that has not started yet, that is today."""
    row = session.get(Adoption, unit)
    return row.adopted_on if row is not None else day_of(now)
