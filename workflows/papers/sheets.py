"""A filled-in form as a plain value: PDF, Word and Excel print the same one."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final, Literal

DRAFT: Final = "ร่าง"
NOTHING: Final = "-"
SMALL: Final = 0.8
"""The size of text in a table of more than two columns, as a share of the usual one."""
ROOM: Final = {True: 774, False: 482}  # points between the margins, by whether the page lies wide
DIGIT, INSETS = 7.6, 6  # points of a wide digit at the usual size, and beside a number in its cell


@dataclass(frozen=True, slots=True)
class Cell:
    """A cell of a table; it covers `across` columns and `down` rows."""

    text: str = ""
    value: Decimal | None = None  # where the text is one number
    across: int = 1
    down: int = 1
    bold: bool = False
    align: Literal["left", "center", "right"] = "left"
    places: bool = False  # it names places, within which no line is broken
    outlined: bool = False  # its lines that are not set in are headings
    leads: int = 0  # it names a group of this depth, from 1, and stays with the row below
    shrink: float = 1  # a number that is too long for its column is set smaller, not broken
    words: str = ""  # for the PDF: the text with what stays on one line marked (breaks.marked)


Row = Sequence[Cell]


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose head stands on each of its pages."""

    widths: Sequence[int]  # shares
    head: Sequence[Row]
    rows: Sequence[Row]
    scale: float = 1  # the size of its text

    def fitted(self, *, wide: bool) -> Table:
        """Return it with the sizes at which its text and each of its numbers fit a page."""
        scale = SMALL if self.widths[2:] else 1
        signs = [max(ROOM[wide] * one / sum(self.widths) - INSETS, DIGIT) / (DIGIT * scale) for one in self.widths]
        rows: list[list[Cell]] = [[] for _row in self.rows]
        for row, column, cell in Table(self.widths, (), self.rows).placed():
            needs = 0 if cell.value is None else sum(1 if sign.isdigit() else 0.4 for sign in cell.text)
            rows[row].append(replace(cell, shrink=round(signs[column] / needs, 2)) if needs > signs[column] else cell)
        return replace(self, rows=rows, scale=scale)

    def placed(self) -> Iterator[tuple[int, int, Cell]]:
        """Yield each cell with its row and column, from 0; those of the head come first."""
        covered: set[tuple[int, int]] = set()
        for number, row in enumerate((*self.head, *self.rows)):
            column = 0
            for cell in row:
                while (number, column) in covered:
                    column += 1
                covered.update((number + below, column) for below in range(1, cell.down))
                yield number, column, cell
                column += cell.across


@dataclass(frozen=True, slots=True, kw_only=True)
class Sheet:
    """A form, or a part of one that begins a page."""

    form: str  # แบบ จ.๑
    name: str  # in the outline of a file, or on its tab
    title: Sequence[str]
    lines: Sequence[tuple[str, str]]
    tables: Sequence[Table]
    notes: Sequence[str]  # below the tables
    wide: bool
    words: Sequence[str] = ()  # for the PDF: what the lines say, then the notes, as in a cell


@dataclass(frozen=True, slots=True, kw_only=True)
class Imprint:
    """What each page says of where it comes from."""

    title: str
    unit: str
    edition: int
    day: dt.date
    code: str = ""  # the start of the hash of sealed content; a working copy has none
    address: str = ""  # of the page that checks it


@dataclass(frozen=True, slots=True, kw_only=True)
class Forms:
    """Both forms of a plan."""

    imprint: Imprint
    foot: Sequence[str]
    summary: Sequence[Sheet]
    briefs: Sequence[Sheet]

    @property
    def is_draft(self) -> bool:
        """Whether they show a working copy."""
        return not self.imprint.code

    @property
    def has_qr(self) -> bool:
        """Whether a page checks them."""
        return not self.is_draft and bool(self.imprint.address)
