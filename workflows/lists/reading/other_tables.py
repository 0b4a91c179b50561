"""Finds where a list ends and a table of another kind begins below it, such as a summary by district."""

from __future__ import annotations

from typing import Final

from workflows.lists.other_rows import TOTAL, is_note, is_signature
from workflows.lists.sheets import Row, shown
from workflows.lists.tables import FieldOf, Table, plain_heading
from workflows.lists.values.amounts import read_number

_MAX_HEADING: Final = 60  # characters
_MIN_KNOWN: Final = 2


def other_header(table: Table, field_of: FieldOf, required: str) -> int | None:
    """Return the index of the first row that heads another table.

    Such a row follows an empty row, a title or a total. It has no number, and its texts are headings that differ from
    those of the list.
    """
    fields = {column.at: column.field for column in table.columns}
    for index in range(1, len(table.rows) - 1):
        above, row = table.rows[index - 1], table.rows[index]
        if not _follows_break(above, row):
            continue
        texts = {at: text for at, value in enumerate(row.values) if (text := shown(value).strip())}
        words = list(texts.values())
        if any(len(text) > _MAX_HEADING or read_number(text) is not None for text in words):
            continue
        known = {at: field for at, text in texts.items() if (field := field_of(plain_heading(text)))}
        if len(set(known.values())) < _MIN_KNOWN or is_note(words) or is_signature(words, is_signed=False):
            continue
        if any(at in texts and known.get(at) != required for at in table.of_field(required)) and (
            2 * len(known) > len(texts) or any(fields.get(at) == field for at, field in known.items())
        ):
            return index
    return None


def _follows_break(above: Row, row: Row) -> bool:
    filled = list(filter(None, above.values))
    return above.number + 1 < row.number or len(filled) <= 1 or TOTAL.match(str(filled[0])) is not None
