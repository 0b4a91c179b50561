"""What the address of a deadline page asks for, and how far the signed-in person sees."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache

from flask_login import current_user
from sqlalchemy.orm import Session
from werkzeug.datastructures import MultiDict

from engine import NotAuthorized
from web.core.composition import Reading
from web.core.pagination import page_number
from web.core.permissions.visibility import sight
from web.core.text.areas import areas_asked
from workflows.core.calendar import DaysOff, read_calendar
from workflows.deadlines.overview import COLUMNS, Extent, Lateness, extent_of
from workflows.deadlines.overview.board import DaysOffOf
from workflows.organization.authority import Authority
from workflows.organization.geography import areas_or_nation
from workflows.organization.positions.capacities import Directory

MOST_FOLDS = 60
_POLICY = Authority(Directory())
_COLUMNS = frozenset(column.code for column in COLUMNS)


@dataclass(frozen=True, slots=True)
class Asked:
    """The filters of the address; what it says wrongly counts as not said."""

    region: str = ""
    cluster: str = ""
    unit: str = ""
    step: str = ""
    show: str = ""
    """Empty is what is late; `soon`, `on_time`, or `all` that is open."""
    page: int = 1
    folded: tuple[str, ...] = ()

    @classmethod
    def from_query(cls, query: MultiDict[str, str]) -> Asked:
        """Read the address."""
        show, step = query.get("show", ""), query.get("step", "")
        region, cluster = areas_asked(query)
        return cls(
            region=region,
            cluster=cluster,
            unit=query.get("unit", "")[:50],
            step=step if step in _COLUMNS else "",
            show=show if show in {"soon", "on_time", "all"} else "",
            page=page_number(values=query),
            folded=tuple(sorted({code[:50] for code in query.getlist("fold")[:MOST_FOLDS] if code})),
        )

    @property
    def lateness(self) -> Lateness | None:
        """Return how pressing the listed work is to be; None is all of it."""
        return None if self.show == "all" else Lateness(self.show or Lateness.LATE)

    @property
    def filters(self) -> bool:
        """Tell whether anything is left out."""
        return bool(self.region or self.cluster or self.unit or self.step)

    def query(self, **changes: str | int | Sequence[str] | None) -> dict[str, str | int | Sequence[str]]:
        """Return the parts of an address that says this, with changes; another filter begins at the first page."""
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

    def turned(self, code: str) -> tuple[str, ...]:
        """Return the folds with one of them turned."""
        return tuple(sorted(set(self.folded) ^ {code}))

    def cut(self, extent: Extent) -> Extent:
        """Return the part of an extent that is asked for."""
        return extent.cut(region=self.region, cluster=self.cluster, unit=self.unit)


def own_extent(read: Reading) -> Extent:
    """Return how far the signed-in person sees in the present capacity."""
    return extent_of(read.session, sight(), read.now)


def may_act(read: Reading, act: str = "remind") -> Callable[[str], bool]:
    """Return who tells whether the signed-in person may do an act on the work of a unit, such as to remind of it."""

    @cache
    def may(unit: str) -> bool:
        try:
            _POLICY.check_unit(read.session, act, current_user.actor, read.now, unit=unit)
        except NotAuthorized:
            return False
        return True

    return may


def days_off_of(session: Session) -> DaysOffOf:
    """Return who knows the days off of each unit, asked once for each area."""

    @cache
    def of_areas(areas: tuple[str, ...]) -> DaysOff:
        return read_calendar(session, areas).days_off

    return cache(lambda unit: of_areas(tuple(areas_or_nation(unit)[:3])))
