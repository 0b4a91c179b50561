"""Tables as text: CSV with commas, semicolons, tabs or bars, and what is pasted from Excel."""

from __future__ import annotations

import re
from typing import Final

from workflows.lists.errors import FileUnreadable, Reason
from workflows.lists.formats.collector import Collector
from workflows.lists.formats.quoting import Splitter, find_delimiter
from workflows.lists.sheets import Row, Sheet

_SAID: Final = re.compile(r"\s*\"?sep=([,;\t|])\"?(?:\r\n?|\n|$)", re.IGNORECASE)
_ONE_CELL: Final = 131_072


def read_text(text: str) -> tuple[Sheet, str]:
    """Return the table of a text and its delimiter; rows are counted by record, the first being 1.

    Raises:
        FileUnreadable: It is no table, or too large.
    """
    said = _SAID.match(text)  # by a line for Excel alone, which Excel does not show
    text = text[said.end() :] if said else text
    delimiter = said[1] if said else find_delimiter(text)
    rows: list[Row] = []
    collector = Collector()
    for number, record in enumerate(Splitter(text, delimiter).records(), 1):
        if max(map(len, record)) > _ONE_CELL:
            raise FileUnreadable(
                f"Expected lines of a table, but a cell has more than {_ONE_CELL} characters.", reason=Reason.BROKEN
            )
        collector.row(number, [cell or None for cell in record], rows)
    return Sheet(name=None, rows=rows, delimiter=delimiter), delimiter
