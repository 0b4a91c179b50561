"""Gathers the money, progress and indicators of one or many units for a fiscal year.

A unit is a province or cluster. Its money has two sources: its own ledger, and the Comptroller General's national
report, which is the control total. At the year end, unpaid money is either carried over or lapses (expires).
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_positions
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, budget_breakdown
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.follow_up import last_day
from saanphaen.workflows.budget.ledger.lines import year_is_in_use
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.indicators import IndicatorState, PlanIndicators, indicators_for
from saanphaen.workflows.budget.monitoring.national.figures import NationalReport, compare_with_control, latest_reports
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus, reported_statuses
from saanphaen.workflows.core.places.geography import NATION, clusters, containing_units, provinces
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code

_COMPARABLE_PERIOD: Final = dt.timedelta(days=45)


@dataclass(frozen=True, slots=True, kw_only=True)
class UnitMoney(BudgetBreakdown):
    """A unit's breakdown according to one source."""

    as_of: dt.date
    report: NationalReport | None = None  # The Comptroller General's report, or None for the unit's own records.
    days: Sequence[dt.date] = ()  # The sorted dates of the unit's own figures.
    without_source: int = 0  # The budget that the source does not cover at all.


@dataclass(frozen=True, slots=True)
class CarryOver:
    """The satang carried into the next year, their unpaid part, and the last day for paying it."""

    amount: int
    unpaid: int
    until: dt.date


@dataclass(slots=True)
class MonitoringOverview:
    """The money, progress and indicators of one unit in a fiscal year.

    `own` comes from the unit's ledger, and `control` from the Comptroller General's report.
    """

    unit: str
    fiscal_year: int
    control: UnitMoney | None
    indicators: PlanIndicators | None
    year: BudgetYear | None = None
    own: UnitMoney | None = None
    carry_over: CarryOver | None = None
    awaits_year_end: bool = False  # the year is over, and nobody has decided on its unpaid money
    is_settled: bool = False  # the year is over, and its year end is recorded
    outdated_lapses: int = 0  # the number of year-end rows that later figures contradict
    lapsed_contract: int = 0  # the satang that lapsed while under contract
    disputed: set[int] = field(default_factory=set)  # the ids of the projects whose figures disagree
    projects: dict[int, ProjectSummary] = field(default_factory=dict)  # by id

    @property
    def money(self) -> UnitMoney | None:
        """The unit's own records if they cover at least half its budget, or else the Comptroller General's report."""
        if self.own and self.own.paid is not None and 2 * self.own.without_source <= (self.own.budget or 0):
            return self.own
        return self.control or self.own

    @property
    def has_figures(self) -> bool:
        """Whether any money, progress or indicator of the unit is known."""
        return bool(self.money or self.reported or self.indicator_counts[1])

    @property
    def differences(self) -> dict[str, int]:
        """The unit's own amounts less the Comptroller General's, where both are known and differ."""
        if self.own is None or self.control is None or self.control.report is None:
            return {}
        compared = compare_with_control(self.own, self.control.report.units[self.unit])
        return {name: amounts.difference for name, amounts in compared.items() if amounts.difference}

    @property
    def comparable_differences(self) -> dict[str, int]:
        """The differences, without those in spending if the national report is much older than the unit's figures."""
        is_outdated = self.own and self.control and self.own.as_of - self.control.as_of > _COMPARABLE_PERIOD
        return {name: satang for name, satang in self.differences.items() if name == "budget" or not is_outdated}

    @property
    def funded(self) -> list[ProjectSummary]:
        """The funded and cancelled projects, as on the public site. Those that need attention come first."""
        rows = (row for row in self.projects.values() if row.status != ProjectStatus.ADMINISTRATION)
        funded = (row for row in rows if row.money.has_money or row.status == ProjectStatus.CANCELLED)
        return sorted(funded, key=lambda row: row.urgency)

    @property
    def counts(self) -> Counter[ProjectStatus]:
        """The number of funded projects by status."""
        return Counter(row.status for row in self.funded)

    @property
    def reported(self) -> list[ReportedStatus]:
        """The progress of the funded projects that have a report."""
        return [row.progress for row in self.funded if row.progress]

    @property
    def reported_on(self) -> dt.date | None:
        """The day of the latest progress report."""
        return max((progress.as_of for progress in self.reported), default=None)

    @property
    def knows_delays(self) -> bool:
        """Whether the reports show if projects are late. A sheet with percentages but no dates does not."""
        current = [progress for progress in self.reported if progress.late or not progress.stale]
        is_over = bool(current) and all(progress.closed for progress in current)
        return is_over or any(progress.expected_end or progress.late for progress in current)

    @property
    def indicator_counts(self) -> tuple[int, int]:
        """The number of indicators that are on track, and the number that have enough data to be judged."""
        states = [indicator.state for indicator in self.indicators.rows] if self.indicators else []
        on_track = states.count(IndicatorState.ON_TRACK)
        return on_track, on_track + states.count(IndicatorState.BEHIND)

    @property
    def late(self) -> list[ProjectSummary]:
        """The late projects, the longest delay first."""
        return [row for row in self.funded if row.status == ProjectStatus.LATE]

    @property
    def lapsed_while_late(self) -> list[ProjectSummary]:
        """The projects whose last report shows a delay, and whose budget has since lapsed."""
        return [row for row in self.funded if row.status == ProjectStatus.LAPSED and row.progress and row.progress.late]


