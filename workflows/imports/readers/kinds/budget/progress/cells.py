"""Holds the cells of one table in a progress sheet, after joining the rows that the sheet has split.

The field "unit" is the responsible office, and "mark" is the row's key in a sheet that this application prefilled.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.workflows.imports.readers.context import Title
from saanphaen.workflows.imports.readers.figures import (
    OF_DISTRICT,
    OF_PROVINCE,
    PLACE,
    ROW_NUMBER,
    YEAR,
    RowCells,
    RowReader,
    unused_row,
)
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.budget.progress import headings, split_rows
from saanphaen.workflows.imports.readers.kinds.budget.progress.extra_columns import read_optional_columns
from saanphaen.workflows.imports.readers.kinds.budget.progress.figures import Figures
from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import is_total
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

MAX_TEXT_LENGTH: Final = 1900
_FIGURES: Final = (*headings.MONEY, headings.PROGRESS)
_IDENTIFYING: Final = (
    "name",
    "activity",
    "unit",
    "category",
    "quarter",
    "month",
    ROW_NUMBER,
    YEAR,
    PLACE,
    OF_DISTRICT,
    OF_PROVINCE,
)
# "Day" or "time", as in the heading "วันที่รายงาน" (day of the report).
_REPORT_DATE: Final = re.compile("วัน|เวลา|time|date", re.IGNORECASE)


class TableCells:
    """Gives the texts and figures of a table's rows by field. `columns` has the positions of each field.

    `guesses` records guesses and questions for the import preview.
    """

    def __init__(self, table: SheetTable, interpreter: Interpreter, findings: list[ReaderFinding]) -> None:
        self._interpreter = interpreter
        self._findings = findings
        self.guesses = TableGuesses([table], interpreter)
        self.reader = RowReader(table.sheet, findings, interpreter)
        self.optional_values_by_row = read_optional_columns(table)
        self.columns = {name: table.columns_with_field(name) for name in headings.TABLE_KIND.fields}
        self.month_columns = [
            column.at for column in table.columns if column.field == "month" and not _REPORT_DATE.search(column.heading)
        ]
        self.has_report_dates = not (self.month_columns or self.columns["quarter"])
        """Whether rows are dated only by the day on which they were reported, and not by a month or quarter."""
        if not self.has_report_dates:  # A stated period outranks the day on which a row was reported.
            self.columns["month"] = self.month_columns
        self.numeric_columns = [column for name in _FIGURES for column in self.columns[name]]
        self._width = max((column.at + 1 for column in table.columns), default=0)
        used_columns = [column for columns in self.columns.values() for column in columns]
        cells = self.reader.read_rows(table, used_columns, [*self.numeric_columns, *self.columns["code"]])
        if satang_columns := [
            column for column in self.columns[headings.SATANG_PART] if column - 1 in self.numeric_columns
        ]:
            cells = [split_rows.with_satang(row, satang_columns) for row in cells]
        self.rows = [self.guesses.corrected(row, self.numeric_columns) for row in self._join_split_rows(cells)]
        self.notes = list(map(Title, self.reader.notes, self.reader.note_cells))
        self.figures = Figures(self.guesses, self.rows, self.notes, findings)

    def text(self, cells: RowCells, name: str) -> str:
        """Return the joined texts of a row's cells for the field `name`."""
        texts = (self.reader.text(cells, column, name) for column in self.columns[name])
        return " ".join(filter(None, texts))[:MAX_TEXT_LENGTH]

    def is_filled(self, cells: RowCells, name: str) -> bool:
        """Return whether a row has a cell for the field `name`, or shares a merged one."""
        return any(
            not is_blank_cell(cells.values.get(column)) or self.reader.is_merged(cells, column)
            for column in self.columns[name]
        )

    def has_figures(self, cells: RowCells) -> bool:
        """Return whether a row has a figure other than its budget."""
        columns = (column for column in self.numeric_columns if column not in self.columns[headings.ALLOTTED])
        return not all(is_blank_cell(cells.values.get(column)) for column in columns)

    def is_split_at_commas(self, cells: RowCells) -> bool:
        """Return whether an unquoted amount was split at its commas, which shifts the cells after it."""
        is_long = self.guesses.table.sheet.delimiter == "," and max(cells.texts) >= self._width
        return is_long and any(
            re.fullmatch(r"\d{3}(?:\.\d\d)?", cells.texts.get(column + 1, "")) for column in self.numeric_columns
        )

    def _join_split_rows(self, rows: Sequence[RowCells]) -> Iterator[RowCells]:
        """Yield the rows, with actual figures and instalments joined to their project."""
        columns = self.columns
        # Each payment column, with whether its heading says "cumulative".
        paid_columns = {
            column.at: "สะสม" in column.heading
            for column in self.guesses.table.columns
            if column.field == headings.PAID
        }
        result_columns = set(self.numeric_columns) - set(columns[headings.ALLOTTED])
        name_columns = [*columns["name"], *columns["activity"]]
        other_columns = {*self.numeric_columns, *columns["code"], *columns["mark"]} - set(paid_columns)
        payments = split_rows.payment_rows(rows, name_columns, paid_columns, other_columns)
        key_columns = [column for name in _IDENTIFYING for column in columns[name]]

        def continues(above: RowCells, row: RowCells) -> bool:
            if self.guesses.table.is_literal:
                return False
            is_detail = split_rows.is_actual(above, row) or split_rows.is_instalment(
                row, name_columns, paid_columns, other_columns
            )
            is_detail = is_detail and len(row.texts) > 1
            if row.at.row in payments and not any(map(is_total, above.texts.values())):
                is_detail = is_detail or split_rows.is_same_project(above, row, key_columns)
            return is_detail and len(above.texts) > 1 and not self.guesses.chosen_role(row.at.row)

        answer = ""
        for group in split_rows.group_rows(rows, continues):
            row, *parts = group
            if parts and split_rows.is_actual(row, parts[0]):
                self.optional_values_by_row[parts[0].at.row] = self.optional_values_by_row[row.at.row]
                row = split_rows.with_actual(row, parts.pop(0), result_columns)
            if parts and split_rows.is_ambiguous(row, parts, paid_columns):
                answer = answer or self._ask_about_payments(parts[0], are_cumulative=all(paid_columns.values()))
                if answer != "skip":
                    row = split_rows.with_payments(row, parts, paid_columns, add=answer == "sum")
            elif parts:
                row, agrees = split_rows.with_instalments(row, parts, paid_columns)
                self._findings += [unused_row(part.at, list(part.texts.values())) for part in parts if not agrees]
            self._interpreter.roles.update({part.at: RowRole.NOTE for part in group if part.at != row.at})
            yield row

    def _ask_about_payments(self, first_payment: RowCells, *, are_cumulative: bool) -> str:
        """Ask whether the payment rows below a project are added up, count only with the last, or are skipped."""
        return self.guesses.ask(
            "payment_rows",
            Aspect.YEARLY_VALUE,
            "last" if are_cumulative else "sum",
            CellRef(first_payment.at.sheet, first_payment.at.row),
            subject="payment_rows",
            options=("sum", "last", "skip"),
            text=str(first_payment.at.row),
        )
