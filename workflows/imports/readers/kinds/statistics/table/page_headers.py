"""Completes the repeated headers of a statistical table that is laid out as printed pages.

Later pages often leave some header cells blank. They show either the same periods or further ones.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import pairwise, zip_longest
from typing import Final

from saanphaen.workflows.imports.readers.kinds.statistics.measures import split_mark
from saanphaen.workflows.imports.readers.kinds.statistics.periods import ParsedPeriod, split_period
from saanphaen.workflows.imports.readers.page_headers import heading_cells
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import read_number

_MAX_YEAR_GAP: Final = 10  # the gap between two censuses


def complete_repeated_headers(sheet: Sheet, header_rows: Sequence[int]) -> tuple[Sheet, list[int]]:
    """Complete each repeated header from the previous one.

    A single header row that is repeated alone is removed. Return the sheet and the numbers of the removed rows.
    """
    header = [row for row in sheet.rows if row.number in header_rows]
    if not header:
        return sheet, []
    headings = [_texts(row) for row in header]
    header_values = {value for row in header for value in row.values if value is not None}
    header_values |= {format_cell_value(value) for value in header_values}
    first_period_column = min((position for row in header for position in _periods(row)), default=0)
    last_header_row = header[-1].number
    rows: list[SheetRow] = []
    removed_rows: list[int] = []
    index = 0
    while index < len(sheet.rows):
        row = sheet.rows[index]
        block = sheet.rows[index : index + len(header)]
        lacks_label = first_period_column > 0 and all(
            value is None or value in header_values for value in row.values[:first_period_column]
        )
        may_be_header = row.number > last_header_row and row.number not in sheet.data_rows
        if may_be_header and lacks_label and _continues_header(block, header):
            header = [
                _with_labels(repeated, first, first_period_column)
                for repeated, first in zip(block, header, strict=True)
            ]
            headings = [_texts(row) for row in header]
            header_values |= {value for row in header for value in row.values if value is not None}
            rows += header
            index += len(header) - 1
        elif not may_be_header or header_values.isdisjoint(row.values):
            rows.append(row)
        elif _repeats_header(block, headings):
            below = sheet.rows[index + len(header) : index + len(header) + 1]
            rows += [
                _fill_blank_headings(repeated, first, [*block, *below])
                for repeated, first in zip(block, header, strict=True)
            ]
            index += len(header) - 1
        elif not _is_in_other_header(sheet, index) and any(_repeats_header([row], [texts]) for texts in headings):
            removed_rows.append(row.number)
        else:
            rows.append(row)
        index += 1
    return (sheet if rows == sheet.rows else replace(sheet, rows=rows)), removed_rows


def _texts(row: SheetRow) -> dict[int, str]:
    return dict(heading_cells(row))


def _periods(row: SheetRow) -> dict[int, ParsedPeriod]:
    """Return the cells that are nothing but a period."""
    cells = {
        position: split_period(split_mark(format_cell_value(value))[0])
        for position, value in enumerate(row.values)
        if value is not None
    }
    return {position: period for position, (period, rest) in cells.items() if any(period) and not rest}


def _continues_header(rows: Sequence[SheetRow], header: Sequence[SheetRow]) -> bool:
    """Return whether rows repeat a header with different periods."""
    if len(rows) != len(header):
        return False
    before: list[ParsedPeriod] = []
    after: list[ParsedPeriod] = []
    has_words = False
    for row, header_row in zip(rows, header, strict=True):
        old = _periods(header_row)
        headings = _texts(header_row)
        start = min(old, default=len(row.values))
        if any(position < start and headings.get(position) != text for position, text in heading_cells(row)):
            return False
        new = _periods(row) if old else {}
        texts = {position: text for position, text in heading_cells(row) if position not in new}
        if not texts.items() <= headings.items():
            return False
        before += old.values()
        after += new.values()
        has_words = has_words or any(map(str.isalpha, "".join(_texts(row).values())))
    return not {*after} <= {*before} and (has_words or _are_next_years(after, before))


def _are_next_years(periods: Sequence[ParsedPeriod], before: Sequence[ParsedPeriod]) -> bool:
    """Return whether numbers are years, and not values that look like years.

    Years are close to those of the previous header and advance in the same direction.
    """
    old, new = ([*dict.fromkeys(period.year for period in header_periods)] for header_periods in (before, periods))
    steps = {later - year for year, later in pairwise(old)} or {1}
    if len(new) == 1:
        return new[0] - old[-1] in steps
    is_regular = all(later - year in steps or later - year == 1 for year, later in pairwise(new))
    return is_regular and min(abs(year - other) for year in new for other in old) <= _MAX_YEAR_GAP


def _with_labels(row: SheetRow, header_row: SheetRow, first_period_column: int) -> SheetRow:
    """Fill the blank cells to the left of the periods."""
    cells = zip_longest(row.values, header_row.values[:first_period_column])
    values: list[Value] = [heading if cell is None else cell for cell, heading in cells]
    return row if values == list(row.values) else SheetRow(row.number, values)


def _repeats_header(rows: Sequence[SheetRow], headings: Sequence[Mapping[int, str]]) -> bool:
    """Return whether rows have several filled cells, all of which equal the header in the same column."""
    texts = [_texts(row) for row in rows]
    is_same = all(cells.items() <= first.items() for cells, first in zip(texts, headings, strict=False))
    return is_same and len(rows) == len(headings) and sum(map(len, texts)) > 1


def _is_in_other_header(sheet: Sheet, index: int) -> bool:
    """Return whether a row lacks values above or below it, as it does in the header of another table."""
    near = (*sheet.rows[index - 1 : index], *sheet.rows[index + 1 : index + 2])
    return not all(_has_values(row) for row in near)


def _has_values(row: SheetRow) -> bool:
    """Return whether a row has numbers. A lone cell, such as a page number, counts too, as a separator."""
    filled = [value for value in row.values if value is not None]
    return len(filled) == 1 or any(read_number(value) is not None for value in filled[1:])


def _fill_blank_headings(row: SheetRow, header_row: SheetRow, nearby_rows: Sequence[SheetRow]) -> SheetRow:
    """Fill the blank cells of the columns that the page uses."""
    width = max(
        position
        for nearby_row in nearby_rows
        for position, value in enumerate(nearby_row.values, 1)
        if value is not None
    )
    values: list[Value] = [
        heading if cell is None else cell for cell, heading in zip_longest(row.values, header_row.values[:width])
    ]
    return row if values == list(row.values) else SheetRow(row.number, values)
