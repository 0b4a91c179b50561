"""Recognises a header that a printed page repeats with some of its cells left blank."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from itertools import zip_longest

from workflows.imports.readers.sheets import Row, Sheet, Value, shown
from workflows.imports.readers.tables import plain_heading
from workflows.imports.readers.values.amounts import read_number


def with_whole_headers(sheet: Sheet, header_rows: Sequence[int]) -> tuple[Sheet, list[int]]:
    """Complete each repeated header from the first. Leave out lone rows of it, and return their numbers too."""
    header = [row for row in sheet.rows if row.number in header_rows]
    if not header:
        return sheet, []
    headings = [_texts(row) for row in header]
    known = {value for row in header for value in row.values if value is not None}
    known |= {shown(value) for value in known}
    rows: list[Row] = []
    left_out: list[int] = []
    index = 0
    while index < len(sheet.rows):
        row = sheet.rows[index]
        block = sheet.rows[index : index + len(header)]
        if row.number <= header[-1].number or known.isdisjoint(row.values):
            rows.append(row)
        elif _repeats(block, headings):
            below = sheet.rows[index + len(header) : index + len(header) + 1]
            rows += [_completed(own, first, [*block, *below]) for own, first in zip(block, header, strict=True)]
            index += len(header) - 1
        elif not _is_in_other_header(sheet, index) and any(_repeats([row], [texts]) for texts in headings):
            left_out.append(row.number)
        else:
            rows.append(row)
        index += 1
    return (sheet if rows == sheet.rows else replace(sheet, rows=rows)), left_out


def _texts(row: Row) -> dict[int, str]:
    return {at: text for at, value in enumerate(row.values) if (text := plain_heading(shown(value)))}


def _repeats(rows: Sequence[Row], headings: Sequence[Mapping[int, str]]) -> bool:
    """Tell whether rows say nothing but what the header says in the same columns, and that in several cells."""
    texts = [_texts(row) for row in rows]
    is_same = all(own.items() <= first.items() for own, first in zip(texts, headings, strict=False))
    return is_same and len(rows) == len(headings) and sum(map(len, texts)) > 1


def _is_in_other_header(sheet: Sheet, index: int) -> bool:
    """Tell whether a row lacks values above or below it, as it does in the header of a different table."""
    near = (*sheet.rows[index - 1 : index], *sheet.rows[index + 1 : index + 2])
    return not all(_has_values(row) for row in near)


def _has_values(row: Row) -> bool:
    """A lone cell, such as the number of a page, also separates two rows from each other."""
    filled = [value for value in row.values if value is not None]
    return len(filled) == 1 or any(read_number(value) is not None for value in filled[1:])


def _completed(row: Row, first: Row, near: Sequence[Row]) -> Row:
    """Fill the blank cells of the columns that the page uses."""
    width = max(at for one in near for at, value in enumerate(one.values, 1) if value is not None)
    values: list[Value] = [
        heading if own is None else own for own, heading in zip_longest(row.values, first.values[:width])
    ]
    return row if values == list(row.values) else Row(row.number, values)
