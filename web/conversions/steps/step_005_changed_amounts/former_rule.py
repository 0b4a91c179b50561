"""A frozen copy of how version 1.0.0 combined reports, sheets and contracts. Only the upgrade's comparison uses it.

An office typed its total without the recorded contracts, and said of each new contract whether a known total included
it. The newer of the office's figure and the sheet's counted.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.balances.loading import load_budgets
from saanphaen.workflows.budget.ledger.balances.spending import derive_spending
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending, Spent
from saanphaen.workflows.budget.ledger.contracts.values import PlacedShare
from saanphaen.workflows.budget.ledger.models import ContractVersion, ReportedSpending
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure
from saanphaen.workflows.core.fiscal_years import fiscal_year_end, fiscal_year_start

_DAY: Final = dt.timedelta(days=1)


class _Figure(NamedTuple):
    """A sheet's or an office's figure. `paid_on` is the older date of the payments, if a contract changed later."""

    as_of: dt.date
    committed: int | None
    paid: int | None
    report_id: int = 0
    contracted: int = 0
    paid_on: dt.date | None = None
    signed_late: int = 0  # What contracts have added after the end of the fiscal year.

    @property
    def used(self) -> int:
        return (self.committed or 0) + (self.paid or 0)


class _Share(NamedTuple):
    """A share, with what was noted when its contract was recorded and withdrawn."""

    placed: PlacedShare
    included_on: dt.date | None
    last_report: int
    last_report_at_withdrawal: int

    def is_included(self, day: dt.date) -> bool:
        """Return whether the office has said that a total of this day contains the contract."""
        return self.included_on is not None and day >= min(self.included_on, self.placed.contract.terms.signed_on)

    def highest(self, until: dt.date) -> int:
        contract = self.placed.contract
        until = max(until, contract.terms.signed_on)
        return max(contract.commitments(day)[self.placed.key] for day in contract.days if day <= until)

    def explained(self, day: dt.date) -> int:
        """Return how much of a day's total the share can explain. The total may precede a change of the same day."""
        if self.is_included(day):
            day = max(day, self.placed.contract.terms.signed_on)
        return max(self.placed.amount(day), self.placed.amount(day - _DAY))


@dataclass(frozen=True, slots=True)
class _FormerSpending(ActivitySpending):
    """An activity's spending as version 1.0.0 calculated it.

    `history` has the figure that counted after each day with a sheet, a report or a contract change, oldest first.
    """

    history: Sequence[_Figure] = ()

    @override
    def on(self, day: dt.date = dt.date.max, *, compare_totals: bool = True) -> Spent:
        return _spent(_figure_on(self.history, day))

    @override
    def closing(self, last_day: dt.date, recorded_on: dt.date) -> Spent:
        stated = [figure for figure in self.history if figure.committed is not None]
        following = next((figure for figure in stated if (figure.paid_on or figure.as_of) >= last_day), None)
        if following and following.as_of <= recorded_on:
            return _spent(following._replace(committed=(following.committed or 0) - following.signed_late))
        before = _figure_on(stated, last_day)
        paid = _figure_on(self.history, last_day).paid or 0
        return _spent(before._replace(paid=paid, committed=min(before.committed or 0, before.used - paid)))


def former_position(session: Session, year_id: int) -> YearPosition:
    """Return a year's position as version 1.0.0 calculated it."""
    year = load_budgets(session, [year_id])[year_id]
    query = select(ReportedSpending).filter_by(year_id=year_id, is_withdrawal=False)
    rows = {(row.report_id, row.activity_id): row for row in session.scalars(query)}
    for activity_id in year.activities:
        reports = [rows[report.report_id or 0, activity_id] for report in year.reported.get(activity_id, ())]
        shares = [_load_share(session, placed) for placed in year.contracts.by_activity.get(activity_id, ())]
        sheets = {day: _Figure(*figure[:3]) for day, figure in year.sheet_history(activity_id).items()}
        office = _office_figures(reports, shares, sheets)
        imported = _Figure(*year.imported[activity_id][:3]) if activity_id in year.imported else None
        current = _reconcile(office[-1], imported) if office else imported
        facts = year.spending_of(activity_id)
        year.spending[activity_id] = _FormerSpending(facts.figures, facts.shares, (), _history(office, sheets, current))
    derive_spending(year)
    return year


def _load_share(session: Session, placed: PlacedShare) -> _Share:
    first = session.get_one(ContractVersion, placed.contract.id)
    withdrawals = select(ContractVersion.last_report).filter_by(first_id=first.id)
    withdrawals = withdrawals.where(ContractVersion.withdraws_id.is_not(None)).order_by(ContractVersion.id.desc())
    return _Share(placed, first.included_on, first.last_report, session.scalar(withdrawals.limit(1)) or 0)


def _spent(figure: _Figure) -> Spent:
    return Spent(
        SpendingFigure(figure.paid_on or figure.as_of, figure.committed, figure.paid, figure.report_id or None)
    )


