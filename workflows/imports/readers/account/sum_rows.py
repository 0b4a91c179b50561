"""Finds the imported rows that add up their imported neighbours, so that their figures would count twice.

This is the last pass after the search in `subtotals/`. It sees only the rows that remain, so it finds an outer total
whose inner totals are gone. Round amounts often add up by accident, so a match counts only if chance does not explain
it: the amounts are precise, a second column adds up too, or the row is written unlike its parts.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from itertools import accumulate
from math import gcd
from typing import Final

from saanphaen.workflows.imports.readers.account.numbers import NumberColumn, NumberTable, hundredths
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_MAX_ACCIDENTS: Final = 0.01  # The number of accidental sums to expect in one table.
_MAX_SHARE_OF_TOTALS: Final = 1 / 3  # Rows that are written like a total are a minority.
_MIN_PARTS_OF_WHOLE_LIST: Final = 3
_MAX_LEVELS: Final = 6
_MAX_ROWS_COMPARED: Final = 4  # for each row of the table and level, which keeps the time linear


class SumRows:
    """Searches one table. Rows are given by their index among the table's imported rows.

    `amounts` holds the positive amount of each record in hundredths, by the record's first row.
    """

    def __init__(self, table: NumberTable, figures: Sequence[NumberColumn], amounts: Mapping[int, int]) -> None:
        self._table = table
        self._figures = figures
        self._amounts = amounts
        figure_positions = {column.header.at for column in figures}
        self._labels = [position for position in table.positions if position not in figure_positions]
        self._shapes: dict[int, Hashable] = {}
        self._shape_counts: Counter[Hashable] = Counter()

    def find(self, may_be_sum: Callable[[int, Sequence[int]], bool]) -> list[int]:
        """Return the sums of all levels. `may_be_sum` receives a row and its parts, and can rule the match out."""
        found: set[int] = set()
        for _level in range(_MAX_LEVELS):
            rows = [row for row in self._amounts if row not in found]
            matches = self._matches(rows)
            sums = {row for row, parts in matches if may_be_sum(row, parts) and self._is_unlikely(row, parts, rows)}
            if not sums:
                break
            found |= sums
        return sorted(found)

    def _matches(self, rows: Sequence[int]) -> Iterator[tuple[int, Sequence[int]]]:
        """Yield each row that equals the sum of at least two rows directly above or below it, shortest runs first."""
        sums = [0, *accumulate(self._amounts[row] for row in rows)]
        index_of = {total: index for index, total in enumerate(sums)}
        runs = []
        for index, row in enumerate(rows):
            amount = self._amounts[row]
            if (start := index_of.get(sums[index] - amount, index)) < index - 1:
                runs.append((row, range(start, index)))
            if (end := index_of.get(sums[index + 1] + amount, index)) > index + 2:
                runs.append((row, range(index + 1, end)))
        allowance = _MAX_ROWS_COMPARED * len(rows)
        for row, run in sorted(runs, key=lambda match: len(match[1])):
            allowance -= len(run)
            if allowance >= 0 or len(run) == len(rows) - 1:
                yield row, rows[run.start : run.stop]

    def _is_unlikely(self, row: int, parts: Sequence[int], rows: Collection[int]) -> bool:
        """Return whether chance does not explain that a row equals the sum of its parts."""
        accidents = 2.0 * len(rows)  # Each row has neighbours on two sides.
        for total, *amounts in self._witnesses(row, parts):
            accidents *= min(1, gcd(*amounts) * len(amounts) / abs(total))
        is_whole_list = len(parts) == len(rows) - 1 >= _MIN_PARTS_OF_WHOLE_LIST
        return accidents < _MAX_ACCIDENTS or is_whole_list or (accidents < len(parts) and self._stands_out(row, parts))

    def _witnesses(self, row: int, parts: Sequence[int]) -> Collection[Sequence[int]]:
        """Return the row and its parts in each column that adds up. Columns in the same proportion count once."""
        columns = [[self._amounts[index] for index in (row, *parts)]]
        for numbers in (column.numbers for column in self._figures if column.numbers[row]):
            total, *amounts = column = [hundredths(numbers[index]) for index in (row, *parts)]
            if total and total == sum(amounts) and sum(map(bool, amounts)) > 1:
                columns.append(column)
        return {tuple(amount / column[0] for amount in column): column for column in columns}.values()

    def _stands_out(self, row: int, parts: Sequence[int]) -> bool:
        """Return whether a row is bold or has empty cells unlike each of its parts and most other rows."""
        if not self._shapes:
            self._shapes = {index: self._shape(index) for index in self._amounts}
            self._shape_counts.update(self._shapes.values())
        shape = self._shapes[row]
        is_rare = self._shape_counts[shape] <= _MAX_SHARE_OF_TOTALS * len(self._amounts)
        return is_rare and all(self._shapes[part] != shape for part in parts)

    def _shape(self, index: int) -> Hashable:
        row = self._table.rows[index]
        return row.number in self._table.sheet.bold_rows, *(is_blank_cell(row.cell(at)) for at in self._labels)
