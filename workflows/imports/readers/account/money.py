"""Compares the money in the cells of a table with the file's totals and with the records that were read."""

from __future__ import annotations

from bisect import bisect
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import accumulate, pairwise, takewhile
from math import isqrt
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT, to_baht
from saanphaen.workflows.imports.readers.account.numbers import NumberColumn, NumberTable, number_in
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation, quote_figures
from saanphaen.workflows.imports.readers.sheets import CellRef, SheetRow
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG

_SATANG_PART: Final = "satang"  # Such a column completes the amounts to its left, which do not add up without it.


def wrong_totals(
    table: NumberTable,
    columns: Sequence[NumberColumn],
    *,
    checked_rows: Collection[int],
    file_sums: Mapping[str, int],
) -> Iterator[ReaderFinding]:
    """Yield each stated total that fits neither the imported rows above it nor those below it.

    The reader has compared the main amount of the `checked_rows`, and accepts more, such as a total by category. The
    other columns of such a row are in doubt only if one column shows that the row adds up its neighbours. `file_sums`
    holds the satang of each meaning in all tables.
    """
    satang_parts = {column.header.at for column in table.columns if column.meaning == _SATANG_PART}
    columns = [column for column in columns if column.header.at + 1 not in satang_parts]
    numbers = [row.number for row in table.rows]
    running_sums = {column: _RunningSum(column) for column in columns}
    for row in table.total_rows:
        index = bisect(numbers, row.number)
        stated = {column: satang for column in columns if (satang := _stated_satang(row, column, len(numbers)))}
        spans = {column: running_sums[column].spans(satang, index) for column, satang in stated.items()}
        covered = next((found[0] for found in spans.values() if found), None)
        if covered is None and (row.number in checked_rows or table.has_rejected_rows):
            continue
        for column, satang in stated.items():
            computed = running_sums[column].sum_of(covered or range(index or len(numbers)))
            is_rounded = abs(satang - computed) <= _rounding(column, satang, len(covered or numbers))
            if not (spans[column] or is_rounded or satang == file_sums[column.meaning]):
                yield ReaderFinding(
                    code=Code.TOTAL_MISMATCH,
                    at=RowLocation(table.sheet.name, row.number),
                    difference=satang - computed,
                    computed=computed,
                    cell=CellRef(table.sheet.name, row.number, column.header.at),
                    quote=quote_figures(column.heading, [to_baht(satang)]),
                )


def lost_money(
    table: NumberTable, columns: Sequence[NumberColumn], records: Mapping[int, int], doubted_rows: Collection[int]
) -> Iterator[ReaderFinding]:
    """Yield each record that holds less money than the cells of its rows.

    `records` holds the satang of each record by the index of its first row. A record with one of the `doubted_rows`
    is already reported.
    """
    amounts = _row_amounts(columns)
    for start, end in pairwise(sorted({0, *records, len(amounts)})):
        kept = records.get(start, 0)
        in_cells = _least_money(amounts[start:end])
        if in_cells - kept <= len(columns) * (end - start):  # Each cell is rounded to the satang.
            continue
        following = records.get(end)
        if following and end - start > (start in records) and (sum(amounts[start:end]) - kept) % following == 0:
            continue  # The further rows are the activities of the next project, which stands below them.
        if not any(row.number in doubted_rows for row in table.rows[start:end]):
            yield ReaderFinding(
                code=Code.MONEY_LOST,
                at=RowLocation(table.sheet.name, table.rows[start].number),
                difference=in_cells - kept,
                computed=kept,
            )


def money_above(
    table: NumberTable, columns: Sequence[NumberColumn], unused_rows: Collection[int], name_columns: Sequence[int]
) -> Iterator[ReaderFinding]:
    """Yield the unread rows above a table that have money in its columns, as a first page with unknown headings has.

    A row without a name in one of the `name_columns` belongs to another table, such as the targets of form จ.1.
    """
    for row in takewhile(lambda row: row.number < table.first_row, table.sheet.rows):
        is_record = row.number in unused_rows and (not name_columns or any(map(row.cell, name_columns)))
        if is_record and (satang := max(_stated_satang(row, column, 0) for column in columns)) > 0:
            yield ReaderFinding(code=Code.MONEY_LOST, at=RowLocation(table.sheet.name, row.number), difference=satang)


def _least_money(amounts: Sequence[int]) -> int:
    """Return the least money that the rows of one record can mean.

    Further rows can itemise or repeat the first row's amount, on several levels.
    """
    first, *further = amounts
    is_itemised = sum(further) >= first - len(further) and (not first or max(further, default=0) <= first)
    return max(amounts) if is_itemised else sum(amounts)


def satang_of(column: NumberColumn) -> list[int]:
    """Return the money in each imported row of a column."""
    factor = column.scale * SATANG_PER_BAHT
    return [round(number * factor) for number in column.numbers]


def _row_amounts(columns: Sequence[NumberColumn]) -> list[int]:
    """Return the satang in each row: those of its years, or else those of its columns without a year."""
    yearly = [column for column in columns if column.meaning.startswith(YEAR_FIELD_PREFIX)]
    undated = [column for column in columns if column not in yearly]
    by_years, overall = (list(map(sum, zip(*map(satang_of, group), strict=True))) for group in (yearly, undated))
    if by_years and overall:
        return [amount or total for amount, total in zip(by_years, overall, strict=True)]
    return by_years or overall


def _stated_satang(row: SheetRow, column: NumberColumn, row_count: int) -> int:
    """Return the money in a cell outside the imported rows, or 0. A small whole number counts projects instead."""
    number = number_in(row.cell(column.header.at), column.scale) or 0.0
    is_count = number.is_integer() and 0 < number <= max(row_count, float(to_baht(MIN_PROJECT_SATANG)) / column.scale)
    return 0 if is_count else round(number * column.scale * SATANG_PER_BAHT)


def _rounding(column: NumberColumn, stated: int, count: int) -> int:
    """Return the satang by which a sum can differ because its amounts were rounded to the digit that it shows."""
    step = column.scale * SATANG_PER_BAHT
    while stated % step:
        step //= 10
    return step * isqrt(count) if column.scale > 1 else 1


class _RunningSum:
    """Finds the rows next to a total that add up to it, in constant time."""

    def __init__(self, column: NumberColumn) -> None:
        self._sums = [0, *accumulate(satang_of(column))]
        self._index_of = {total: index for index, total in enumerate(self._sums)}

    def sum_of(self, rows: range) -> int:
        return self._sums[rows.stop] - self._sums[rows.start]

    def spans(self, satang: int, index: int) -> list[range]:
        """Return the runs of rows with this sum that end before the row `index`, or begin with it."""
        above = range(self._index_of.get(self._sums[index] - satang, index), index)
        below = range(index, self._index_of.get(self._sums[index] + satang, index))
        return [rows for rows in (above, below) if rows]
