"""The model of a sheet as Excel displays it, with numbered rows, merged areas and hidden content."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import Decimal
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.numbers import format_plain

MAX_ROWS: Final = 50_000
"""The limit on non-empty rows in all sheets of a file together."""
MAX_COLUMNS: Final = 200
MAX_CELLS: Final = 1_500_000
"""The limit on rows times columns in all sheets together. Empty cells count, because they can be missing values."""
MAX_FILE_BYTES: Final = 60_000_000
"""The size limit of a file. For an archive, it also limits the unpacked size of all parts that are read."""
FORMULA_ERRORS: Final = frozenset({"#N/A", "#REF!", "#VALUE!", "#NAME?", "#DIV/0!", "#NULL!", "#NUM!"})
"""The texts that a failed formula displays."""
_FULL_WIDTH: Final = re.compile("[\uff01-\uff5e]")
_MAX_LISTED: Final = 20
_FULL_WIDTH_OFFSET: Final = 0xFEE0

Value = str | int | float | dt.date | None
"""The displayed value of a cell: 12.5 for 12.5 %, and a datetime if the cell has a time of day."""


@dataclass(frozen=True, slots=True)
class SheetRow:
    """A non-empty row of a sheet."""

    number: int  # from 1
    values: Sequence[Value]

    def cell(self, column: int | None) -> Value:
        """Return a cell, or None if the row or its table lacks the column."""
        return self.values[column] if column is not None and column < len(self.values) else None


@dataclass(frozen=True, slots=True)
class CellRef:
    """A cell, a whole row (no column), or the name of a sheet (neither)."""

    sheet: str | None
    row: int | None = None  # from 1
    column: int | None = None  # from 0

    @property
    def address(self) -> str:
        """The address within the sheet, such as `C4`."""
        return f"{'' if self.column is None else column_to_letters(self.column)}{self.row or ''}"


@dataclass(frozen=True, slots=True)
class CellRange:
    """A rectangle of cells, such as a merged area.

    Rows count from 1 and columns from 0. Both ends are inclusive.
    """

    first_row: int
    first_column: int
    last_row: int
    last_column: int


class MarkKind(StrEnum):
    """How formatting affects a cell."""

    STRUCK = "struck"  # The whole cell is struck out. The row still holds its value.
    INVISIBLE = "invisible"  # The whole cell is invisible. The row still holds its value.
    STRUCK_PART = "struck_part"  # The value lacks a part that is struck out.
    INVISIBLE_PART = "invisible_part"  # The value lacks a part that is invisible.
    FOOTNOTE = "footnote"  # The value lacks a footnote mark.


@dataclass(frozen=True, slots=True)
class MarkedCell:
    """A cell whose formatting affects how it is read."""

    row: int
    column: int
    kind: MarkKind


class ThreeDecimals(float):
    """A number that its cell shows with three decimals, so that 236 looks like 236.000."""

    __slots__ = ()


@dataclass(frozen=True, slots=True)
class ScaledCell:
    """A cell whose number format shows thousands or millions. The row holds the number that is shown."""

    row: int
    column: int
    factor: int
    is_printed: bool = False
    """Whether the format prints the unit next to the number."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Sheet:
    """One sheet; empty rows are left out."""

    name: str | None  # None for file formats that have no sheets.
    rows: Sequence[SheetRow]
    merged: Sequence[CellRange] = ()
    hidden_columns: Collection[int] = field(default=frozenset())  # from 0
    hidden_rows: Collection[int] = field(default=frozenset())  # from 1
    uncomputed: Sequence[tuple[int, int]] = ()
    """The row and column of each formula that was saved without its value. These cells are empty."""
    marks: Sequence[MarkedCell] = ()
    scales: Sequence[ScaledCell] = ()
    bold_rows: Collection[int] = field(default=frozenset())
    """The rows whose longest text is bold."""
    delimiter: str = ""  # Set only for a CSV file.
    has_one_header: bool = False
    """Whether the search for tables stops at the first header."""
    data_rows: Collection[int] = field(default=frozenset())
    """The rows that the user has marked as data or totals, which are never headers."""


@dataclass(frozen=True, slots=True)
class OpenedFile:
    """The visible sheets of a file, and the names of its hidden sheets that have content."""

    sheets: list[Sheet]
    # The names of the hidden sheets.
    hidden: Sequence[str] = ()
    digests: Mapping[str, str] = field(default_factory=dict)
    """For a masked opinion list: the hashes of the original texts, by which a repeated import is recognised."""


def normalize_full_width(text: str) -> str:
    """Replace full-width digits, letters and punctuation with their ASCII equivalents."""
    if text.isascii() or not _FULL_WIDTH.search(text):
        return text
    return _FULL_WIDTH.sub(lambda match: chr(ord(match[0]) - _FULL_WIDTH_OFFSET), text)


def column_to_letters(column: int) -> str:
    """Return Excel's name for a zero-based column index: A, B, … Z, AA."""
    name = ""
    column += 1
    while column:
        column, remainder = divmod(column - 1, 26)
        name = chr(ord("A") + remainder) + name
    return name


def join_truncated(names: Sequence[str]) -> str:
    """Return the first few names of cells or rows, and how many more there are."""
    omitted = len(names) - _MAX_LISTED
    return ", ".join(names[:_MAX_LISTED]) + (f" … (+{omitted})" if omitted > 0 else "")


def name_cells(cells: Iterable[tuple[int, int]]) -> str:
    """Return the names of the first few cells, such as `B3`. Each cell is given as its row and column."""
    return join_truncated([f"{column_to_letters(column)}{row}" for row, column in cells])


def rescaled(number: float, multiplier: int, divisor: int) -> float:
    """Multiply and divide in decimal arithmetic, so that no digit changes."""
    return float(Decimal(repr(number)) * multiplier / divisor)


def format_cell_value(value: Value) -> str:
    """Return a value as text: dates as 2027-04-13, whole numbers without a point."""
    if value is None:
        return ""
    if isinstance(value, dt.datetime):
        return value.isoformat(" ", "minutes")
    if isinstance(value, dt.date):
        return value.isoformat()
    if isinstance(value, float):
        return str(int(value)) if value.is_integer() else format_plain(value)
    return str(value)
