"""Finds the fiscal year, the reporting date and the expected end of each row in a progress sheet."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from saanphaen.workflows.core.typed_values.dates import PartialDate, month_number
from saanphaen.workflows.imports.readers.budget_names import category_of
from saanphaen.workflows.imports.readers.figures import YEAR, RowCells
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.progress import headings, periods
from saanphaen.workflows.imports.readers.kinds.budget.progress.cells import TableCells
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.date_order import month_first_columns
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.figure_dates import stated_date_in
from saanphaen.workflows.imports.readers.values.years import read_year

# Matches a heading that may name another budget year, such as "2. เงินกันปี 2568" (money carried over from 2568).
_YEAR_SECTION: Final = re.compile(r"[\d. ]*(?:เงินกัน|งบ|ปีงบ)")


class RowDates:
    """Dates a row by its own cells, or else by its table. `target_year` is the import's fiscal year, C.E."""

    def __init__(
        self,
        table: TableCells,
        interpreter: Interpreter,
        findings: list[ReaderFinding],
        target_year: int | None,
        *,
        is_only_table: bool,
    ) -> None:
        self._table = table
        self._findings = findings
        date_columns = [*table.columns["expected_end"], *table.columns["month"]]
        self._month_first = month_first_columns(table.guesses.table, date_columns, interpreter)
        years = set(filter(None, map(self._year_of, table.rows)))
        months = [date_range.last for row in table.rows if table.month_columns and (date_range := self._month(row))]
        # GFMIS, the government's accounting system, writes October to December with the fiscal year. Offices write
        # them with the calendar year.
        years = years or {last_day.year for last_day in months if last_day.month < FIRST_FISCAL_MONTH}
        paid_columns = table.figures.columns[headings.PAID]
        period = periods.table_period(
            table.guesses, paid_columns, table.notes, years, target_year, is_only_table=is_only_table
        )
        self._year, self._day, self.stated_month, self._dates = period
        self._has_years = self._year in years

    def fiscal_year(self, cells: RowCells) -> int | None:
        """Return a row's fiscal year. Its own cell counts only if some row names the table's year."""
        row_year = self._year_of(cells) if self._has_years else None
        return row_year or self._year

    def as_of(self, cells: RowCells, year: int | None) -> dt.date | None:
        """Return the date to which a row's figures refer, and report unreadable period cells."""
        date_range = self._month(cells)
        month_text = self._table.text(cells, "month")
        quarter = self._table.text(cells, "quarter")
        if date_range and self._table.has_report_dates:
            return min(date_range.last, self._day or date_range.last)
        month = date_range.last.month if date_range else month_text and month_number(month_text)
        month = month or periods.quarter_month(f"Q {periods.plain_number(quarter)}")
        for field, text, value in (
            ("quarter", quarter, month),
            ("month", month_text, month),
            (YEAR, self._table.text(cells, YEAR), year),
        ):
            if text and not value:
                self._findings.append(ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=field, text=text[:80]))
        if year and month:
            return periods.month_end(year, month)
        return date_range.last if date_range else self._day

    def expected_end(self, cells: RowCells) -> PartialDate | None:
        """Return a row's end date. An expected date takes precedence over the contract's date."""
        columns = [
            column for column in self._table.guesses.table.columns if column.at in self._table.columns["expected_end"]
        ]
        # "คาด" means "expected".
        for index in (column.at for column in sorted(columns, key=lambda column: "คาด" not in column.heading)):
            if date_range := read_date_cell(cells.values.get(index), month_first=index in self._month_first):
                return date_range
            if index in cells.values and (text := self._table.reader.text(cells, index, "expected_end")):
                self._findings.append(
                    ReaderFinding(code=Code.UNREADABLE, at=cells.at, field="expected_end", text=text[:80])
                )
        return None

    def dates_of(self, line: ProgressLine) -> Sequence[StatedDate]:
        """Return the cells that date a row: its own month or quarter, or else those of the table."""
        if line.as_of is None or line.as_of == self._day:
            return self._dates
        cells = next(row for row in self._table.rows if row.at == line.at)
        column = next(
            (at for name in ("month", "quarter") for at in self._table.columns[name] if at in cells.texts), None
        )
        text = "" if column is None else cells.texts[column]
        return [stated_date_in((text, CellRef(line.at.sheet, line.at.row, column)), line.as_of)]

    def apply_section_periods(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Apply the headings within a table that name another year, or a quarter for which the projects repeat."""
        by_row = {line.at: line for line in lines}
        year: int | None = None
        month: int | None = None
        # The projects count as repeating if at most two thirds of the lines are distinct.
        repeats = 3 * len({line.identity for line in lines}) <= 2 * len(lines)
        for cells in self._table.rows:
            if line := by_row.get(cells.at):
                line_year = year or line.year
                day = periods.month_end(line_year, month) if line_year and month else line.as_of
                by_row[cells.at] = replace(line, year=line_year, as_of=day and min(day, line.as_of or day))
            elif _YEAR_SECTION.match(text := " ".join(cells.texts.values())) and not self._has_years:
                year = periods.named_year(text) or (year if category_of(text) else None)
            elif repeats and len(cells.texts) == 1:
                month = periods.quarter_month(text) or month
        return list(by_row.values())

    def _year_of(self, cells: RowCells) -> int | None:
        # Remove number formatting from a year, as in "2,569.00".
        return read_year(re.sub(r"(?<=^2)[,. ]|[.,]00?$", "", periods.plain_number(self._table.text(cells, YEAR))))

    def _month(self, cells: RowCells) -> PartialDate | None:
        dates = (
            read_date_cell(cells.values.get(column), month_first=column in self._month_first)
            for column in self._table.columns["month"]
        )
        return next(dates, None)
