"""Resolves ditto marks. A cell that holds only such a mark repeats the value above it."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, format_cell_value

_DITTO_CHARACTER: Final = r"""(?:["“”„‟″〃＂]|['‘’′`,] ?['‘’′`,])"""
_MARK: Final = re.compile(
    rf"[-–—_.\s]*+(?:{_DITTO_CHARACTER}[-–—_.\s]*+){{1,4}}|\s*(?:- ?do ?-|do\.|ditto)\s*", re.IGNORECASE
)
_DITTO_PHRASE: Final = re.compile(
    r"[-–(\s]*+(?:เช่นเดียวกัน|(?:เช่นเดียวกับ|เหมือน(?:กับ)?|ตาม)(?:ข้าง|ด้าน)(?:บน|ต้น)|(?:same )?as above)[-–).\s]*",
    re.IGNORECASE,
)


def is_ditto(value: Value, *, include_phrases: bool = True) -> bool:
    """Return whether a cell is a ditto mark.

    Pass `include_phrases=False` for free text, in which "as above" is part of the content.
    """
    return isinstance(value, str) and bool(
        _MARK.fullmatch(value) or (include_phrases and _DITTO_PHRASE.fullmatch(value))
    )


def has_dittos(sheet: Sheet) -> bool:
    """Return whether a sheet has any ditto mark."""
    return any(map(is_ditto, {value for row in sheet.rows for value in row.values if isinstance(value, str)}))


class Dittos:
    """Resolves the ditto marks of one table. It must see the rows from top to bottom."""

    def __init__(self) -> None:
        self._above: dict[int, Value] = {}

    def resolve_row(self, row: SheetRow) -> SheetRow:
        """Resolve the marks of any row. Totals and one-cell headings are left alone, so that no mark repeats them."""
        texts = [text for value in row.values if (text := format_cell_value(value).strip())]
        if not any(map(is_ditto, texts)) and (len(texts) <= 1 or TOTAL.match(texts[0])):
            return row
        return SheetRow(row.number, [self.resolve(column, value) for column, value in enumerate(row.values)])

    def resolve(self, column: int, value: Value, *, include_phrases: bool = True) -> Value:
        """Return a cell's value, or the last value above it for a ditto mark. A mark with nothing above it stays."""
        if is_ditto(value, include_phrases=include_phrases):
            return self._above.get(column, value)
        if value is not None and not (isinstance(value, str) and not value.strip()):
            self._above[column] = value
        return value


def without_stray_quote(name: str) -> str:
    """Remove an unpaired quotation mark from either end of a name."""
    return name.strip('" ') if name.count('"') == 1 else name
