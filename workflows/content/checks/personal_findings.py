"""Finds phone and ID numbers in chapters, and names their place without quoting them.

Every save lists the findings, so only a row or paragraph that has changed is read again.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from engine import Cache
from workflows.lists.personal_numbers import PLACEHOLDERS, find_number
from workflows.richtext.blocks import Block, Row, Table
from workflows.richtext.walk import cell_text, once_per_row, texts
from workflows.thai import canonical, shortened, tidy

_LONGEST_NAME: Final = 60
_DIGITS: Final = re.compile(r"\d(?:[ .-]?\d){8,}")  # a mistyped number is not detected, and must not be quoted either
_excerpts: Final = Cache[str, tuple[int, str]](4_000_000, weigh=lambda one: one[0] + 1)


def personal_places(block: Block) -> Iterator[str]:
    """Yield the name of each affected column of a table, and an excerpt of each other affected text."""
    yield from filter(None, map(_excerpt, (block.caption, block.source) if block.table else _written(block)))
    if (table := block.table) and (affected := {column for row in table.rows for column in _columns(row)}):
        for at, column in enumerate(table.columns):
            if column.id in affected:
                names = filter(None, map(safe_name, (block.caption, _heading(table, column.id))))
                yield f"{', '.join(names)} (คอลัมน์ที่ {at + 1})".strip()


def safe_name(text: str) -> str:
    """Return a short form of a text that a finding may quote."""
    return _excerpt(text) or shortened(_DIGITS.sub("…", tidy(text)), _LONGEST_NAME)


def _heading(table: Table, column: str) -> str:
    cells = (cell for row in table.rows[: table.header_rows or 1] for cell in row.cells)
    return "\n".join(cell_text(cell) for cell in cells if cell.column == column)


def _written(*blocks: Block) -> list[str]:
    return [one.text for block in blocks for one in texts(block) if one.role != "link"]


@once_per_row
def _columns(row: Row) -> list[str]:
    return [cell.column for cell in row.cells if any(map(_excerpt, _written(*cell.blocks)))]


def _excerpt(text: str) -> str:
    return _excerpts.get_or_load(text, lambda: (len(text), _up_to_number(text)))[1]


def _up_to_number(text: str) -> str:
    """Return the words before the first number and a placeholder, or nothing if the text has no such number."""
    for line in text.split("\n"):
        if (found := find_number(line)) and found[1] not in PLACEHOLDERS.values():
            words = _DIGITS.sub("…", canonical(line).partition(found[1])[0])
            return tidy(f"{shortened(words, _LONGEST_NAME)} {PLACEHOLDERS[found[0]]}")
    return ""
