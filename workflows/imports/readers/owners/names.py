"""Finds the columns and headings that name the owners of rows, and gives each name its key."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from functools import lru_cache
from itertools import islice
from typing import Final, NamedTuple

from saanphaen.workflows.imports.readers.budget_names import units_named_exactly
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

EMPTY: Final = "empty"
"""The key of the rows whose cell is empty, although other rows of their table name an owner."""
BELOW: Final = "below"
"""The prefix of the key of the empty cells below a name that is written only once."""
UNSTATED: Final = "unstated"
"""The key of the rows that have neither a column nor a heading of owners."""
OTHERS: Final = "others"
"""The key of the names that no longer fit in the list."""
BUDGET_UNIT_HEADING: Final = "(?:ชื่อ)?หน่วย(?:งาน)?(?:ที่)?(?:ขอ|ได้)?รับงบ(?:ประมาณ)?|budgetary(?:unit)?|budgetunit"

_MAX_KEY_LENGTH: Final = 40
_MAX_HEADING_LENGTH: Final = 80
_SAMPLE_SIZE: Final = 60
_CODE_HEADING: Final = re.compile("รหัสจังหวัด|prov(?:ince)?(?:code|id)")


class OwnerName(NamedTuple):
    """A name as the file writes it, with its cell."""

    text: str
    source: CellRef


@lru_cache(maxsize=1_024)
def owner_key(name: str) -> str:
    """Return the subject of a name's choice. All spellings of a province share its code, and a key is its own key."""
    if _is_province(name):
        return min(units_named_exactly(name))
    key = plain_heading(name)
    if len(key) > _MAX_KEY_LENGTH or not key:
        return hashlib.sha256((key or name).encode()).hexdigest()[:12]
    return key


def column_of_provinces(table: SheetTable, fields: Collection[str] = (), place_field: str = "") -> int | None:
    """Return a column that mostly names provinces, among the unknown columns and those with one of `fields`.

    Failing that, return a column that tells several provinces apart: by code, or as the only places in `place_field`.
    A number is never an exact match, because databases number the provinces in different ways.
    """
    fallbacks = []
    for column in table.columns:
        is_candidate = column.field in fields or not (column.field or column.is_chosen)
        if column.is_hidden or not (is_candidate or column.field == place_field):
            continue
        counts = Counter(row.values[column.at] for row in table.rows if column.at < len(row.values))
        sample = list(islice((value for value in counts if not is_blank_cell(value)), _SAMPLE_SIZE))
        provinces = [value for value in sample if _is_province(format_cell_value(value))]
        has_several = len({owner_key(format_cell_value(value)) for value in provinces}) > 1
        fills_most_rows = 2 * sum(counts[value] for value in provinces) > sum(counts[value] for value in sample)
        if is_candidate and (fills_most_rows or (has_several and 2 * len(provinces) > len(sample))):
            return column.at
        has_codes = len(sample) > 1 and _CODE_HEADING.fullmatch(plain_heading(column.heading))
        if has_codes or (has_several and provinces == sample):
            fallbacks.append(column.at)
    return min(fallbacks, default=None)


def column_of_budget_units(table: SheetTable) -> int | None:
    """Return the column that is headed as the budget's recipient, unless the user has given it a meaning."""
    columns = (column for column in table.columns if not (column.is_hidden or column.is_chosen))
    return next(
        (column.at for column in columns if re.fullmatch(BUDGET_UNIT_HEADING, plain_heading(column.heading))), None
    )


def key_below(name: str) -> str:
    """Return the key of the empty cells below a name."""
    return BELOW + plain_heading(owner_key(name))[-30:]


def owner_headings(table: SheetTable, rows: Iterable[tuple[int, Mapping[int, str]]]) -> dict[int, OwnerName]:
    """Return the headings that consist of a province or cluster, by row number. The sheet's name counts as row 0.

    `rows` gives the number and the texts of each row that can be a heading. A cluster in a title does not count,
    because a province's own forms name its cluster there.
    """
    sheet = table.sheet.name
    titles = [(CellRef(sheet), sheet or ""), *table.titles]
    headings = {cell.row or 0: OwnerName(text, cell) for cell, text in titles if _is_province(text)}
    for number, texts in rows:
        words = list(islice((column for column, text in texts.items() if any(map(str.isalpha, text))), 2))
        if len(words) == 1 and len(text := texts[words[0]]) <= _MAX_HEADING_LENGTH and units_named_exactly(text):
            headings[number] = OwnerName(text, CellRef(sheet, number, words[0]))
    return headings


def _is_province(text: str) -> bool:
    return len(text) <= _MAX_HEADING_LENGTH and any(code.startswith("TH-") for code in units_named_exactly(text))