def readable_units(session: Session, access: BudgetAccess) -> list[str]:
    """Return the units that the installation serves and the person may read."""
    area = served_unit_code(session)
    units = (unit for unit in (*clusters(), *provinces()) if area in containing_units(unit))
    return [unit for unit in units if access.may_read(unit)]


def years_with_data(session: Session, units: Sequence[str]) -> set[int]:
    """Return the fiscal years for which any of the units has a budget year or a national report."""
    reports = select(SpendingReport.fiscal_year).filter_by(withdrawn_at=None)
    years = select(BudgetYear.fiscal_year).where(BudgetYear.unit.in_(units), year_is_in_use())
    return set(session.scalars(years.union(reports.where(SpendingReport.scope.in_([*units, NATION])))))


def load_monitoring_overviews(
    session: Session, access: BudgetAccess, units: Sequence[str], fiscal_year: int, today: dt.date, *, scope: str = ""
) -> list[MonitoringOverview]:
    """Return an overview for each unit. The national report that `scope` sees is preferred, so that dates agree.

    Raises:
        BudgetNotFound: A unit is unknown, or the person may not read it.
    """
    if not all((unit in provinces() or unit in clusters()) and access.may_read(unit) for unit in units):
        raise BudgetNotFound(fiscal_year=fiscal_year)
    reports = latest_reports(session, {*units, scope}, fiscal_year)
    plans = indicators_for(session, units, fiscal_year)
    shared = reports.get(scope) if scope else None
    overviews = {
        unit: MonitoringOverview(
            unit,
            fiscal_year,
            money_from_national_report(shared, unit) or money_from_national_report(reports.get(unit), unit),
            plans.get(unit),
        )
        for unit in units
    }
    query = select(BudgetYear).filter_by(fiscal_year=fiscal_year).where(BudgetYear.unit.in_(units), year_is_in_use())
    years = session.scalars(query).all()
    by_year_id = {}
    for year in years:
        by_year_id[year.id] = overviews[year.unit]
        overviews[year.unit].year = year
    positions = load_year_positions(session, by_year_id, all_sheets=False)
    statuses = reported_statuses(session, by_year_id, today)
    for year in years:
        overview = by_year_id[year.id]
        position = positions[year.id]
        overview.own = money_from_ledger(position)
        overview.carry_over = _carry_over(position)
        overview.awaits_year_end = today > last_day(year) and position.basis is not None and not position.settled
        overview.is_settled = today > last_day(year) and position.settled
        overview.outdated_lapses = position.outdated_lapses
        overview.lapsed_contract = position.total.lapsed_contract
        overview.disputed = position.disputed_projects
    for project in session.scalars(
        select(YearProject).where(YearProject.year_id.in_(by_year_id)).order_by(YearProject.id)
    ):
        row = ProjectSummary.of(project, positions[project.year_id], statuses.get(project.id))
        by_year_id[project.year_id].projects[project.id] = row
    return list(overviews.values())


def money_from_national_report(report: NationalReport | None, unit: str) -> UnitMoney | None:
    """Return a unit's money according to a report of the Comptroller General."""
    if report is None or (figures := report.units.get(unit)) is None:
        return None
    return UnitMoney(
        figures.budget, figures.paid, figures.committed, figures.uncommitted, as_of=report.as_of, report=report
    )


def money_from_ledger(position: YearPosition) -> UnitMoney | None:
    """Return a unit's money according to its own ledger."""
    dates = position.dates
    if (day := dates.get("paid") or dates.get("committed") or dates.get("budget")) is None:
        return None
    return UnitMoney(
        **asdict(budget_breakdown(position)),
        as_of=day,
        days=position.spending_days,
        without_source=position.total.unreported,
    )


def _carry_over(position: YearPosition) -> CarryOver | None:
    if not position.total.carried:
        return None
    unpaid = sum(money.still_carried for money in position.year_end_positions.values())
    return CarryOver(position.total.carried, unpaid, position.carry_until)
