"""Defines the tabs of a fiscal year's pages, and loads the year with the user's permissions."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final, NamedTuple

from flask import url_for
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, current_access, current_or_new_reading
from saanphaen.web.core.navigation import Link
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.excerpts import load_project_positions
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_year
from saanphaen.workflows.budget.ledger.spans import LinkedYear, Spans
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.budget.monitoring.year_end.leftover import LeftoverRules
from saanphaen.workflows.budget.project_changes.queries import readable_changes
from saanphaen.workflows.core.calendar import day_of


class YearPage(NamedTuple):
    """A page whose endpoint takes `year_id`.

    An office that may read only its own projects sees the page only if `for_agencies` is set.
    """

    endpoint: str
    label: LazyString
    for_agencies: bool = False
    subpages: tuple[YearPage, ...] = ()  # The pages that More lists while this tab or one of them is open.


SUMMARY: Final = YearPage("monitoring.summary", _l("Summary"))
PUBLIC_PROGRESS: Final = YearPage("delivery_releases.show", _l("Public progress"))
CHANGES: Final = YearPage("project_changes.index", _l("Project changes"), for_agencies=True)
TABS: Final = (
    YearPage(
        "budget.projects",
        _l("Projects"),
        for_agencies=True,
        subpages=(
            YearPage("progress.index", _l("Progress reports"), for_agencies=True),
            YearPage("lapsing.index", _l("Money that will lapse")),
            YearPage("signals.index", _l("Early warnings")),
            YearPage("spending.year", _l("Comptroller General's figures")),
        ),
    ),
    YearPage(
        "budget.overview",
        _l("Budget"),
        subpages=(
            YearPage("budget_statements.matching", _l("Match lines")),
            YearPage("budget_statements.comparison", _l("Compare budgets")),
            YearPage("budget.history", _l("History")),
        ),
    ),
    YearPage("evaluation.year", _l("Results"), subpages=(YearPage("year_end.show", _l("Year end")),)),
)
PAGES: Final = {
    page.endpoint: page for tab in (*TABS, CHANGES, SUMMARY, PUBLIC_PROGRESS) for page in (tab, *tab.subpages)
}


@dataclass(slots=True)
class YearFrame:
    """A budget year with the user's permissions. It caches the figures that a page's sections share."""

    year: BudgetYear
    access: BudgetAccess
    project_ledgers: list[YearPosition] = field(default_factory=list, init=False)  # Set by `load_project_years`.
    _ledger: YearPosition | None = field(default=None, init=False)
    _leftover_rules: LeftoverRules | None = field(default=None, init=False)
    _progress: dict[int, ReportedStatus] | None = field(default=None, init=False)

    @property
    def may_write(self) -> bool:
        """Whether the user may edit the ledger."""
        return self.access.may_write(self.year.unit)

    @property
    def reads_all(self) -> bool:
        """Whether the user may read the whole year, not only their office's projects."""
        return self.access.may_read(self.year.unit)

    def tabs(self, endpoint: str) -> list[Link]:
        """Return the tabs of the page with this endpoint, including the folded ones that More lists.

        The header links to the summary and the public progress, so each has a tab only while it is open.
        """
        pages = [(SUMMARY, False)] if endpoint == SUMMARY.endpoint else []
        for tab in TABS:
            pages.append((tab, False))
            if any(page.endpoint == endpoint for page in (tab, *tab.subpages)):
                pages += [(page, True) for page in tab.subpages]
        has_changes = self._has_changes()
        if has_changes or endpoint in {CHANGES.endpoint, "budget.projects", "budget.overview"}:
            pages.append((CHANGES, not has_changes))
        if endpoint == PUBLIC_PROGRESS.endpoint:
            pages.append((PUBLIC_PROGRESS, False))
        return [self._link(page, endpoint, is_folded=is_folded) for page, is_folded in pages if self._may_open(page)]

    def header_links(self, endpoint: str) -> list[Link]:
        """Return the links to the year's outputs, without the one that is open."""
        pages = (page for page in (SUMMARY, PUBLIC_PROGRESS) if page.endpoint != endpoint)
        return [self._link(page, endpoint) for page in pages if self._may_open(page)]

    @staticmethod
    def page_label(endpoint: str) -> LazyString:
        """Return the name of one of the year's pages."""
        return PAGES[endpoint].label

    def _may_open(self, page: YearPage) -> bool:
        return page.for_agencies or self.reads_all

    def _link(self, page: YearPage, open_endpoint: str, *, is_folded: bool = False) -> Link:
        url = url_for(page.endpoint, year_id=self.year.id)
        return Link(page.label, url, is_current=page.endpoint == open_endpoint, is_folded=is_folded)

    def _has_changes(self) -> bool:
        with current_or_new_reading() as read:
            return bool(read.session.scalar(readable_changes(self.year, self.access).exists().select()))

    def load_project_years(self, read: Reading, project: YearProject, spans: Spans) -> dict[LinkedYear, YearPosition]:
        """Return the ledgers of a project's readable years. The cached figures then hold only for that project."""
        years = spans.linked.get(project.id, ())
        ledgers = load_project_positions(read.session, project, spans)
        self.project_ledgers = list(ledgers.values())
        self._ledger = ledgers[self.year.id]
        today = day_of(read.now)
        self._progress = reported_statuses(read.session, [self.year.id], today, spans, project_ids=[project.id])
        return {year: ledgers[year.year_id] for year in years if self.may_read_project(year)}

    def may_read_project(self, year: LinkedYear) -> bool:
        """Return whether the user may read a project in any of the unit's years."""
        return self.reads_all or year.owner in self.access.offices

    def ledger(self, read: Reading) -> YearPosition:
        """Return the year's balances, loading them on first use."""
        if self._ledger is None:
            self._ledger = load_year_position(read.session, self.year.id)
        return self._ledger

    def leftover_rules(self, read: Reading) -> LeftoverRules:
        """Return what the user can do with the projects' leftover money."""
        if self._leftover_rules is None:
            self._leftover_rules = LeftoverRules(read.session, self.access, self.year, self.ledger(read))
        return self._leftover_rules

    def progress(self, read: Reading) -> dict[int, ReportedStatus]:
        """Return each project's reported status, loading the statuses on first use."""
        if self._progress is None:
            self._progress = reported_statuses(read.session, [self.year.id], day_of(read.now))
        return self._progress


def load_readable_year(read: Reading, year_id: int, *, require_full_access: bool = True) -> YearFrame:
    """Return a year with the user's permissions, or respond with 404 if the user may not read it.

    Without `require_full_access`, owning one of the year's projects is enough.
    """
    access = current_access(BudgetAccess)
    return YearFrame(readable_year(read.session, year_id, access, require_full_access=require_full_access), access)


def load_writable_year(read: Reading, year_id: int) -> YearFrame:
    """Return a year whose ledger the user may edit, with the user's permissions. Read-only users get a 403."""
    frame = load_readable_year(read, year_id)
    frame.access.require_write(frame.year.unit)
    return frame
