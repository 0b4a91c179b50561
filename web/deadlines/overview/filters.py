"""Reads the filters in a deadline page's URL, and determines what the current user may see and do."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache

from flask_login import current_user
from sqlalchemy.orm import Session

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Code, Many, OneOf, Query
from saanphaen.web.core.pagination import page_number
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.text.areas import is_within
from saanphaen.workflows.core.calendar import DaysOff, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.overview import COLUMNS, Lateness, VisibleUnits, find_visible_units
from saanphaen.workflows.deadlines.overview.board import NonWorkingDaysLookup
from saanphaen.workflows.organization.authority import may_act_for_unit
from saanphaen.workflows.organization.positions.capacities import Directory

MAX_COLLAPSED_GROUPS = 60
_COLUMNS = frozenset(column.code for column in COLUMNS)


class DeadlineQuery(Query):
    """The arguments that all deadline pages accept."""

    region = Code(limit=50)
    cluster = Code(limit=50)
    unit = Code(limit=50)
    step = OneOf(_COLUMNS, default="")
    show = OneOf(["soon", "on_time", "all"], default="")
    folded = Many(str, name="fold")


@dataclass(frozen=True, slots=True)
class DeadlineFilters:
    """The filters in the URL of a deadline page. Invalid values are ignored."""

    region: str = ""
    cluster: str = ""
    unit: str = ""
    step: str = ""
    show: str = ""
    """The steps to list: `soon`, `on_time`, `all` open ones or, if empty, the late ones."""
    page: int = 1
    # The codes of the regions and clusters that are collapsed on the board.
    folded: tuple[str, ...] = ()

    @classmethod
    def from_query(cls) -> DeadlineFilters:
        """Read the URL. A cluster of another region is ignored, because it was selected before the region changed."""
        query = DeadlineQuery()
        return cls(
            region=query.region,
            cluster=query.cluster if is_within(query.cluster, query.region) else "",
            unit=query.unit,
            step=query.step,
            show=query.show,
            page=page_number(),
            folded=tuple(sorted({code[:50] for code in query.folded[:MAX_COLLAPSED_GROUPS] if code})),
        )

    @property
    def lateness(self) -> Lateness | None:
        """The urgency of the steps to list, or None for all open steps."""
        return None if self.show == "all" else Lateness(self.show or Lateness.LATE)

    @property
    def is_filtered(self) -> bool:
        """Whether any area, unit or step filter is set."""
        return bool(self.region or self.cluster or self.unit or self.step)

    def query(self, **changes: str | int | Sequence[str] | None) -> dict[str, str | int | Sequence[str]]:
        """Return the query parameters for these filters, with `changes` applied.

        The page number is omitted, so that a changed filter starts at the first page.
        """
        parts: dict[str, str | int | Sequence[str] | None] = {
            "region": self.region,
            "cluster": self.cluster,
            "unit": self.unit,
            "step": self.step,
            "show": self.show,
            "fold": self.folded,
            **changes,
        }
        return {name: value for name, value in parts.items() if value}

    def folded_after_toggle(self, code: str) -> tuple[str, ...]:
        """Return the codes of the collapsed groups, with one group toggled."""
        return tuple(sorted(set(self.folded) ^ {code}))

    def narrow_units(self, extent: VisibleUnits) -> VisibleUnits:
        """Narrow the visible units to the selected region, cluster or unit."""
        return extent.narrow_to(region=self.region, cluster=self.cluster, unit=self.unit)


def current_visible_units(read: Reading) -> VisibleUnits:
    """Return the units whose deadlines the user sees in the position in which they are working."""
    return find_visible_units(read.session, user_visibility(), read.now).read_by(current_user.person_id, read.now)


def may_act(read: Reading, action: str = "remind") -> Callable[[str], bool]:
    """Return a function that checks whether the user may take an action, such as reminding, for a unit."""
    groups = cache(lambda: Directory().groups_of(read.session, current_user.actor, read.now))
    return lambda unit: may_act_for_unit(groups(), action, unit)


def unit_holidays_lookup(session: Session) -> NonWorkingDaysLookup:
    """Return a function that gives a unit's non-working days, reading each area's calendar once."""

    @cache
    def of_areas(areas: tuple[str, ...]) -> DaysOff:
        return read_calendar(session, areas).non_working_days

    # The first three areas are the nation, the region and the province.
    return cache(lambda unit: of_areas(tuple(areas_or_nation(unit)[:3])))
