"""Gives each value of a statistical table a period, from its row, its column and the titles above it.

A span is a part of a year, such as January to June. A mark is a footnote sign.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import YEAR, RowCells, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.kinds.statistics.headings import (
    MONTH,
    STATUS,
    ValueHeading,
)
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    Title,
)
from saanphaen.workflows.imports.readers.kinds.statistics.periods import (
    NO_PERIOD,
    ParsedPeriod,
    combine_periods,
    split_period,
)
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import mark_in_status_cell
from saanphaen.workflows.imports.readers.kinds.statistics.table.periods import TablePeriods
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import column_to_letters
from saanphaen.workflows.imports.readers.tables import SheetTable

_WHOLE_YEAR: Final = re.compile(r"(?:ทั้ง|ตลอด|ราย)ปี|(?:ค่า)?เฉลี่ย.*|annual|average", re.IGNORECASE)


class DatedColumns(NamedTuple):
    """The columns that share a heading, with the period that they have in one row."""

    positions: Sequence[int]
    heading: ValueHeading
    period: ParsedPeriod
    span: str
    key: object
    """The same for all columns of one series."""


class RowPeriods:
    """Reads the periods of the rows of one sheet, from top to bottom."""

    def __init__(self, context: SheetContext, table_periods: TablePeriods, findings: list[ReaderFinding]) -> None:
        self._context = context
        self._table_periods = table_periods
        self._findings = findings
        self.year = 0
        """The year of the last row, which applies to the months below it."""
        self._default_period: ParsedPeriod | None = None
        self._season = NO_PERIOD  # the title's month or quarter, if it applies to every year of the table
        self._span = ""
        self._year_correction = 0  # the years that the user adds to those in the cells of the table
        self._columns_by_period: dict[object, list[DatedColumns]] = {}

    def begin_table(self, table: SheetTable, layout: Layout) -> None:
        """Take from the title of the current table what applies to all its rows."""
        title = self._context.title
        self._default_period = None
        self._columns_by_period = {}
        self._year_correction = self._table_periods.year_correction(table, title, layout)
        self._season = _season(title.period, layout)
        self._span = _span(title, layout)

    def columns(self, table: SheetTable, layout: Layout, row_period: ParsedPeriod, row_span: str) -> list[DatedColumns]:
        """Return the value columns of a row. The last result is kept, because most rows share their period."""
        key = (row_period, self._context.group_title.period, row_span)
        if key not in self._columns_by_period:
            self._columns_by_period = {key: list(self._dated_columns(table, layout, row_period, row_span))}
        return self._columns_by_period[key]

    def _dated_columns(
        self, table: SheetTable, layout: Layout, row_period: ParsedPeriod, row_span: str
    ) -> Iterator[DatedColumns]:
        """Yield each group of value columns with the period that it has in the current row."""
        for group in layout.groups:
            column = layout.value_headings[group[0]]
            by_precedence = (
                (column.period, row_period) if group[0] in layout.year_columns else (row_period, column.period)
            )
            period = combine_periods(
                *by_precedence, self._context.group_title.period, self._season, is_fiscal=layout.is_fiscal
            )
            if period.year:
                period = period._replace(year=period.year + self._year_correction)
            else:
                self._default_period = self._default_period or self._table_periods.period(table, self._context.title)
                period = combine_periods(period, self._default_period, is_fiscal=layout.is_fiscal)
            span = "" if period.month or period.quarter else column.span or row_span or self._span
            key = (column.measure, column.qualifier, column.unit, column.location, column.is_total, span)
            yield DatedColumns(group, column, period, span, key)

    def period_of_row(
        self, cells: RowCells, labels: Mapping[int, str], layout: Layout
    ) -> tuple[ParsedPeriod, bool, list[str]] | None:
        """Return the period of a row, whether it is the total of a year, and its marks. None means unreadable."""
        parts = []
        is_total = False
        marks = [mark_in_status_cell(labels[position]) for position in layout.columns_of(STATUS) if position in labels]
        for position, parsed_periods in layout.periods_by_column.items():
            text = canonical(labels.get(position, ""))
            period, rest, own_mark = parsed_periods.get(text) or (*split_period(text), None)
            is_whole = bool(TOTAL.fullmatch(rest) or _WHOLE_YEAR.fullmatch(rest))
            needs_year = layout.label_fields[position] == YEAR and position not in layout.sublabel_columns
            if not any(period) and (needs_year or (text and not is_whole)):
                return None
            if any(map(str.isalpha, rest)) and not is_whole:
                self._findings.append(
                    replace(unused_row(cells.at, [rest], Code.BESIDE_YEAR), column=column_to_letters(position))
                )
            parts.append(period)
            is_total = is_total or is_whole
            marks += [own_mark] if own_mark else []
        if not parts:
            return NO_PERIOD, False, marks
        self.year = next((part.year for part in parts if part.year and not any(part[1:])), self.year)
        period = combine_periods(*parts, ParsedPeriod(self.year), is_fiscal=layout.is_fiscal)
        return None if layout.has_dated_rows and not period.year else (period, is_total, marks)


def _season(stated: ParsedPeriod, layout: Layout) -> ParsedPeriod:
    """Return the month or quarter of a title if the table compares it across years, and is not just dated by it."""
    years = {column.period.year for column in layout.value_headings.values()}
    is_compared = not stated.year or years == {stated.year - 1, stated.year}
    return stated._replace(year=0) if is_compared and not stated.day and not layout.columns_of(MONTH) else NO_PERIOD


def _span(title: Title, layout: Layout) -> str:
    """Return the part of a year in a title, if the table has only that year and the one that it is compared with."""
    years = (0, title.period.year - 1, title.period.year)
    fits = all(column.period.year in years and not column.span for column in layout.value_headings.values())
    return title.span if fits and not layout.has_dated_rows else ""
