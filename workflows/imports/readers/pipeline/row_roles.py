"""Gives each row of an imported list its role, and checks the counts that the sheet states.

The readers of staff, opinion and holiday lists use it. A role is data, heading, total, note or rejected. A line is one
imported entry, and one row can produce several.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import accumulate
from typing import Final

from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice, get_chosen_value
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.pipeline.counts import check_running_numbers, stated_count
from saanphaen.workflows.imports.readers.pipeline.flat_tables import FLAT
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable

_NUMBER: Final = re.compile(r"\d{1,5}")
_RUNNING_NUMBER: Final = re.compile(r"\s*\(?\d[\d.]*\)?\s*")
_FULL_ROW_CELLS: Final = 2
_IN_BRACKETS: Final = re.compile(r"\((?=\s*\d)")


class RowTally:
    """Counts the records of one sheet.

    A count that the sheet states can mean imported lines or distinct records, with or without the rejected ones.
    """

    def __init__(self, sheet: Sheet, interpreter: Interpreter) -> None:
        self.interpreter = interpreter
        self._sheet = sheet
        self._lines = Counter[int]()
        self._distinct = Counter[int]()
        self._rejected = Counter[int]()
        self._join_candidates: set[int] = set()
        # The heading and total rows, which delimit the groups that a count can cover.
        self._boundaries: dict[int, RowRole] = {}

    def chosen_role(self, row: SheetRow) -> RowRole | None:
        """Return the role that the user gave a row."""
        return self.interpreter.chosen_role(RowLocation(self._sheet.name, row.number))

    def assign(self, row: SheetRow, proposed: RowRole) -> RowRole:
        """Record the role of a row and return it; the user's choice wins."""
        role = self.interpreter.roles[RowLocation(self._sheet.name, row.number)] = self.chosen_role(row) or proposed
        if role in {RowRole.HEADING, RowRole.TOTAL}:
            self._boundaries[row.number] = role
        return role

    def count(self, row: SheetRow, lines: int, *, distinct: int = 1) -> None:
        """Count the lines that begin in a row."""
        self._lines[row.number] += lines
        self._distinct[row.number] += distinct

    def reject(self, row: SheetRow, lines: int = 1) -> None:
        """Record that nothing is imported from a row. The caller reports why."""
        self.interpreter.roles[RowLocation(self._sheet.name, row.number)] = RowRole.REJECTED
        self._rejected[row.number] += lines

    def may_join(self, row: SheetRow, number_column: int | None) -> bool:
        """Propose that a row continues the record above it, and return the decision."""
        name = self._sheet.name
        if get_chosen_value(self.interpreter.user_choices, Aspect.LAYOUT, sheet=name) == FLAT:
            return False
        self._join_candidates.add(row.number)
        # A record starts either at each running "number" or at each "row".
        source = CellRef(name, row.number, number_column)
        proposal = InterpretationChoice(
            aspect=Aspect.RECORD_START, value="number", sheet=name, source=source, options=("number", "row")
        )
        return self.chosen_role(row) is None and self.interpreter.decide(proposal).value != "row"

    def check(self, tables: Sequence[SheetTable], nouns: str, total_nouns: str = "") -> None:
        """Check running numbers and counts. `nouns` follow a count anywhere, `total_nouns` only in a total row."""
        for table in tables:
            for column in table.columns_with_field("number")[:1]:
                check_running_numbers(self.interpreter, table, column, self._record_starts(table, column))
            self._boundaries |= {cell.row: RowRole.HEADING for cell, _text in table.titles if cell.row}
        rows = [row for row in self._sheet.rows if row.number in self._boundaries]
        figures = self._figure_columns(tables) if RowRole.TOTAL in self._boundaries.values() else ()
        stated = {
            row.number: count_and_column
            for row in rows
            if (count_and_column := self._stated_count(row, nouns, total_nouns or nouns, figures))
        }
        if stated and self._lines:
            self._check_counts(stated)

    def totals(self) -> tuple[int, ...]:
        """Return each number that a count of the whole sheet can mean, beginning with its lines."""
        return tuple(counter.total() for counter in self._counters())

    def _counters(self) -> tuple[Counter[int], ...]:
        """Return the counts by row: lines, distinct records, and both again with the rejected rows."""
        roles = self.interpreter.roles
        name = self._sheet.name
        rejected = self._rejected | Counter(
            place.row for place, role in roles.items() if role is RowRole.REJECTED and place.sheet == name
        )
        return self._lines, self._distinct, self._lines + rejected, self._distinct + rejected

    def _record_starts(self, table: SheetTable, column: int) -> list[int]:
        """Return the rows that need a running number. A full row that only lacks its number is accepted."""
        rows = [row for row in table.rows if self._distinct[row.number] and row.number not in self._join_candidates]
        widths = {row.number: len(row.values) - row.values.count(None) for row in rows}
        numbered = {
            row.number
            for row in rows
            if column < len(row.values) and _RUNNING_NUMBER.fullmatch(format_cell_value(row.values[column]))
        }
        full_width = min((widths[number] for number in numbered), default=0) - 1
        merged = filled_down(self._sheet)
        return [
            number
            for number in widths
            if number in numbered
            or (widths[number] < min(full_width, _FULL_ROW_CELLS) and (number, column) not in merged)
        ]

    def _figure_columns(self, tables: Sequence[SheetTable]) -> set[int]:
        """Return the columns whose total is a sum of figures or ticks, not a count of rows."""
        return {
            column
            for table in tables
            for row in table.rows
            if row.number in self._lines
            for column, text in enumerate(map(format_cell_value, row.values))
            if (len(text) == 1 or text.replace(",", "").replace(".", "").isdecimal())
            and column not in table.columns_with_field("number")
        }

    def _stated_count(
        self, row: SheetRow, nouns: str, total_nouns: str, figures: Collection[int]
    ) -> tuple[int, int] | None:
        """Return the count that a heading or total states, and its column."""
        visible = (column for column in range(len(row.values)) if column not in self._sheet.hidden_columns)
        texts = {column: text for column in visible if (text := format_cell_value(row.values[column]).strip())}
        texts = {column: text for column, text in texts.items() if column not in figures or not text[0].isdigit()}
        row_text = " ".join(texts.values())
        if self._boundaries[row.number] is RowRole.HEADING:
            count = stated_count(_IN_BRACKETS.sub("(รวม", row_text), nouns)
        elif (count := stated_count(row_text, total_nouns)) is None:
            bare_numbers = [text for text in texts.values() if _NUMBER.fullmatch(text)]
            count = int(bare_numbers[0]) if len(bare_numbers) == 1 and row_text.endswith(bare_numbers[0]) else None
        with_digits = (column for column, text in texts.items() if any(map(str.isdigit, text)))
        return None if count is None else (int(count), next(with_digits, min(texts)))

    def _check_counts(self, stated: dict[int, tuple[int, int]]) -> None:
        """Add a check for each stated count.

        A total covers the rows back to any earlier heading or total. A heading covers the rows down to any later one.
        """
        counters = self._counters()
        numbers = [0, *sorted(set(self._boundaries).union(*counters))]
        edges = [0, *sorted(self._boundaries), numbers[-1]]
        running_sums = [
            dict(zip(numbers, accumulate(counter[number] for number in numbers), strict=True)) for counter in counters
        ]
        edges_by_sum = [{running_sum[edge]: edge for edge in edges} for running_sum in running_sums]
        lines = running_sums[0]
        total_lines = self._lines.total()
        for index, number in enumerate(edges[1:-1], 1):
            if number not in stated:
                continue
            count, column = stated[number]
            direction = 1 if self._boundaries[number] is RowRole.HEADING else -1
            ends = (
                edge_by_sum.get(running_sum[number] + direction * count)
                for running_sum, edge_by_sum in zip(running_sums, edges_by_sum, strict=True)
            )
            end = next((edge for edge in ends if edge is not None), None)
            counted_lines = abs(lines[edges[index + direction] if end is None else end] - lines[number])
            if end is None and (not counted_lines or abs(count - total_lines) < abs(count - counted_lines)):
                counted_lines = total_lines
            check = Check(
                kind=CheckKind.COUNT,
                source=CellRef(self._sheet.name, number, column),
                stated=Decimal(count),
                read=Decimal(counted_lines),
                tolerance=Decimal(0 if end is None else abs(count - counted_lines)),
                is_partial=counted_lines != total_lines,
            )
            self.interpreter.checks.append(check)


def check_grand_totals(interpreter: Interpreter, tallies: Sequence[RowTally]) -> None:
    """Accept a count that differs from its own sheet if it equals that of all sheets together."""
    failed = {
        index: check
        for index, check in enumerate(interpreter.checks)
        if check.kind is CheckKind.COUNT and not check.agrees
    }
    if not failed or len(tallies) == 1:
        return
    totals = [Decimal(sum(sheet_totals)) for sheet_totals in zip(*(tally.totals() for tally in tallies), strict=True)]
    for index, check in failed.items():
        if check.stated in totals:
            tolerance = abs(check.stated - totals[0])
            interpreter.checks[index] = replace(check, read=totals[0], tolerance=tolerance, is_partial=False)
