"""Queries on the Comptroller General's weekly spending reports.

These national accounts are the control totals with which a unit's own records are compared. Callers check who may read
a unit's pages.

A unit sees the reports that it imported itself and those that a national office imported.
"""

from __future__ import annotations

import datetime as dt
import statistics
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport, UnitSpending
from saanphaen.workflows.core.places.geography import NATION, clusters

EXPENSES: Final = ("all", "current", "capital")
MEASURES: Final = ("paid", "used")  # "used" is paid plus committed (การใช้จ่าย)
NEWEST_FIRST: Final = (SpendingReport.as_of.desc(), (SpendingReport.scope == NATION).desc(), SpendingReport.id.desc())


@dataclass(frozen=True, slots=True)
class SpendingFigures:
    """A unit's money in satang. `committed` is under contract or reserved, and not yet paid."""

    budget: int
    committed: int
    paid: int
    capital: SpendingFigures | None = None

    @property
    def uncommitted(self) -> int:
        """The budget that is neither paid nor committed."""
        return self.budget - self.committed - self.paid

    def part(self, expense: str) -> SpendingFigures | None:
        """Return all, current or capital expenditure, or None if the report does not split them."""
        if expense == "all":
            return self
        if expense == "capital" or (capital := self.capital) is None:
            return self.capital
        return SpendingFigures(
            self.budget - capital.budget, self.committed - capital.committed, self.paid - capital.paid
        )

    def percent(self, measure: str = "used", expense: str = "all") -> Decimal | None:
        """Return the share of the budget that is paid or used, or None without a budget."""
        part = self.part(expense)
        if part is None or part.budget <= 0:
            return None
        return Decimal(part.paid + (part.committed if measure == "used" else 0)) * 100 / part.budget


class AmountComparison(NamedTuple):
    """One amount according to the office and to the Comptroller General."""

    own: int | None
    control: int | None

    @property
    def difference(self) -> int | None:
        """The office's amount less the Comptroller General's."""
        return None if self.own is None or self.control is None else self.own - self.control


def compare_with_control(
    ledger_breakdown: BudgetBreakdown, control: SpendingFigures | None
) -> dict[str, AmountComparison]:
    """Compare the amounts that both the unit's ledger and the Comptroller General's report state.

    The Comptroller General does not separate uncommitted money from returned and lapsed money, so it is compared only
    while there is neither.
    """
    names = ["budget", "paid", "committed"]
    if not (ledger_breakdown.returned or ledger_breakdown.lapsed):
        names.append("uncommitted")
    return {name: AmountComparison(getattr(ledger_breakdown, name), getattr(control, name, None)) for name in names}


@dataclass(frozen=True, slots=True)
class PeerRank:
    """The rank of a province among provinces, or a cluster among clusters. Rank 1 has the highest share."""

    percent: Decimal
    median: Decimal
    rank: int
    count: int


@dataclass(frozen=True, slots=True)
class NationalReport:
    """The figures of all units on one day."""

    id: int
    scope: str
    as_of: dt.date
    file_name: str
    units: Mapping[str, SpendingFigures]

    def peers(self, unit: str, measure: str = "used", expense: str = "all") -> dict[str, Decimal]:
        """Return the shares of the units of the same kind, including the unit itself."""
        all_clusters = clusters()
        same_kind = {
            code: figures for code, figures in self.units.items() if (code in all_clusters) == (unit in all_clusters)
        }
        return {
            code: share
            for code, figures in same_kind.items()
            if (share := figures.percent(measure, expense)) is not None
        }

    def rank_among_peers(self, unit: str, measure: str = "used", expense: str = "all") -> PeerRank | None:
        """Return a unit's rank and its peers' median, or None if the unit or all of its peers are missing."""
        shares = self.peers(unit, measure, expense)
        if unit not in shares or len(shares) == 1:
            return None
        ahead = sum(share > shares[unit] for share in shares.values())
        return PeerRank(shares[unit], statistics.median(shares.values()), ahead + 1, len(shares))


_UNIT_FIGURES_CACHE: Final = Cache[str, Mapping[str, SpendingFigures]](20_000, weigh=len)


def reports_visible_to(scopes: Collection[str], fiscal_year: int) -> ColumnElement[bool]:
    """Return the condition for a year's reports that count for any of these units."""
    in_scope = SpendingReport.scope.in_({*scopes, NATION})
    return (SpendingReport.fiscal_year == fiscal_year) & in_scope & SpendingReport.withdrawn_at.is_(None)


def latest_reports(
    session: Session, scopes: Collection[str], fiscal_year: int, until: dt.date = dt.date.max
) -> dict[str, NationalReport]:
    """Return the newest report that each unit sees. On the same date, a national office's import counts."""
    newest_first_rank = func.row_number().over(partition_by=SpendingReport.scope, order_by=NEWEST_FIRST).label("place")
    ranked = select(SpendingReport.id, newest_first_rank).where(
        reports_visible_to(scopes, fiscal_year), SpendingReport.as_of <= until
    )
    newest = ranked.subquery()
    query = select(SpendingReport).join(newest, newest.c.id == SpendingReport.id).where(newest.c.place == 1)
    reports: dict[str, NationalReport] = {}
    for row in session.scalars(query.order_by(*NEWEST_FIRST)).all():
        report = NationalReport(row.id, row.scope, row.as_of, row.file_name, _load_unit_figures(session, row))
        if row.scope == NATION:
            return dict.fromkeys(scopes, report) | reports
        reports[row.scope] = report
    return reports


def latest_report(
    session: Session, scope: str, fiscal_year: int, until: dt.date = dt.date.max
) -> NationalReport | None:
    """Return the newest report that a unit, or the nation, sees."""
    return latest_reports(session, [scope], fiscal_year, until).get(scope)


def national_spending_history(session: Session, unit: str, fiscal_year: int) -> dict[dt.date, SpendingFigures]:
    """Return a unit's figures on the date of each report, the oldest first."""
    query = select(SpendingReport.as_of, UnitSpending).join(UnitSpending)
    query = query.where(reports_visible_to([unit], fiscal_year), UnitSpending.unit == unit).order_by(*NEWEST_FIRST)
    return {day: _figures_from_row(row) for day, row in reversed(session.execute(query).all())}


def _load_unit_figures(session: Session, report: SpendingReport) -> Mapping[str, SpendingFigures]:
    query = select(UnitSpending).filter_by(report_id=report.id).order_by(UnitSpending.unit)
    return _UNIT_FIGURES_CACHE.get_or_load(
        report.sha256, lambda: {row.unit: _figures_from_row(row) for row in session.scalars(query)}
    )


def _figures_from_row(row: UnitSpending) -> SpendingFigures:
    capital = None
    if row.capital_budget is not None:
        capital = SpendingFigures(row.capital_budget, row.capital_committed or 0, row.capital_paid or 0)
    return SpendingFigures(row.budget, row.committed, row.paid, capital)
