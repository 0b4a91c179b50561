"""Recognises a table and its columns in another file by their headings.

Only hashes are stored, because a row that was mistaken for a header can hold personal data.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, TableLayout
from saanphaen.workflows.imports.readers.merged_cells import horizontal_merges
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, Value, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.years import split_years

_MAX_HEADING_LENGTH: Final = 200
_SEARCHED_ROWS: Final = 50


@dataclass(frozen=True, slots=True)
class HeaderLayout:
    """The headings of one sheet."""

    key: str
    """A hash of the headings that ignores their order and their years."""
    exact_key: str
    """A hash of the headings that includes their years."""
    headings: Mapping[str, str]
    """The hash of each heading, by the letters of its column."""


def header_layouts(opened: OpenedFile, interpretation: Interpretation) -> dict[str | None, HeaderLayout]:
    """Return the layouts by sheet. A sheet whose tables differ has none, as a choice would affect them all."""
    layouts = {}
    tables: defaultdict[str | None, list[TableLayout]] = defaultdict(list)
    for table in interpretation.tables:
        tables[table.sheet].append(table)
    for sheet in opened.sheets:
        table_headings = _headings(sheet, tables[sheet.name])
        if table_headings and table_headings[0] and all(other == table_headings[0] for other in table_headings):
            layouts[sheet.name] = _layout(table_headings[0])
    return layouts


def header_candidates(sheet: Sheet, height: int) -> dict[int, str]:
    """Return a hash of the text of each block of rows near the top, by its first row. Years are ignored."""
    texts = {row.number: _row_text(row.values) for row in sheet.rows[:_SEARCHED_ROWS]}
    blocks = {first: [text for number, text in texts.items() if first <= number < first + height] for first in texts}
    return {first: _hash("\n".join(block)) for first, block in blocks.items() if any(block)}


def _row_text(values: Sequence[Value]) -> str:
    return "|".join(sorted(plain_heading(split_years(format_cell_value(value))[1]) for value in values if value))


def _headings(sheet: Sheet, tables: list[TableLayout]) -> list[dict[int, str]]:
    """Return the heading of each visible column, for each table of a sheet."""
    rows = {row.number: row.values for row in sheet.rows}
    merged = horizontal_merges(sheet)
    table_headings = []
    for table in tables:
        levels: defaultdict[int, list[str]] = defaultdict(list)
        for number in table.header_rows or _first_full_row(sheet, table):
            texts = dict(enumerate(format_cell_value(value).strip() for value in rows.get(number, ())))
            for first, last in merged.get(number, ()):
                texts |= dict.fromkeys(range(first, min(last, table.range.last_column) + 1), texts.get(first, ""))
            for column, text in texts.items():
                if plain_heading(text) and column not in sheet.hidden_columns:
                    levels[column].append(text)
        table_headings.append({column: " ".join(dict.fromkeys(levels[column])) for column in sorted(levels)})
    return table_headings


def _first_full_row(sheet: Sheet, table: TableLayout) -> list[int]:
    """Return the number of the first row with several cells, in a list that is empty if there is none.

    A table that was recognised by its content can have unknown headings below its titles.
    """
    rows = (row for row in sheet.rows if row.number >= table.range.first_row)
    return next(([row.number] for row in rows if sum(map(bool, row.values)) > 1), [])


def _layout(texts: Mapping[int, str]) -> HeaderLayout:
    seen: Counter[str] = Counter()
    headings = {}
    for column, text in texts.items():
        plain = plain_heading(text)[:_MAX_HEADING_LENGTH]
        seen[plain] += 1
        headings[column_to_letters(column)] = _hash(plain if seen[plain] == 1 else f"{plain}/{seen[plain]}")
    parts = [plain_heading(split_years(text)[1]) for text in texts.values()]
    is_unique = len(seen) == len(texts)  # Equal headings differ only by their position.
    exact = [plain_heading(text) for text in texts.values()]
    key, exact_key = (_hash("|".join(sorted(names) if is_unique else names)) for names in (parts, exact))
    return HeaderLayout(key, exact_key, headings)


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
