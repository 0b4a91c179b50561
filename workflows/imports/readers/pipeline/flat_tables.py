"""Decides whether a sheet is a flat table or a printed layout.

A flat table has one header in its first row and regular rows below it, like the export of a database. No later row is
a header, and a complete row is a record whatever its words are. A title, a merged cell, a second header, a total or
incomplete rows make the sheet a printed layout.

A row with only a name and amounts has the same shape as a total, so its reader still classifies it. Readers also look
for unlabelled sums in both layouts. If they find such a row, `confirm_flat_tables` reports the sheet as printed.
"""

from __future__ import annotations

import re
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from functools import cache
from itertools import accumulate
from statistics import median_high
from typing import Final

from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.non_data_rows import POSSIBLE_TOTAL, TOTAL_LABEL
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, FieldOf, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import read_number

FLAT: Final = "flat"
PRINTED: Final = "printed"

_LETTER: Final = re.compile(r"[^\W\d_]")
_NESTED_NUMBER: Final = re.compile(r"\s*\(?\d+\.0*[^\D0]")
_ENOUGH_CELLS: Final = 3  # A row with this many texts describes an item, even if other rows have more.
_ROWS_PER_FRAGMENT: Final = 100  # A long export can have a few incomplete records.
_OUTDATED_SHARE: Final = 0.1  # A subtotal that was not updated differs from its parts by at most this share.
_MAX_HEADING_LENGTH: Final = 120


def layout_choice(sheet: Sheet, printed_row: int | None) -> InterpretationChoice:
    """Propose a layout. It cites the row that makes the sheet printed, or else the header."""
    return InterpretationChoice(
        aspect=Aspect.LAYOUT,
        sheet=sheet.name,
        value=PRINTED if printed_row else FLAT,
        source=CellRef(sheet.name, printed_row or sheet.rows[0].number),
        options=(FLAT, PRINTED),
    )


def find_printed_row(sheet: Sheet, field_of: FieldOf) -> int | None:
    """Return the number of a row with a lone cell, a merged cell or a second header. This needs no known columns."""
    header, *rows = sheet.rows
    if lone := next((row for row in sheet.rows if _cell_count(row) == 1), None):
        return lone.number
    if merged := [area.first_row for area in sheet.merged if header.number <= area.first_row <= sheet.rows[-1].number]:
        return min(merged)
    headers = _HeaderDetector(header, field_of)
    return next((row.number for row in rows if headers.is_header(row)), None)


class _HeaderDetector:
    """Recognises a further header below the first, which repeats its cells or has other known headings."""

    def __init__(self, first_header: SheetRow, field_of: FieldOf) -> None:
        self._first_header = first_header
        self._field_of = cache(lambda text: field_of(plain_heading(text)) if len(text) <= _MAX_HEADING_LENGTH else None)
        self._headings = dict(enumerate(map(format_cell_value, first_header.values)))
        fields = {column: self._field_of(text) or "" for column, text in self._headings.items()}
        self._year_columns = {column for column, field in fields.items() if field.startswith(YEAR_FIELD_PREFIX)}

    def is_header(self, row: SheetRow) -> bool:
        """Return whether at least half of a row's cells are headings, and none of the others is a number.

        A number such as 2567 is a heading only below another year, or after two headings in words.
        """
        if self._has_fraction(row):
            return False  # This settles it without matching the row's texts against the known headings.
        word_headings = other_cells = 0
        cell_count = _cell_count(row)
        for column, value in enumerate(row.values):
            if value is None:
                continue
            text = format_cell_value(value)
            has_letters = _LETTER.search(text) is not None
            may_be_heading = has_letters or column in self._year_columns or word_headings > 1
            if text == self._headings.get(column) or (may_be_heading and self._field_of(text)):
                word_headings += has_letters
                continue
            other_cells += 1
            is_number = not has_letters and text[:1].isdigit()
            if is_number or 2 * other_cells > cell_count:
                return False
        heading_count = cell_count - other_cells
        return heading_count > 1 and (word_headings > 0 or not other_cells)

    def _has_fraction(self, row: SheetRow) -> bool:
        first_values = self._first_header.values
        return any(type(value) is float and value % 1 and value not in first_values for value in row.values)