def _figure_on(history: Sequence[_Figure], day: dt.date) -> _Figure:
    return next((figure for figure in reversed(history) if figure.as_of <= day), _Figure(day, None, None))


def _history(office: Sequence[_Figure], sheets: Mapping[dt.date, _Figure], current: _Figure | None) -> list[_Figure]:
    if current is None:
        return []
    current = current._replace(as_of=current.paid_on or current.as_of)
    reports = {figure.as_of: figure for figure in office}
    *earlier_days, last_day = sorted({*reports, *sheets, current.as_of})
    history = []
    report: _Figure | None = None
    sheet: _Figure | None = None
    for day in earlier_days:
        report = reports.get(day, report)
        sheet = sheets.get(day, sheet)
        if figure := _reconcile(report, sheet) if report else sheet:
            history.append(figure._replace(as_of=day))
    return [*history, current._replace(as_of=last_day)]


def _reconcile(reported: _Figure, imported: _Figure | None) -> _Figure:
    if imported is None or imported.as_of <= reported.as_of or (imported.paid is None and imported.committed is None):
        return reported
    paid = reported.paid if imported.paid is None else imported.paid
    committed = max(0, reported.used - (paid or 0)) if imported.committed is None else imported.committed
    return _Figure(imported.as_of, committed, paid, signed_late=reported.signed_late)


def _office_figures(
    rows: Sequence[ReportedSpending], shares: Sequence[_Share], sheets: Mapping[dt.date, _Figure]
) -> list[_Figure]:
    """Return one figure for each report, and one for each other day on which a share changed."""
    reports = [
        _Figure(row.as_of, max(0, row.contracted - row.paid), row.paid, row.report_id, row.contracted) for row in rows
    ]
    if not shares:
        return reports
    typed = [(report, _other_commitments(row, reports, shares)) for row, report in zip(rows, reports, strict=True)]
    figures = [_with_shares(report, other, shares) for report, other in typed]
    days = {
        max(day, fiscal_year_start(share.placed.key.fiscal_year))
        for share in shares
        for day in share.placed.contract.days
        if share.placed.amount(day) != share.placed.amount(day - _DAY)
    }
    for day in days - {report.as_of for report in reports}:
        earlier = [(report, other) for report, other in typed if report.as_of < day]
        source, other = earlier[-1] if earlier else (_Figure(day, 0, 0), 0)
        sheet = next((sheets[dated] for dated in sorted(sheets, reverse=True) if dated <= day), None)
        if sheet and (sheet.paid, sheet.committed) != (None, None) and (not earlier or sheet.as_of > source.as_of):
            source = sheet._replace(paid=source.paid) if sheet.paid is None else sheet
            unexplained = source.used - sum(share.explained(sheet.as_of) for share in shares)
            other = max(unexplained, other if sheet.committed is None else 0)
        figures.append(_with_shares(source._replace(as_of=day, paid_on=source.as_of), other, shares))
    return sorted(figures, key=lambda figure: figure.as_of)


def _with_shares(figure: _Figure, other: int, shares: Sequence[_Share]) -> _Figure:
    last_day = fiscal_year_end(shares[0].placed.key.fiscal_year)
    total = sum(share.placed.amount(figure.as_of) for share in shares)
    in_time = sum(share.placed.amount(min(figure.as_of, last_day)) for share in shares)
    return figure._replace(committed=max(0, other + total - (figure.paid or 0)), signed_late=max(0, total - in_time))


def _other_commitments(row: ReportedSpending, reports: Sequence[_Figure], shares: Sequence[_Share]) -> int:
    """Return the part of a report that no contract explains."""
    other = row.contracted
    placed_ids = {share.placed.contract.id for share in shares if not share.placed.contract.is_withdrawn}
    for contract_id, amount in row.uncovered_shares or ():
        if contract_id in placed_ids and amount <= other:
            other -= amount
    for share in (share for share in shares if share.is_included(row.as_of)):
        if not share.placed.contract.is_withdrawn:
            other -= _included_amount(share, row, reports) if row.report_id <= share.last_report else 0
        elif share.last_report < row.report_id <= share.last_report_at_withdrawal:
            totals = [report.contracted for report in reports if report.report_id <= share.last_report]
            other += min([share.highest(row.as_of), *totals[-1:]])
    if not placed_ids:
        return other
    return max(0, other, row.paid - sum(share.explained(row.as_of) for share in shares))


def _included_amount(share: _Share, row: ReportedSpending, reports: Sequence[_Figure]) -> int:
    """Return the share that a typed total contains. An office may have overlooked a cut."""
    if row.contracted == share.highest(row.as_of):
        return row.contracted
    repeated = (report for report in reports if report.as_of <= row.as_of and report.contracted == row.contracted)
    return max(share.explained(report.as_of) for report in repeated)
