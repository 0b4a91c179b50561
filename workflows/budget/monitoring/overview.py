"""Gathers the money, progress and indicators of one or many units for a fiscal year."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field
from decimal import Decimal

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.balances import YearPosition, positions_of
from workflows.budget.ledger.errors import BudgetNotFound
from workflows.budget.ledger.follow_up import carry_over_limits, last_day
from workflows.budget.ledger.lines import is_in_use
from workflows.budget.ledger.models import BudgetYear, YearProject
from workflows.budget.ledger.permissions import BudgetAccess
from workflows.budget.monitoring.indicators import PlanIndicators, State, indicators_for
from workflows.budget.monitoring.national.figures import Report, latest_reports
from workflows.budget.monitoring.national.models import SpendingReport
from workflows.budget.monitoring.reports.status import Status, is_followed, statuses_of
from workflows.organization.geography import NATION, clusters, containing_units, provinces
from workflows.organization.structure.installation_scope import served


@dataclass(frozen=True, slots=True)
class Money:
    """A unit's satang according to one source. None means that the source does not say."""

    as_of: dt.date
    budget: int | None
    paid: int | None
    committed: int | None
    uncommitted: int | None
    lost: int | None = None  # returned or lapsed
    report: Report | None = None  # the Comptroller General's; None for the unit's own records
    unreported: int = 0  # the budget without spending data
    days: Sequence[dt.date] = ()  # all dates of the own figures, in order

    @property
    def used(self) -> int | None:
        """What is paid or committed."""
        return None if self.paid is None or self.committed is None else self.paid + self.committed

    @property
    def explained(self) -> int:
        """What is known to be paid, committed or uncommitted."""
        return sum(filter(None, (self.paid, self.committed, self.uncommitted)))

    def percent(self, name: str) -> Decimal | None:
        """Return an amount as a share of the budget."""
        amount = getattr(self, name)
        return Decimal(amount) * 100 / self.budget if amount is not None and self.budget else None


@dataclass(frozen=True, slots=True)
class CarryOver:
    """The satang carried into the next year, their unpaid part, and the last day for paying it."""

    amount: int
    unpaid: int
    until: dt.date


@dataclass(slots=True)
class Overview:
    """What is known about a unit's year."""

    unit: str
    fiscal_year: int
    control: Money | None
    indicators: PlanIndicators | None
    year: BudgetYear | None = None
    own: Money | None = None
    carry_over: CarryOver | None = None
    awaits_year_end: bool = False  # the year is over, and nobody has decided on its unpaid money
    funded: dict[int, Status | None] = field(default_factory=dict)  # by project id; None if never reported

    @property
    def money(self) -> Money | None:
        """The newer source that states payments. On the same day, it is the Comptroller General's."""
        sources = filter(None, (self.control, self.own))
        return max(sources, key=lambda one: (one.paid is not None, one.as_of), default=None)

    @property
    def reported(self) -> dict[int, Status]:
        """The statuses of the funded projects that have a report."""
        return {key: status for key, status in self.funded.items() if status}

    @property
    def judged(self) -> dict[int, Status]:
        """The statuses that tell whether a project is late."""
        return {key: status for key, status in self.reported.items() if status.late or not status.stale}

    @property
    def reported_on(self) -> dt.date | None:
        """The day of the latest progress report."""
        return max((one.as_of for one in self.reported.values()), default=None)

    @property
    def knows_delays(self) -> bool:
        """Whether any report allows a judgement. A sheet with percentages but no dates does not."""
        statuses = self.judged.values()
        is_over = bool(statuses) and all(one.closed for one in statuses)
        return is_over or any(one.expected_end or one.late for one in statuses)

    @property
    def indicator_counts(self) -> tuple[int, int]:
        """How many indicators are on track, and how many have enough data to tell."""
        states = [one.state for one in self.indicators.rows] if self.indicators else []
        return states.count(State.ON_TRACK), states.count(State.ON_TRACK) + states.count(State.BEHIND)

    @property
    def late(self) -> list[tuple[int, Status]]:
        """The late projects' ids and statuses, the longest delay first."""
        return sorted((one for one in self.reported.items() if one[1].late), key=lambda one: -one[1].days_late)


