"""Reads CSV with commas, semicolons, tabs or bars, and text that was pasted from Excel."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, too_large
from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.quoting import RecordSplitter, find_delimiter
from saanphaen.workflows.imports.readers.sheets import MAX_ROWS, Sheet, SheetRow

_SEPARATOR_LINE: Final = re.compile(r"\s*\"?sep=([,;\t|])\"?(?:\r\n?|\n|$)", re.IGNORECASE)
_MAX_CELL_LENGTH: Final = 131_072
# Excel also saves empty cells that are only formatted, so a short list can be as large as a whole sheet.
_EXCEL_ROWS: Final = 1_048_576
_EXCEL_COLUMNS: Final = 16_384
_SCAN_BLOCK_LENGTH: Final = 200_000


def read_text(text: str) -> tuple[Sheet, str]:
    """Return the table of a text and its delimiter; rows are counted by record, the first being 1.

    Raises:
        FileUnreadable: The text is not a table, or is too large.
    """
    declared = _SEPARATOR_LINE.match(text)  # A first line such as `sep=;` names the delimiter, and Excel hides it.
    text = text[declared.end() :] if declared else text
    delimiter = declared[1] if declared else find_delimiter(text)
    _check_size(text, delimiter)
    rows: list[SheetRow] = []
    collector = RowCollector()
    for number, record in enumerate(RecordSplitter(text, delimiter).records(), 1):
        if not any(record):
            continue
        if max(map(len, record)) > _MAX_CELL_LENGTH:
            raise FileUnreadable(
                f"Expected lines of a table, but a cell has more than {_MAX_CELL_LENGTH} characters.",
                reason=UnreadableReason.BROKEN,
            )
        collector.row(number, [cell or None for cell in record], rows)
    return Sheet(name=None, rows=rows, delimiter=delimiter), delimiter


def _check_size(text: str, delimiter: str) -> None:
    """Refuse far too many lines or cells in a line before the text is split, which takes much more memory."""
    if max(text.count("\n"), text.count("\r")) > _EXCEL_ROWS + MAX_ROWS:
        raise too_large(SizeLimit.ROWS)
    blocks = (
        text[start : start + _SCAN_BLOCK_LENGTH]
        for start in range(0, len(text) - _SCAN_BLOCK_LENGTH, _SCAN_BLOCK_LENGTH)
    )
    if any("\n" not in block and "\r" not in block and block.count(delimiter) > _EXCEL_COLUMNS for block in blocks):
        raise too_large(SizeLimit.COLUMNS)