class RowShapes:
    """Compares the rows of a table by which cells they fill. `name_field` is the field that names a record."""

    def __init__(self, table: SheetTable, name_field: str) -> None:
        self._table = table
        self._names = table.columns_with_field(name_field)
        self._numbers = [
            column for column in table.columns_with_field("number")[:1] if any(row.cell(column) for row in table.rows)
        ]
        years = table.columns_with_field("year")[:1]
        has_names = self._names or table.columns_with_field("project")
        self._is_dated = bool(has_names and years) and all(row.cell(years[0]) for row in table.rows)
        self._texts = [
            [value for value in row.values if isinstance(value, str) and _LETTER.search(value)] for row in table.rows
        ]
        self._usual_texts = median_high(map(len, self._texts)) if table.rows else 0
        self._running_sums: dict[int, tuple[list[Decimal], set[Decimal]]] = {}
        # A fragment is a row that depends on others, such as an activity or a wrapped line.
        self._fragments = list(self._find_misnumbered_rows() if self._numbers else self._find_incomplete_rows())

    def find_irregular_row(self) -> int | None:
        """Return the number of a row that a flat table would not have."""
        table = self._table
        top = table.sheet.rows[0].number
        if table.span or list(table.header_rows) != [top]:
            return top
        if len(self._fragments) * _ROWS_PER_FRAGMENT > len(table.rows):
            return self._fragments[0]
        return next(iter(table.repeated_rows), None) or next(self._totals(), None)

    def complete_rows(self) -> set[int]:
        """Return the rows that have several texts, a running number, or a year and amounts that are no subtotals."""
        return {
            self._table.rows[index].number
            for index, texts in enumerate(self._texts)
            if len(texts) + len(self._numbers) > 1 or (texts and self._is_dated and not self._is_near_sum(index))
        }.difference(self._fragments)

    def rows_without_totals(self) -> set[int]:
        """Return the records of a table that the user calls flat. Even then, a total is not added to its parts."""
        rows = zip(self._table.rows, self._texts, strict=True)
        return {row.number for row, texts in rows if texts}.difference(self._totals())

    def _find_misnumbered_rows(self) -> Iterator[int]:
        """Yield the rows whose running number is missing, repeated, or nested as 1.2 is."""
        seen: set[str] = set()
        for row in self._table.rows:
            number = format_cell_value(row.cell(self._numbers[0])).strip()
            if number in seen or _NESTED_NUMBER.match(number) or not any(map(str.isdigit, number)):
                yield row.number
            seen.add(number)

    def _find_incomplete_rows(self) -> Iterator[int]:
        """Yield the rows that lack a name, figures or most texts, or whose name begins with a nested number."""
        rows = list(zip(self._table.rows, self._texts, strict=True))
        beside_figures = {text for row, texts in rows if _cell_count(row) > len(texts) for text in texts}
        first_column = min((column.at for column in self._table.columns), default=0)
        for row, texts in rows:
            cell_count = _cell_count(row)
            name = next(filter(None, map(row.cell, self._names)), None)
            if self._names and not name:
                is_whole = len(texts) >= _ENOUGH_CELLS and row.cell(first_column) is not None
            elif beside_figures and cell_count == len(texts):
                # The row has no figures. A record would repeat the offices or places of others, unlike a wrapped line.
                repeated_count = sum(text in beside_figures for text in texts)
                is_whole = cell_count >= _ENOUGH_CELLS and 2 * repeated_count >= cell_count
            elif len(texts) >= min(self._usual_texts, _ENOUGH_CELLS):
                is_whole = True
            else:
                has_cell_before_name = first_column not in self._names and row.cell(first_column) is not None
                is_whole = cell_count >= _ENOUGH_CELLS and (self._is_dated or has_cell_before_name)
            if not is_whole or (isinstance(name, str) and _NESTED_NUMBER.match(name)):
                yield row.number

    def _totals(self) -> Iterator[int]:
        """Yield the rows with two of three signs of a total: a label, a sum, and empty cells or an outer position."""
        rows = self._table.rows
        for index, texts in enumerate(self._texts):
            labels = [text for text in map(str.strip, texts) if POSSIBLE_TOTAL.match(text)]
            if not labels:
                continue
            is_bare = len(texts) < self._usual_texts or len(texts) + len(self._numbers) == 1
            stands_out = is_bare or (index in (0, len(rows) - 1) and self._label(index) in labels)
            if any(map(TOTAL_LABEL.match, labels)) + stands_out + self._is_sum(index) > 1:
                yield rows[index].number

    def _label(self, index: int) -> str:
        names = (self._table.rows[index].cell(column) for column in self._names)
        labels: list[Value] = [*names, *self._texts[index][:1]]
        return format_cell_value(next((label for label in labels if label), None)).strip()

    def _sums_of(self, column: int) -> tuple[list[Decimal], set[Decimal]]:
        if column not in self._running_sums:
            sums = running_sums(self._table.rows, column)
            self._running_sums[column] = sums, set(sums)
        return self._running_sums[column]

    def _is_near_sum(self, index: int) -> bool:
        """Return whether a figure of a row could be an outdated sum of several rows directly above or below it."""
        cells = enumerate(self._table.rows[index].values)
        return any(is_near_sum(self._sums_of(column)[0], index) for column, value in cells if read_number(value))

    def _is_sum(self, index: int) -> bool:
        """Return whether a figure of a row is the sum of the rows directly above or below it.

        A group of one row counts only if the figure is not a year and the rows beyond the pair differ from it.
        """
        rows = self._table.rows
        for column, value in enumerate(rows[index].values):
            if column in self._numbers or not (amount := read_number(value)):
                continue
            sums, reached = self._sums_of(column)
            ends = {sums[index] - amount, sums[index + 1] + amount}
            near = [row.cell(column) for row in rows[max(index - 2, 0) : index + 3] if row is not rows[index]]
            if near.count(value) > 1 or column in self._table.columns_with_field("year"):
                ends.difference_update(sums[max(index - 1, 0) : index + 3])
            if ends & reached:
                return True
        return False


