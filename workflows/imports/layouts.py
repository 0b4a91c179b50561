"""Recognises a table and its columns in another file by their headings.

Only hashes are stored, because a row that was mistaken for a header can hold personal data.
"""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from workflows.lists.interpretation.model import Interpretation, TableLayout
from workflows.lists.merging import across
from workflows.lists.sheets import Opened, Sheet, letters, shown
from workflows.lists.tables import plain_heading
from workflows.lists.values.years import split_years

_LONGEST_HEADING: Final = 200


@dataclass(frozen=True, slots=True)
class HeaderLayout:
    """The headings of one sheet."""

    key: str
    """The same for the same headings, in any order and for any years."""
    headings: Mapping[str, str]
    """The hash of each heading, by the letters of its column."""


def header_layouts(opened: Opened, interpretation: Interpretation) -> dict[str | None, HeaderLayout]:
    """Return the layouts by sheet. A sheet whose tables differ has none, as a choice would affect them all."""
    layouts = {}
    tables: defaultdict[str | None, list[TableLayout]] = defaultdict(list)
    for table in interpretation.tables:
        tables[table.sheet].append(table)
    for sheet in opened.sheets:
        found = _headings(sheet, tables[sheet.name])
        if found and found[0] and all(other == found[0] for other in found):
            layouts[sheet.name] = _layout(found[0])
    return layouts


def _headings(sheet: Sheet, tables: list[TableLayout]) -> list[dict[int, str]]:
    rows, merged = {row.number: row.values for row in sheet.rows}, across(sheet)
    found = []
    for table in tables:
        levels: defaultdict[int, list[str]] = defaultdict(list)
        for number in table.header_rows or _first_full_row(sheet, table):
            texts = dict(enumerate(shown(value).strip() for value in rows.get(number, ())))
            for first, last in merged.get(number, ()):
                texts |= dict.fromkeys(range(first, min(last, table.range.last_column) + 1), texts.get(first, ""))
            for column, text in texts.items():
                if plain_heading(text) and column not in sheet.hidden_columns:
                    levels[column].append(text)
        found.append({column: " ".join(dict.fromkeys(levels[column])) for column in sorted(levels)})
    return found


def _first_full_row(sheet: Sheet, table: TableLayout) -> list[int]:
    """A table that was recognised by its content can have unknown headings below its titles."""
    rows = (row for row in sheet.rows if row.number >= table.range.first_row)
    return next(([row.number] for row in rows if sum(map(bool, row.values)) > 1), [])


def _layout(texts: Mapping[int, str]) -> HeaderLayout:
    seen: Counter[str] = Counter()
    headings = {}
    for column, text in texts.items():
        plain = plain_heading(text)[:_LONGEST_HEADING]
        seen[plain] += 1
        headings[letters(column)] = _hash(plain if seen[plain] == 1 else f"{plain}/{seen[plain]}")
    parts = [plain_heading(split_years(text)[1]) for text in texts.values()]
    is_unique = len(seen) == len(texts)  # Equal headings differ only by their position.
    return HeaderLayout(_hash("|".join(sorted(parts) if is_unique else parts)), headings)


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
