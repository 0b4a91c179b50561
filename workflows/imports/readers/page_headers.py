"""Recognises a header that is repeated on later printed pages, even with some cells or rows blank."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.sheets import SheetRow, Value, format_cell_value

# Spaces and the mark "(continued)".
_IGNORED: Final = re.compile(r"\s|\(ต่อ\)")
_MIN_CELLS: Final = 3
_MAX_HEADING_LENGTH: Final = 200


class RepeatedHeader:
    """Finds the runs of rows in which every cell repeats a heading of its own column."""

    def __init__(self, rows: Sequence[SheetRow], header: range) -> None:
        self._rows = rows
        self._header = header
        self._cells = {cell for index in header for cell in heading_cells(rows[index])}
        self._columns_with_numeric_heading = {column for column, key in self._cells if not any(map(str.isalpha, key))}

    def find_partial_repetition(self, starts: range, fields: Sequence[Collection[str]]) -> range | None:
        """Return the first repetition that lacks some cells.

        `fields` lists, for each row of the sheet, the fields whose headings appear in that row.
        """
        for start in starts:
            repetition = self._repetition_at(start)
            if repetition and self._lacks_cells(repetition):
                is_whole = len(repetition) >= len(self._header)
                if is_whole or not (len(fields[start - 1]) > 1 or self._adds_headings(repetition.stop, fields)):
                    return repetition
        return None

    def find_within(self, candidate: range) -> range | None:
        """Return a repetition with blank cells that begins within a candidate for a new header.

        The candidate's rows above it are then the last lines of the page before, whose words resemble headings. A
        header of one row must follow an empty row, because it could also be the lower half of a new header.
        """
        for start in candidate[1:]:
            if len(self._header) > 1 or self._rows[start - 1].number + 1 < self._rows[start].number:
                repetition = self._repetition_at(start)
                if len(repetition) == len(self._header) and self._lacks_cells(repetition):
                    return repetition
        return None

    def _lacks_cells(self, repetition: range) -> bool:
        return len({cell for index in repetition for cell in heading_cells(self._rows[index])}) < len(self._cells)

    def repeated_rows(self) -> Iterator[SheetRow]:
        """Yield the rows of all repetitions."""
        index = self._header.stop
        while self._cells and index < len(self._rows):
            repetition = self._repetition_at(index)
            yield from (self._rows[row_index] for row_index in repetition)
            index += len(repetition) or 1

    def _repetition_at(self, start: int) -> range:
        """Return the indexes of the rows from `start` that repeat the header. The range may be empty."""
        end = start
        limit = min(start + len(self._header), len(self._rows))
        while end < limit and self._repeats(self._rows[end]):
            end += 1
        if end == start:
            return range(0)
        keys = [key for index in range(start, end) for _column, key in heading_cells(self._rows[index])]
        is_enough = len(keys) >= max(2, min(_MIN_CELLS, len(self._cells) - 1))
        return range(start, end if is_enough and any(map(str.isalpha, "".join(keys))) else start)

    def _repeats(self, row: SheetRow) -> bool:
        first_column = next((column for column, value in enumerate(row.values) if value is not None), 0)
        if not row.values or (
            not isinstance(row.values[first_column], str) and first_column not in self._columns_with_numeric_heading
        ):
            return False
        return all(cell in self._cells for cell in heading_cells(row))

    def _adds_headings(self, index: int, fields: Sequence[Collection[str]]) -> bool:
        """Return whether a row continues a header with different headings, such as other years or units."""
        if index >= len(self._rows):
            return False
        keys = [key for _column, key in heading_cells(self._rows[index])]
        return len(fields[index]) > 1 or (len(keys) == 1 and bool(fields[index])) or all("บาท" in key for key in keys)


def heading_cells(row: SheetRow) -> Iterator[tuple[int, str]]:
    """Yield the filled cells of a row by column, in the form in which a page header is compared with the first."""
    return (
        (column, key)
        for column, value in enumerate(row.values)
        if value is not None and (key := _comparison_key(value))
    )


def _comparison_key(value: Value) -> str:
    return _IGNORED.sub("", canonical(format_cell_value(value)[:_MAX_HEADING_LENGTH])).lower()
