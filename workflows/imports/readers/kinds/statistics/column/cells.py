"""Answers questions about the cells in the columns of a statistical table, such as whether they are numbers."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from decimal import Decimal
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.statistics.measures import split_mark
from saanphaen.workflows.imports.readers.non_data_rows import BARE_TOTAL, TOTAL, is_note
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number

# "Code", or the end of a heading such as "prov_id".
CODE_HEADING: Final = re.compile(r"รหัส|code|id$", re.IGNORECASE)
# "Type", "kind", "group", "level" or "branch".
CATEGORY_HEADING: Final = re.compile(r"ประเภท|ชนิด|กลุ่ม|ระดับ|สาขา|type|category|group", re.IGNORECASE)
_SAMPLE_SIZE: Final = 60  # different cells by which a column is recognized
# "Land area", "area" or "rai".
_LAND_HEADING: Final = re.compile("เนื้อที่|พื้นที่|ไร่")
# A land area in the Thai units rai, ngan and square wa, such as 12-3-45.
_RAI_NGAN_WA: Final = re.compile(r"[\d,]+-[0-3]-[\d.]+")


class ColumnCells:
    """Holds the visible columns of a table by position, and the rows that have enough cells to be data."""

    def __init__(self, table: SheetTable) -> None:
        self.titles = [text for text in table.title_texts if not is_note([text])]
        self.rows = [row.values for row in table.rows if _is_record(row.values)]
        headed = {column.at: column for column in table.columns}
        for column in (column for column in table.columns if (column.field or "").startswith(YEAR_FIELD_PREFIX)):
            after = headed.get(column.at + 1, SheetColumn(column.at + 1, "", None))
            if not after.heading and not after.is_chosen and self._alternates_with_previous(after.at):
                headed[after.at] = replace(column, at=after.at)  # A CSV file does not keep merged headings.
        visible = (
            position for position in range(max(headed, default=-1) + 1) if position not in table.sheet.hidden_columns
        )
        self.columns = {position: headed.get(position, SheetColumn(position, "", None)) for position in visible}
        self.samples = {position: self.distinct_texts(position, _SAMPLE_SIZE) for position in self.columns}
        """The first different texts of each column."""

    def values_of(self, position: int) -> list[Value]:
        """Return the cell of a column in each row."""
        return [row[position] if position < len(row) else None for row in self.rows]

    def filled_down(self, columns: Sequence[int]) -> Iterator[tuple[Value, ...]]:
        """Yield the cells of some columns for each row. An empty cell repeats the one above it."""
        last: dict[int, Value] = dict.fromkeys(columns)
        for row in self.rows:
            last.update(
                (position, row[position]) for position in columns if position < len(row) and row[position] is not None
            )
            yield tuple(last.values())

    def distinct_texts(self, position: int, limit: int | None = None) -> list[str]:
        """Return the different texts of a column, in the order of the rows."""
        cells = list(dict.fromkeys(row[position] for row in self.rows if position < len(row)))[:limit]
        return [canonical(format_cell_value(cell)) for cell in cells if not is_blank_cell(cell)]

    def numbers(self, position: int) -> list[Decimal]:
        """Return the numbers among a column's sampled texts."""
        return [number for text in self.samples[position] if (number := read_number(text)) is not None]

    @property
    def label_headings(self) -> set[str]:
        """The header cells above the columns of text."""
        return {
            level
            for position, column in self.columns.items()
            if not self.has_numbers(position)
            for level in column.levels
        }

    def most_cells_match(self, position: int, predicate: Callable[[str], object]) -> bool:
        """Return whether more than half of a column's sampled texts match, ignoring labels of totals."""
        texts = [text for text in self.samples[position] if not TOTAL.fullmatch(text)]
        return 2 * sum(bool(predicate(text)) for text in texts) > len(texts)

    def has_numbers(self, position: int) -> bool:
        """Return whether a column is mainly numeric. An empty column counts as numeric."""
        if _LAND_HEADING.search(self.columns[position].heading) and any(
            map(_RAI_NGAN_WA.fullmatch, self.samples[position])
        ):
            return True  # They are reported as unreadable values, and must not become labels.
        if self.samples[position] and all(map(BARE_TOTAL.fullmatch, self.samples[position])):
            return False
        return not self.most_cells_match(position, lambda text: read_number(split_mark(text)[0]) is None)

    def has_values(self, position: int) -> bool:
        """Return whether a column is mainly numeric, and not empty."""
        return bool(self.samples[position]) and self.has_numbers(position)

    def is_empty(self, position: int) -> bool:
        """Return whether a column has no text at all, not even a dash."""
        return not any(position < len(row) and format_cell_value(row[position]).strip() for row in self.rows)

    def is_english(self, position: int) -> bool:
        """Return whether most cells of a column have no Thai text."""
        return self.most_cells_match(position, str.isascii)

    def counts_up(self, position: int) -> bool:
        """Return whether a column holds consecutive numbers, such as ages or village numbers."""
        numbers = self.numbers(position)
        return (
            len(numbers) > 1
            and numbers[0] in (0, 1)
            and all(number - previous == 1 for previous, number in pairwise(numbers))
        )

    def is_indented(self, position: int) -> bool:
        """Return whether a column holds the indented labels of the one before it: no row fills both."""
        if position - 1 not in self.columns or self.columns[position].heading not in (
            "",
            self.columns[position - 1].heading,
        ):
            return False
        return not self.has_numbers(position) and not any(
            len(row) > position and row[position] and row[position - 1] for row in self.rows
        )

    def overlaps_previous(self, position: int) -> bool:
        """Return whether any row has a number both in a column and in the one before it."""
        return any(
            read_number(row[position]) is not None and read_number(row[position - 1]) is not None
            for row in self.rows
            if position < len(row)
        )

    def is_offset_from_previous(self, position: int) -> bool:
        """Return whether a column is the one before it minus a constant, such as a target."""
        pairs = {
            (read_number(row[position - 1]), read_number(row[position]))
            for row in self.rows[:_SAMPLE_SIZE]
            if position < len(row)
        }
        differences = [round(float(left - right), 4) for left, right in pairs if left and right]
        # At least three rows must show the same difference.
        return bool(differences[2:]) and len(set(differences)) == 1

    def _alternates_with_previous(self, position: int) -> bool:
        """Return whether a column has numbers, and only in rows where the column before it is empty."""
        rows = [row for row in self.rows if position < len(row) and read_number(row[position]) is not None]
        return bool(rows) and all(row[position - 1] is None for row in rows)

    def nested_labels(self, position: int) -> set[str]:
        """Return the labels that recur below different rows, such as the same occupations below each sex."""
        counts = Counter(
            canonical(format_cell_value(row[position])) for row in self.rows if position < len(row) and row[position]
        )
        repeated = {text for text, count in counts.items() if count > 1}
        return repeated if len(repeated) > 1 and next(iter(counts)) not in repeated else set()

    def count_totals(self, columns: Sequence[int], period_columns: Sequence[int]) -> int:
        """Return the largest number of rows in one period that some columns label as totals."""
        counts = Counter(
            period
            for row, period in zip(self.rows, self.filled_down(period_columns), strict=True)
            if any(TOTAL.fullmatch(format_cell_value(row[position])) for position in columns if position < len(row))
        )
        return max(counts.values(), default=0)

    def count_distinct_rows(self, columns: Sequence[int]) -> int:
        """Count the combinations of cells in some columns. An empty cell repeats the one above it."""
        # A total's label in the first column can be merged over these columns, which then differ from the row above.
        is_total_by_row = (
            0 not in columns and isinstance(row[0], str) and bool(TOTAL.match(row[0])) for row in self.rows
        )
        labels = (tuple(map(str, cells)) for cells in self.filled_down(columns))
        return len(set(zip(is_total_by_row, labels, strict=True)))


def _is_record(values: Sequence[Value]) -> bool:
    """Return whether a row has enough cells to hold data rather than a title or a note."""
    filled = [value for value in values if value is not None]
    return bool(filled[2:]) or (len(filled) > 1 and not is_note([format_cell_value(filled[0])]))
