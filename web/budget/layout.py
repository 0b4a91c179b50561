"""The frame that all pages of a budget year share, and the places where other features extend it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final, Literal, NamedTuple

from flask_babel import LazyString

from web.core.composition import Reading, current_access
from web.core.navigation import mark_section
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess, readable_year

Area = Literal["budget", "monitoring"]


class Tab(NamedTuple):
    """A page of a year. With `whole`, offices that read only their own projects do not see it."""

    order: int
    endpoint: str
    label: LazyString
    whole: bool
    area: Area


@dataclass(frozen=True, slots=True)
class YearFrame:
    """A year, and what the user may do with it."""

    year: BudgetYear
    access: BudgetAccess

    @property
    def may_write(self) -> bool:
        """Whether the user keeps the ledger."""
        return self.access.may_write(self.year.unit)

    @property
    def reads_all(self) -> bool:
        """Whether the user reads more than their office's projects."""
        return self.access.may_read(self.year.unit)

    @property
    def tabs(self) -> list[Tab]:
        """The tabs that the user may open."""
        return sorted(tab for tab in _TABS.values() if self.reads_all or not tab.whole)

    @staticmethod
    def area_of(endpoint: str) -> Area:
        """Return the row of tabs that a tab belongs to."""
        return _TABS[endpoint].area if endpoint in _TABS else "budget"


Loader = Callable[[Reading, YearFrame, YearProject], object]
_TABS: Final[dict[str, Tab]] = {}
_SECTIONS: Final[dict[str, Loader]] = {}


def year_frame(read: Reading, year_id: int, *, whole: bool = True) -> YearFrame:
    """Return the frame of a year that the user may read. Any other gives 404."""
    access = current_access(BudgetAccess)
    return YearFrame(readable_year(read.session, year_id, access, whole=whole), access)


def writable_frame(read: Reading, year_id: int) -> YearFrame:
    """Return the frame of a year whose ledger the user keeps. Its other readers get 403."""
    frame = year_frame(read, year_id)
    frame.access.require_write(frame.year.unit)
    return frame


def add_tab(endpoint: str, label: LazyString, order: int, *, whole: bool = True, area: Area = "budget") -> None:
    """Add a tab for an endpoint that takes `year_id`. Each area has its own navigation entry and row of tabs."""
    _TABS[endpoint] = Tab(order, endpoint, label, whole, area)
    mark_section(endpoint.partition(".")[0], area)


def add_project_section(template: str, load: Loader) -> None:
    """Add a template to the project page. It receives the loaded value as `section`, and None hides it."""
    _SECTIONS[template] = load


def project_sections(read: Reading, frame: YearFrame, project: YearProject) -> list[tuple[str, object]]:
    """Return the added templates with their values."""
    return [(name, value) for name, load in _SECTIONS.items() if (value := load(read, frame, project)) is not None]
