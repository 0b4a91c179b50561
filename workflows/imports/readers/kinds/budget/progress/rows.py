"""Reads the project rows of one table in an office's progress sheet, and leaves out those of other provinces.

`cells` holds the table, `outline` tells projects from headings and totals, `row_dates` dates each row, and `lines`
builds its record.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.imports.readers.budget_names import category_of
from saanphaen.workflows.imports.readers.context import NO_CONTEXT
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, PLACE, unused_row
from saanphaen.workflows.imports.readers.findings import ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole, StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.progress.cells import TableCells
from saanphaen.workflows.imports.readers.kinds.budget.progress.lines import LineBuilder
from saanphaen.workflows.imports.readers.kinds.budget.progress.outline import ProgressOutline, heading_group
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine, sum_known_amounts
from saanphaen.workflows.imports.readers.kinds.budget.progress.row_dates import RowDates
from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import OutlineEntry
from saanphaen.workflows.imports.readers.kinds.budget.unit_codes import rows_of_other_units
from saanphaen.workflows.imports.readers.kinds.projects.offices import office_clues, office_in, office_within
from saanphaen.workflows.imports.readers.owners.names import column_of_budget_units, column_of_provinces, owner_headings
from saanphaen.workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection, with_members
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable


class TableRows:
    """Reads the rows of one table. `target_year` is the fiscal year (C.E.) of the import, if known."""

    def __init__(
        self,
        table: SheetTable,
        interpreter: Interpreter,
        findings: list[ReaderFinding],
        target_year: int | None,
        *,
        is_only_table: bool,
    ) -> None:
        self._interpreter = interpreter
        self._findings = findings
        self._table = TableCells(table, interpreter, findings)
        self._dates = RowDates(self._table, interpreter, findings, target_year, is_only_table=is_only_table)

    def lines(self, province: str) -> list[ProgressLine]:
        """Return the rows of a province or cluster."""
        entries = ProgressOutline(self._table, self._interpreter, self._findings).read_entries()
        builder = LineBuilder(self._table, self._dates)
        left_out = self._of_other_owners(entries, province)
        # The office, issue and project name that rows inherit from the sheet's name and from the rows above.
        inherited = {"unit": self._office_of_sheet()}
        lines = []
        for entry in entries:
            cells = entry.cells
            if entry.role is RowRole.HEADING:
                inherited.update(heading_group(entry.text))
            elif entry.role is RowRole.DATA:
                line = builder.build_line(entry, inherited)
                if cells.at in left_out:
                    entry.role = RowRole.REJECTED
                elif line.title and len(cells.texts) > 1 and not self._table.is_split_at_commas(cells):
                    lines.append(line)
                else:
                    finding = unused_row(cells.at, list(cells.texts.values()))
                    may_continue = len(cells.texts) == 1 and lines and lines[-1].at.row == cells.at.row - 1
                    self._findings.append(replace(finding, kind="lone_cell") if may_continue else finding)
                    entry.role = RowRole.REJECTED
            self._interpreter.roles[cells.at] = entry.role or RowRole.DATA
        self._table.guesses.ask_about_cells({place.row for place in left_out})
        if not all(line.unit for line in lines):
            self._report_offices_in_titles()
        return self._cumulative(self._dates.apply_section_periods(self._without_other_units(lines, province)))

    def dates_of(self, line: ProgressLine) -> Sequence[StatedDate]:
        """Return the cells that date a line."""
        return self._dates.dates_of(line)

    def _report_offices_in_titles(self) -> None:
        """Report each title that names an office. Rows do not inherit it, because it may only have compiled them."""
        self._findings += (
            unused_row(RowLocation(cell.sheet, cell.row or 1), [text])
            for cell, text in self._table.guesses.table.titles
            if office_in(text) or office_within(text)
        )

    def _office_of_sheet(self) -> str:
        """Return the office that the sheet's name gives for rows without one, as a choice that the user can change."""
        sheet = self._table.guesses.table.sheet.name
        office = heading_group(sheet or "").get("unit")
        if not office or all(self._table.is_filled(cells, "unit") for cells in self._table.rows):
            return ""
        clues = office_clues([Clue(office, CellRef(sheet), sheet or "")])
        office = self._table.guesses.weigh(Aspect.CONTEXT, clues, "title_describes_rows", subject="unit")
        return "" if office == NO_CONTEXT else office

    def _of_other_owners(self, entries: Sequence[OutlineEntry], unit: str) -> set[RowLocation]:
        """Return the rows that are left out because of their province or budget unit."""
        table = self._table.guesses.table
        named = self._table.columns[OF_PROVINCE]
        place_field = "" if table.columns_with_field("mark") else PLACE  # A prefilled sheet lists only own projects.
        column = named[-1] if named else column_of_provinces(table, ["unit"], place_field)
        unit_column = column_of_budget_units(table)
        records = []
        for entry in entries:
            if entry.role is RowRole.DATA and len(entry.cells.texts) > 1:
                name = None if column is None else self._table.reader.text(entry.cells, column, OF_PROVINCE)
                recipient = (
                    None if unit_column is None else self._table.reader.text(entry.cells, unit_column, OF_PROVINCE)
                )
                records.append(OwnedRow(entry.cells.at, name or "", entry.amount, recipient))
        above = owner_headings(table, ((cells.at.row, cells.texts) for cells in self._table.rows))
        is_address = column in self._table.columns[PLACE]
        selection = OwnerSelection(self._interpreter, unit, with_members(unit), confirms_others=is_address)
        return selection.leave_out(records, column, above, unit_column)

    def _without_other_units(self, lines: list[ProgressLine], province: str) -> list[ProgressLine]:
        """Remove the lines whose budget code belongs to another unit, if the user chooses to skip them."""
        other_unit_rows = rows_of_other_units({line.at.row: line.code for line in lines}, province, self._table.guesses)
        for line in (line for line in lines if line.at.row in other_unit_rows):
            self._findings.append(unused_row(line.at, [line.title]))
            self._interpreter.roles[line.at] = RowRole.REJECTED
        return [line for line in lines if line.at.row not in other_unit_rows]

    def _cumulative(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Add up a table with a row for each month, if the user says that its payments are monthly."""
        if not self._table.columns["month"] or len({line.identity for line in lines}) == len(lines):
            return lines
        guesses = self._table.guesses
        cell = guesses.table.heading_cell(self._table.columns["month"][0])
        if guesses.ask("monthly_payments", Aspect.YEARLY_VALUE, "last", cell, options=("last", "sum")) == "last":
            return lines
        sums: dict[tuple[int | None, str], ProgressLine] = {}
        for line in sorted(lines, key=lambda line: line.as_of or dt.date.min):
            previous = sums.get((line.year, line.identity), replace(line, paid=None))
            paid = sum_known_amounts(previous.paid, line.paid)
            allotted = line.allotted or previous.allotted
            sums[line.year, line.identity] = replace(line, paid=paid, allotted=allotted)
        return list(sums.values())


def is_summary(line: ProgressLine) -> bool:
    """Return whether a line is named after an expense category, an issue or an office."""
    return not (line.code or line.mark) and bool(category_of(line.name) or heading_group(line.name))
