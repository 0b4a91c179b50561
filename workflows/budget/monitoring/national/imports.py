"""Imports the Comptroller General's weekly report on the spending of all provinces and clusters.

The import's `scope` is the unit for which the report counts, or the nation.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.monitoring.national.commands import record_report
from saanphaen.workflows.budget.monitoring.national.figures import NationalReport, SpendingFigures
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import start_of_fiscal_year, why_not_record_date
from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.imports.codec import build, dump, parse
from saanphaen.workflows.imports.errors import QuestionsOpen
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.store import ParsedFile, mark_applied, require_ready

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import SpendingFile


@dataclass(frozen=True, slots=True)
class ReportRecord:
    """The report that an import added, if any."""

    report_id: int | None


def read_report(
    content: bytes,
    scope: str,
    now: dt.datetime,
    *,
    sheet_name: str | None = None,
    money_unit: str | None = None,
    as_of: str | None = None,
    with_hidden: bool = False,
) -> ParsedFile:
    """Read an upload. Raise `FileUnreadable` unless it has a possible date and includes the importing unit."""
    from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import invalid_report_error, read_spending

    file = read_spending(content, sheet_name=sheet_name, money_unit=money_unit, as_of=as_of, with_hidden=with_hidden)
    if days := file.notices.get("several_dates"):
        raise invalid_report_error("several_dates", days)
    if file.as_of is None or file.fiscal_year is None:
        raise invalid_report_error("no_date")
    year_start = start_of_fiscal_year(to_buddhist_year(file.fiscal_year))
    if why_not_record_date(file.as_of, day_of(now), year_start, field="as_of"):
        raise invalid_report_error("date")
    is_incomplete = scope == NATION and "missing_units" in file.notices
    if is_incomplete or scope not in {NATION, *(line.unit for line in file.lines)}:
        raise invalid_report_error("missing_units", file.notices.get("missing_units", "") if scope == NATION else scope)
    return ParsedFile(dump(file), rows=len(file.lines))


def load_report_preview(stored: StoredImport) -> tuple[SpendingFile, int, NationalReport]:
    """Return an import's file, its fiscal year (B.E.) and the report that it would add."""
    from saanphaen.workflows.imports.readers.kinds.budget.spending.reader import SpendingFile

    file = build(parse(stored.content), SpendingFile)
    assert file.as_of is not None
    assert file.fiscal_year is not None
    units = {}
    for line in file.lines:
        capital = line.amounts.get("capital")
        units[line.unit] = SpendingFigures(*line.amounts["all"], SpendingFigures(*capital) if capital else None)
    return file, to_buddhist_year(file.fiscal_year), NationalReport(0, stored.scope, file.as_of, stored.name, units)


def apply_report(uow: UnitOfWork, stored: StoredImport, *, is_confirmed: bool = False) -> None:
    """Record a previewed report, unless its figures are already recorded. Doubtful ones must have been confirmed."""
    require_ready(stored)
    file, year, new_report = load_report_preview(stored)
    if file.doubts and not is_confirmed:
        raise QuestionsOpen(keys=list(file.doubts))
    report = record_report(
        uow, new_report.scope, year, new_report.as_of, new_report.units, file_name=stored.name, targets=file.targets
    )
    outcome = {"created": report is not None, "units": len(new_report.units), "fiscal_year": year}
    mark_applied(stored, outcome=outcome, rejected="", now=uow.now)
    stored.undo = dump(ReportRecord(report.id if report else None))