def running_sums(rows: Iterable[SheetRow], column: int) -> list[Decimal]:
    """Return the sum of a column's figures before each row and after the last."""
    return list(accumulate((read_number(row.cell(column)) or Decimal(0) for row in rows), initial=Decimal(0)))


def is_near_sum(sums: Sequence[Decimal], index: int) -> bool:
    """Return whether a row is about the sum of several neighbours. `sums` is the result of `running_sums`."""
    amount = sums[index + 1] - sums[index]
    margin = amount * Decimal(_OUTDATED_SHARE)
    above = (sums[index] - amount, 0, max(index - 1, 0))
    below = (sums[index + 1] + amount, index + 3, len(sums))
    return any(
        bisect_left(sums, end - margin, start, stop) < bisect_left(sums, end + margin, start, stop)
        for end, start, stop in (above, below)
    )


def are_mostly_sums(groups: Iterable[tuple[int, Sequence[int]]]) -> bool:
    """Return whether amounts confirm an outline that names suggest. A group is an amount and those below it."""
    matches = [
        amount in accumulate(parts) or (len(parts) > 1 and abs(amount - sum(parts)) <= _OUTDATED_SHARE * amount)
        for amount, parts in groups
        if amount and parts
    ]
    return 0 < len(matches) <= 2 * sum(matches)


def confirm_flat_tables(result: Interpretation, findings: Iterable[ReaderFinding]) -> Interpretation:
    """Report a regular sheet as printed if its reader has found a sum or joined rows, so that the user can switch."""
    flat = {
        choice.sheet: choice
        for choice in result.choices
        if choice.aspect is Aspect.LAYOUT and choice.value == FLAT and choice.origin is not ChoiceOrigin.USER
    }
    if not flat:
        return result
    headers = {table.sheet: table.range.first_row for table in result.tables}
    roles = (RowRole.TOTAL, RowRole.HEADING)
    places = [place for place, role in result.roles.items() if role in roles]
    places += [finding.at for finding in findings if finding.at and finding.code is Code.JOINED]
    printed = {}
    for place in places:
        if place.row > headers.get(place.sheet, 0) and (choice := flat.pop(place.sheet, None)):
            printed[choice.key] = replace(choice, value=PRINTED, source=CellRef(place.sheet, place.row))
    return replace(result, choices=[printed.get(choice.key, choice) for choice in result.choices])


def _cell_count(row: SheetRow) -> int:
    return len(row.values) - row.values.count(None)
