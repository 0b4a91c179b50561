"""Recognises a table and its columns in another file by their headings.

Only hashes are stored, because a row that was mistaken for a header can hold personal data.
"""

from __future__ import annotations

import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from saanphaen.workflows.core.thai import MONTHS, SHORT_MONTHS, canonical
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, TableLayout
from saanphaen.workflows.imports.readers.merged_cells import horizontal_merges
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, Value, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.years import split_years

_MAX_HEADING_LENGTH: Final = 200
_SEARCHED_ROWS: Final = 50
# The parts of a heading that change from one month's file to the next, as in "เบิกจ่าย ณ 31 ธ.ค. 69".
_DATE_PART: Final = re.compile("|".join([r"\d+", *MONTHS, *(re.escape(name.rstrip(".")) for name in SHORT_MONTHS)]))


@dataclass(frozen=True, slots=True)
class HeaderLayout:
    """The headings of one sheet."""

    key: str
    """A hash of the headings that ignores their order and their years."""
    exact_key: str
    """A hash of the headings that includes their years."""
    headings: Mapping[str, str]
    """The hash of each heading, by the letters of its column."""
    undated: HeaderLayout | None = field(default=None, kw_only=True)
    """The same layout without the dates and numbers in its headings."""
    years: Sequence[int] = field(default=(), kw_only=True)
    """The years that the sheet's name, titles and headings state, in order."""

    def key_with_years(self, undated_key: str) -> str:
        """Return the key of an undated layout in a sheet that states these years."""
        return _hash(f"{undated_key}|{list(self.years)}")


def header_layouts(opened: OpenedFile, interpretation: Interpretation) -> dict[str | None, HeaderLayout]:
    """Return the layouts by sheet. A sheet whose tables differ has none, as a choice would affect them all."""
    layouts = {}
    tables = _tables_by_sheet(interpretation)
    for sheet in opened.sheets:
        table_headings = _headings(sheet, tables[sheet.name])
        if table_headings and table_headings[0] and all(other == table_headings[0] for other in table_headings):
            headings = table_headings[0]
            years = _stated_years(sheet, tables[sheet.name][0], headings)
            layouts[sheet.name] = replace(_layout(headings), undated=_undated_layout(headings), years=years)
    return layouts


def undated_layouts(opened: OpenedFile, interpretation: Interpretation) -> Iterator[tuple[TableLayout, HeaderLayout]]:
    """Yield every table with its layout, which ignores the dates and numbers in its headings."""
    tables = _tables_by_sheet(interpretation)
    for sheet in opened.sheets:
        if sheet.name in tables:
            yield from zip(tables[sheet.name], map(_undated_layout, _headings(sheet, tables[sheet.name])), strict=True)


def layout_of_headings(headings: Sequence[str]) -> HeaderLayout:
    """Return the undated layout of a table with one row of headings."""
    return _undated_layout(dict(enumerate(headings)))


def header_candidates(sheet: Sheet, height: int) -> dict[int, str]:
    """Return a hash of the text of each block of rows near the top, by its first row. Years are ignored."""
    texts = {row.number: _row_text(row.values) for row in sheet.rows[:_SEARCHED_ROWS]}
    blocks = {first: [text for number, text in texts.items() if first <= number < first + height] for first in texts}
    return {first: _hash("\n".join(block)) for first, block in blocks.items() if any(block)}


def _tables_by_sheet(interpretation: Interpretation) -> defaultdict[str | None, list[TableLayout]]:
    tables: defaultdict[str | None, list[TableLayout]] = defaultdict(list)
    for table in interpretation.tables:
        tables[table.sheet].append(table)
    return tables


def _stated_years(sheet: Sheet, table: TableLayout, headings: Mapping[int, str]) -> list[int]:
    first_row = min(table.header_rows, default=table.range.first_row)
    titles = (value for row in sheet.rows[:_SEARCHED_ROWS] if row.number < first_row for value in row.values if value)
    texts = (sheet.name or "", *map(format_cell_value, titles), *headings.values())
    return [year for text in texts for year in split_years(text)[0]]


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


def _undated_layout(texts: Mapping[int, str]) -> HeaderLayout:
    return _layout({column: _DATE_PART.sub("", canonical(text)) for column, text in texts.items()})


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
