"""Loads the table of a year's projects, with its groups and the next step of each row."""

from __future__ import annotations

from itertools import groupby
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.budget.labels import STATUSES
from saanphaen.web.budget.layout import YearFrame
from saanphaen.web.budget.ledger.project_actions import PROJECT_ACTIONS
from saanphaen.web.budget.project_sections import ProjectLink
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import OneOf, Query, SearchText
from saanphaen.web.core.pagination import Page
from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, budget_breakdown, sum_breakdowns
from saanphaen.workflows.budget.monitoring.project_groups import ListedProject, ProjectGroup, in_order_of_urgency
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary, project_rows
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.reports.queries import all_progress
from saanphaen.workflows.budget.monitoring.reports.recording import may_report
from saanphaen.workflows.budget.monitoring.reports.status import accepts_reports
from saanphaen.workflows.budget.monitoring.signals.models import Signal
from saanphaen.workflows.core.calendar import day_of


class ProjectFilters(Query):
    """The filters of the project table, and the action for which the user chooses a project."""

    search = SearchText(limit=100, name="q")
    status = OneOf(STATUSES)
    action_key = OneOf(PROJECT_ACTIONS, name="for")


class TableGroup(NamedTuple):
    """A group's rows on one page. `project_count` and `money` cover all its pages."""

    key: ProjectGroup
    projects: list[ListedProject]
    outside_projects: list[tuple[str, BudgetBreakdown]]
    project_count: int
    money: BudgetBreakdown
    is_folded: bool


class ProjectTable:
    """The projects that the user may read, narrowed by the search and the status in the request."""

    def __init__(self, read: Reading, frame: YearFrame) -> None:
        self._frame = frame
        progress = all_progress(read.session, frame.year.id, day_of(read.now))
        self.ledger = progress[0].ledger if progress else frame.ledger(read)
        self._awaited_ids = {row.project.id for row in progress if row.waiting}
        statuses = {row.project.id: row.status for row in progress if row.status}
        filters = ProjectFilters()
        self.query = filters.search
        self.status = filters.status
        self.readable = project_rows(read.session, frame.access.projects(frame.year), self.ledger, statuses)
        matching_rows = [row for row in self.readable if not self.query or row.matches(self.query)]
        self.rows = [row for row in matching_rows if self.status in (None, row.status)]
        self.is_filtered = bool(self.query or self.status)
        self.is_whole_year = frame.reads_all and not self.is_filtered

    @property
    def total(self) -> BudgetBreakdown:
        """The money of the whole year, or of the projects that are listed."""
        return budget_breakdown(self.ledger) if self.is_whole_year else sum_breakdowns(row.money for row in self.rows)

    @property
    def outside_projects(self) -> list[tuple[str, BudgetPosition]]:
        """The money that belongs to no project, which completes the year's total."""
        if not self.is_whole_year or not self.ledger.statements:
            return []
        pool = [(_("Leftover money not yet reused"), self.ledger.pool)] if self.ledger.pool.budget else []
        return [*pool, (_("Not assigned to a project"), self.ledger.unassigned)]

    @property
    def report_url(self) -> str:
        """The form for the projects on which the user may report, or an empty string if there are none."""
        project_ids = [row.project.id for row in self.readable if self._may_report(row)]
        if not project_ids:
            return ""
        return url_for(
            "progress.form", year_id=self._frame.year.id, project=None if project_ids[1:] else project_ids[0]
        )

    def groups(self, page: Page, warnings: dict[int, Signal]) -> list[TableGroup]:
        """Return the groups of a page. Settled groups are folded, unless the page has nothing else to show."""
        disputed_ids = self.ledger.disputed_projects
        listed = in_order_of_urgency(
            ListedProject(
                row, row.project.id in self._awaited_ids, row.project.id in disputed_ids, warnings.get(row.project.id)
            )
            for row in self.rows
        )
        shown = {key: list(projects) for key, projects in groupby(page.slice(listed), lambda project: project.group)}
        outside = [(name, budget_breakdown(self.ledger, position)) for name, position in self.outside_projects]
        outside = [(name, money) for name, money in outside if money.bar_percentages]
        if outside and page.number == page.last:
            shown.setdefault(ProjectGroup.UNFUNDED, [])
        folds = not self.is_filtered and not all(key.is_settled for key in shown)
        groups = []
        for key, projects in shown.items():
            amounts = [project.summary.money for project in listed if project.group == key]
            others = outside if key == ProjectGroup.UNFUNDED else []
            money = sum_breakdowns([*amounts, *(money for _name, money in others)])
            groups.append(TableGroup(key, projects, others, len(amounts), money, folds and key.is_settled))
        return groups

    def next_step(self, listed: ListedProject) -> ProjectLink | None:
        """Return the one action that a row offers. An office can always report on its running projects."""
        row = listed.summary
        year_id = self._frame.year.id
        project_id = row.project.id
        report = ProjectLink(_("Record progress"), url_for("progress.form", year_id=year_id, project=project_id))
        may_record = self._may_report(row)
        if may_record and not self._frame.may_write and (row.status.is_running or listed.owes_report):
            return report
        if listed.has_money_problem or row.position.lapsed_contract:
            return ProjectLink(_("See what to do"), url_for("budget.project", year_id=year_id, project_id=project_id))
        if listed.warning:
            return ProjectLink(_("Follow up"), url_for("signals.show", year_id=year_id, signal_id=listed.warning.id))
        if may_record and row.status == ProjectStatus.NO_CONTRACT and not listed.owes_report:
            url = url_for("contracts.record", year_id=year_id, project_id=project_id)
            return ProjectLink(_("Record a contract"), url)
        return report if may_record and listed.group == ProjectGroup.ATTENTION else None

    def _may_report(self, row: ProjectSummary) -> bool:
        frame = self._frame
        return accepts_reports(row.project, row.position) and may_report(frame.access, frame.year, row.project)