def readable_units(session: Session, access: BudgetAccess) -> list[str]:
    """Return the units that the installation serves and the person may read."""
    area = served(session)
    units = (one for one in (*clusters(), *provinces()) if area in containing_units(one))
    return [one for one in units if access.may_read(one)]


def years_with_data(session: Session, units: Sequence[str]) -> set[int]:
    """Return the fiscal years for which any of the units has a budget year or a national report."""
    reports = select(SpendingReport.fiscal_year).filter_by(withdrawn_at=None)
    years = select(BudgetYear.fiscal_year).where(BudgetYear.unit.in_(units), is_in_use())
    return set(session.scalars(years.union(reports.where(SpendingReport.scope.in_([*units, NATION])))))


def overviews_of(
    session: Session, access: BudgetAccess, units: Sequence[str], fiscal_year: int, today: dt.date, *, scope: str = ""
) -> list[Overview]:
    """Return an overview for each unit. The national report that `scope` sees is preferred, so that dates agree.

    Raises:
        BudgetNotFound: A unit is unknown, or the person may not read it.
    """
    if not all((one in provinces() or one in clusters()) and access.may_read(one) for one in units):
        raise BudgetNotFound(fiscal_year=fiscal_year)
    reports = latest_reports(session, {*units, scope}, fiscal_year)
    plans = indicators_for(session, units, fiscal_year)
    shared = reports.get(scope) if scope else None
    found = {
        unit: Overview(
            unit, fiscal_year, control_money(shared, unit) or control_money(reports.get(unit), unit), plans.get(unit)
        )
        for unit in units
    }
    wanted = select(BudgetYear).filter_by(fiscal_year=fiscal_year).where(BudgetYear.unit.in_(units), is_in_use())
    years, by_id = session.scalars(wanted).all(), {}
    for year in years:
        by_id[year.id] = found[year.unit]
        found[year.unit].year = year
    positions, statuses = positions_of(session, by_id), statuses_of(session, by_id, today)
    for year in years:
        overview, position = by_id[year.id], positions[year.id]
        overview.own, overview.carry_over = own_money(position), _carry_over(year, position)
        overview.awaits_year_end = today > last_day(year) and position.basis is not None and not position.settled
    for project in session.scalars(select(YearProject).where(YearProject.year_id.in_(by_id)).order_by(YearProject.id)):
        if is_followed(project, positions[project.year_id].projects.get(project.id)):
            by_id[project.year_id].funded[project.id] = statuses.get(project.id)
    return list(found.values())


def control_money(report: Report | None, unit: str) -> Money | None:
    """Return a unit's money according to a report of the Comptroller General."""
    if report is None or (one := report.units.get(unit)) is None:
        return None
    return Money(report.as_of, one.budget, one.paid, one.committed, one.uncommitted, report=report)


def own_money(position: YearPosition) -> Money | None:
    """Return a unit's money according to its own ledger."""
    total, dates = position.total, position.dates
    if (day := dates.get("paid") or dates.get("committed") or dates.get("budget")) is None:
        return None
    uncommitted = None if total.paid is None or total.committed is None else total.uncommitted
    lost = total.lapsed + total.returned
    amounts = total.budget, total.paid, total.committed, uncommitted, lost
    return Money(day, *amounts, unreported=total.unreported, days=position.spending_days)


def _carry_over(year: BudgetYear, position: YearPosition) -> CarryOver | None:
    if not position.total.carried:
        return None
    unpaid = sum(one.still_carried for one in (*position.activities.values(), position.outside_activities))
    return CarryOver(position.total.carried, unpaid, position.extended_until or carry_over_limits(year)[0])
