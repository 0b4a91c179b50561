"""Determines the units whose deadlines a user may see, ordered by region and cluster.

A unit is any area or office, and a place is a unit with its own row on the deadline board. A `Visibility` describes
what a user may see: `home` is their own unit, and `upward` lets a province see its cluster.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any, Final

from sqlalchemy import ColumnElement, and_, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import NATION, province_of
from saanphaen.workflows.deadlines.due_dates.models import IS_RUNNING, TaskDeadline
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.requests.readers import task_is_readable
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind
from saanphaen.workflows.organization.structure.installation_scope import served_units
from saanphaen.workflows.organization.structure.region_tree import GroupedUnit, grouping_at
from saanphaen.workflows.plans.access.visibility import Visibility

_OUTSIDE: Final = ""  # The region or cluster code of a unit that belongs to none.


@dataclass(frozen=True, slots=True)
class DeadlineBoardUnit:
    """A unit with its own row on the board: the nation, a region, a cluster or a province.

    The work of an agency counts towards its province.
    """

    code: str
    name_th: str
    name_en: str
    kind: UnitKind
    region: str
    cluster: str


@dataclass(frozen=True, slots=True)
class VisibleUnits:
    """The places that a user sees, ordered by region and cluster.

    `units` holds the codes of the units whose work counts towards them, or None for all units. `is_narrowed` means that
    a filter has narrowed the places. `reader` is the person who sees the lists of steps, with the current time. Without
    one, as for a service account, the lists include all requests.
    """

    places: tuple[DeadlineBoardUnit, ...]
    units: frozenset[str] | None
    is_narrowed: bool = False
    reader: tuple[str, dt.datetime] | None = None

    def read_by(self, person: str, at: dt.datetime) -> VisibleUnits:
        """Return these places for a person, whose lists omit the requests that they may not read."""
        return replace(self, reader=(person, at))

    def listed_deadlines(self, session: Session) -> ColumnElement[bool]:
        """Return the SQL condition for the deadlines that may be shown one by one. Statistics count all of a unit's."""
        in_units = self.unit_condition(session, TaskDeadline.__table__.c.unit)
        if self.reader is None:
            return in_units
        return and_(in_units, task_is_readable(TaskDeadline.__table__.c.task_id, *self.reader))

    def unit_condition(self, session: Session, column: Any) -> ColumnElement[bool]:
        """Return the SQL condition that a column names a unit whose work counts towards one of the places."""
        if self.is_narrowed:
            codes = {place.code for place in self.places}
            units = frozenset(codes | _units_in_provinces(session, codes))
        elif self.units is None:
            return true()
        else:
            units = self.units
        condition: ColumnElement[bool] = column.in_(sorted(units))
        return condition

    def narrow_to(self, *, region: str = "", cluster: str = "", unit: str = "") -> VisibleUnits:
        """Narrow the places to a region, a cluster or one unit. Empty arguments are ignored."""
        if not (region or cluster or unit):
            return self
        places = tuple(
            place
            for place in self.places
            if (not region or place.region == region)
            and (not cluster or place.cluster == cluster)
            and (not unit or place.code == unit)
        )
        return replace(self, places=places, is_narrowed=True)


@lru_cache(maxsize=10_000)
def board_unit_of(unit: str) -> str:
    """Return the place to which a unit's work counts: the province of an agency, else the unit itself."""
    return province_of(unit) or unit


def find_visible_units(session: Session, visibility: Visibility, at: dt.datetime) -> VisibleUnits:
    """Return the places that a user sees: all for national users, or else their unit and those within it.

    A province also sees its cluster, to which it contributes. Open work is grouped by where its unit belongs today,
    unlike the plans of a cycle, which keep the grouping of their year.
    """
    country = tuple(_all_places(session, at))
    # This installation serves only a part of the country.
    if (served := served_units(session, at)) is not None:
        # Work that was opened before the scope changed stays on the board until it is done.
        working = session.scalars(select(TaskDeadline.unit).where(IS_RUNNING).distinct())
        shown = served | {board_unit_of(unit) for unit in working}
        country = tuple(place for place in country if place.code in shown)
    elif visibility.is_national:
        return VisibleUnits(country, None)
    visible_places = tuple(
        place for place in country if visibility.is_national or _is_visible(place, visibility, country)
    )
    codes = {place.code for place in visible_places}
    return VisibleUnits(visible_places, frozenset(codes | _units_in_provinces(session, codes)))


def _all_places(session: Session, at: dt.datetime) -> Iterator[DeadlineBoardUnit]:
    nation = session.get(Unit, NATION)
    if nation is not None:
        yield _place(nation, _OUTSIDE, _OUTSIDE)
    for region in grouping_at(session, at):
        yield _place(region.unit, region.unit.code, _OUTSIDE)
        for cluster in region.clusters:
            for unit in (cluster.unit, *cluster.provinces):
                yield _place(unit, region.unit.code, cluster.unit.code)


def _place(unit: GroupedUnit | Unit, region: str, cluster: str) -> DeadlineBoardUnit:
    return DeadlineBoardUnit(unit.code, unit.name_th, unit.name_en, UnitKind(unit.kind), region, cluster)


def _is_visible(place: DeadlineBoardUnit, visibility: Visibility, country: Collection[DeadlineBoardUnit]) -> bool:
    if not visibility.home:
        return False
    if visibility.home in (place.code, place.region, place.cluster):
        return True
    home_place = next((other for other in country if other.code == visibility.home), None)
    return (
        visibility.upward
        and home_place is not None
        and home_place.kind is UnitKind.PROVINCE
        and place.code == home_place.cluster
    )


def _units_in_provinces(session: Session, provinces: Collection[str]) -> set[str]:
    """Return the agencies, local governments and partners in these provinces."""
    return set(session.scalars(select(Unit.code).where(Unit.parent.in_(provinces), Unit.kind.in_(IN_PROVINCES))))
