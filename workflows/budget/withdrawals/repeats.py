"""Finds the later reports that repeat a figure of an entry.

The report form suggests the last figures, so a repeated one may be a confirmation or a copy of the mistake. Only the
person who withdraws the entry can say which.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.reported_amounts import ReportedAmount
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.lines import assigned_lines
from saanphaen.workflows.budget.ledger.models import ContractVersion, LedgerRecord, LedgerStatement, YearProject
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.states import ReportSource
from saanphaen.workflows.budget.monitoring.reports.status import stated_progress


@dataclass(frozen=True, slots=True)
class Repeat:
    """The reports that repeat one amount of an activity, or a project's progress if `activity_id` is None."""

    name: str
    reports: Sequence[ProgressReport]
    activity_id: int | None = None
    amount: ReportedAmount = ReportedAmount.BOTH
    satang: int = 0

    @property
    def key(self) -> str:
        """Identifies the question whether the figure stands."""
        return f"repeat_{self.reports[0].id}_{self.activity_id or 0}{self.amount}"


class _Stated(NamedTuple):
    """A figure in the order of the dates. `report_id` is None for a sheet, which copies nothing from a form."""

    value: object
    report_id: int | None
    is_withdrawn: bool


def find_repeats(session: Session, records: Sequence[LedgerRecord]) -> list[Repeat]:
    """Return the repeats of the figures that these rows of one year introduced."""
    reports = [record for record in records if isinstance(record, ProgressReport)]
    return [*_repeated_progress(session, reports), *_repeated_amounts(session, records)] if records else []


def _repeating_ids(figures: Iterable[_Stated], previous: object = None) -> list[int]:
    """Return the ids of the reports that keep a value which only a withdrawn figure had introduced."""
    report_ids = []
    is_doubtful = False
    for value, report_id, is_withdrawn in figures:
        if value is None:
            continue
        if value != previous:
            previous, is_doubtful = value, is_withdrawn
        elif is_doubtful and not is_withdrawn:
            is_doubtful = report_id is not None
            report_ids += [report_id] if report_id else []
    return report_ids


def _repeated_progress(session: Session, withdrawn: Sequence[ProgressReport]) -> Iterator[Repeat]:
    if not withdrawn:
        return
    year_id = withdrawn[0].year_id
    withdrawn_ids = {report.id for report in withdrawn}
    spans = load_spans(session, [year_id])
    year_ids = {year_id, *(year.year_id for year in spans.sharing_progress([year_id]))}
    of_sheets = select(ProgressReport.id).filter_by(source=ReportSource.SHEET)
    sheet_ids = set(session.scalars(of_sheets.where(ProgressReport.year_id.in_(year_ids))))
    by_work: defaultdict[int, list[_Stated]] = defaultdict(list)
    for _year, project_id, report_id, _day, milestone, percent, *_rest in stated_progress(
        session, [year_id], dt.date.max, spans
    ):
        first_id = spans.work[project_id].years[0].id if project_id in spans.work else project_id
        value = milestone if percent is None else percent
        by_work[first_id].append(
            _Stated(value, None if report_id in sheet_ids else report_id, report_id in withdrawn_ids)
        )
    for project_id, figures in by_work.items():
        if report_ids := _repeating_ids(figures):
            yield Repeat(session.get_one(YearProject, project_id).name, _reports(session, report_ids))


def _repeated_amounts(session: Session, records: Sequence[LedgerRecord]) -> Iterator[Repeat]:
    position = load_year_position(session, records[0].year_id)
    report_ids = {record.id for record in records if isinstance(record, ProgressReport)}
    sheet_days = _sheet_days(session, records)
    for activity_id in position.reported:
        spending = position.spending_of(activity_id)
        sources = [figure.report_id for figure in spending.figures]
        are_withdrawn = [
            figure.report_id in report_ids if figure.report_id else figure.as_of in sheet_days[activity_id]
            for figure in spending.figures
        ]
        for amount, values, contract_repeats in (
            (ReportedAmount.PAID, [figure.paid for figure in spending.figures], []),
            (ReportedAmount.TOTAL, spending.stated_totals, _repeating_contracts(spending, records)),
        ):
            repeating_ids = {*_repeating_ids(map(_Stated, values, sources, are_withdrawn), 0), *contract_repeats}
            ids_by_value = defaultdict(list)
            for value, report_id in zip(values, sources, strict=True):
                if report_id and report_id in repeating_ids:
                    ids_by_value[value or 0].append(report_id)
            for satang, ids in ids_by_value.items():
                yield Repeat(position.activity_names[activity_id], _reports(session, ids), activity_id, amount, satang)


def _repeating_contracts(spending: ActivitySpending, records: Sequence[LedgerRecord]) -> list[int]:
    """Return the ids of the reports whose total is just the contracts of its day, with a withdrawn version."""
    return [
        figure.report_id
        for version in records
        if isinstance(version, ContractVersion)
        for share in spending.shares
        if share.contract.id == (version.first_id or version.id)
        for figure, total in zip(spending.figures, spending.stated_totals, strict=True)
        if figure.report_id
        and figure.as_of >= (version.changed_on or version.signed_on)
        and share.amount(figure.as_of)
        and total == spending.contracted(figure.as_of)
    ]


def _sheet_days(session: Session, records: Sequence[LedgerRecord]) -> defaultdict[int, set[dt.date]]:
    """Return the days for which the spending statements among the records state figures, by activity id."""
    statements = [row for row in records if isinstance(row, LedgerStatement) and row.kind == StatementKind.SPENDING]
    lines = assigned_lines(session, statements) if statements else {}
    days = defaultdict(set)
    for statement in statements:
        for assigned in lines[statement.id]:
            for activity_id in assigned.portions:
                days[activity_id].add(assigned.line.as_of or statement.as_of)
    return days


def _reports(session: Session, report_ids: Collection[int]) -> Sequence[ProgressReport]:
    query = select(ProgressReport).where(ProgressReport.id.in_(report_ids))
    return session.scalars(query.order_by(ProgressReport.as_of, ProgressReport.id)).all()
