"""Reads the numbers of one row of a statistical table, each with its period and status."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from decimal import Context, Decimal
from typing import Final

from saanphaen.workflows.imports.readers.figures import RowCells
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.measures import (
    shared_unit,
    split_mark,
    unit_multiplier,
)
from saanphaen.workflows.imports.readers.kinds.statistics.periods import ParsedPeriod
from saanphaen.workflows.imports.readers.kinds.statistics.row.periods import RowPeriods
from saanphaen.workflows.imports.readers.kinds.statistics.row.subjects import RowLabels, RowSubjects
from saanphaen.workflows.imports.readers.kinds.statistics.series import (
    ValueCell,
    ValueRow,
)
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext
from saanphaen.workflows.imports.readers.kinds.statistics.statuses import ESTIMATE, FINAL, ValueStatuses
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number
from saanphaen.workflows.imports.readers.values.scales import in_unit

_EXCEL_PRECISION: Final = Context(prec=15)
"""Excel keeps 15 significant digits. Any further digits are floating-point noise."""
_BARE_MARK: Final = re.compile(r"\d/|\**")


class RowFigures:
    """Reads the value cells of one table."""

    def __init__(
        self,
        context: SheetContext,
        subjects: RowSubjects,
        periods: RowPeriods,
        statuses: ValueStatuses,
        findings: list[ReaderFinding],
    ) -> None:
        self._context = context
        self._subjects = subjects
        self._periods = periods
        self._statuses = statuses
        self._findings = findings
        self._seen_comparisons: set[object] = set()

    def read(
        self,
        cells: RowCells,
        table: SheetTable,
        layout: Layout,
        row: RowLabels,
        period_and_marks: tuple[ParsedPeriod, tuple[str | None, ...]],
    ) -> Iterator[ValueRow]:
        """Yield the figures of a row, grouped by subject."""
        row_period, row_marks = period_and_marks
        is_marked = any(row_marks) or self._statuses.has_shared_marks
        typed = (cells.texts[position] for position in layout.value_headings if position in cells.texts)
        typed_unit = None if row.unit or self._context.title.unit else shared_unit(typed)
        value_rows: dict[object, ValueRow] = {}
        for group, column, period, span, key in self._periods.columns(table, layout, row_period, row.span):
            if key not in value_rows:
                subject = self._subjects.subject(row, column, layout, span)
                if typed_unit and not subject.unit:
                    subject = subject._replace(unit=typed_unit)
                value_rows[key] = ValueRow(subject, [])
            subject, figures = value_rows[key]
            positions, marks_beside = _split_marks(group, cells) if len(group) > 1 else (group, ())
            for position in positions:
                value, mark = self._read_value(cells, position, period, subject.unit)
                if position in layout.comparison_columns and self._is_repeated((position, period, subject, value)):
                    continue
                status = FINAL
                if mark or column.mark or marks_beside or is_marked:
                    marks = (mark, column.mark, *row_marks, *marks_beside)
                    status = self._statuses.status_of(marks, period.year, cells.at, position)
                text = cells.texts.get(position, "") if value is None else ""
                figures.append(
                    ValueCell(cells.at, position, period, value, status != FINAL, status == ESTIMATE, row.source, text)
                )
        yield from (value_row for value_row in value_rows.values() if value_row.figures)

    def _is_repeated(self, comparison: object) -> bool:
        """Record a larger area's figure, and return whether an earlier row already had it."""
        is_repeated = comparison in self._seen_comparisons
        self._seen_comparisons.add(comparison)
        return is_repeated

    def _read_value(
        self, cells: RowCells, position: int, period: ParsedPeriod, unit: str | None
    ) -> tuple[Decimal | None, str | None]:
        """Return the number of a cell and its mark. The unit of its series may follow the number, but no other."""
        value = in_unit(cells.values.get(position), unit_multiplier(unit))
        mark = None
        if type(value) is int:
            return Decimal(value), None
        number = read_number(value)
        if number is None and isinstance(value, str):
            value, mark = split_mark(value.strip())
            number = read_number(value.removesuffix(unit or "").removeprefix("ร้อยละ"))
        if number is None and not is_blank_cell(cells.values.get(position)):
            field = f"values.{period.text}"
            self._findings.append(
                ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=field, text=cells.texts[position])
            )
        return number and _EXCEL_PRECISION.plus(number), mark


def _split_marks(group: Sequence[int], cells: RowCells) -> tuple[Sequence[int], Sequence[str | None]]:
    """Divide the columns under one heading into those with a value, and the texts of those with at most a mark.

    A table may put a footnote mark such as `1/` in a cell of its own. Without any value, the first column is read.
    """
    filled = [position for position in group if not _BARE_MARK.fullmatch(cells.texts.get(position, ""))]
    marks = [cells.texts.get(position) for position in group if position not in filled]
    return filled or group[:1], marks
