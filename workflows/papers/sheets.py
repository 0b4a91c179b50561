"""A filled-in form as a plain value: PDF, Word and Excel print the same one."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final, Literal

DRAFT: Final = "ร่าง"
NOTHING: Final = "-"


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


Row = Sequence[Cell]


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose head stands on each of its pages."""

    widths: Sequence[int]  # shares
    head: Sequence[Row]
    rows: Sequence[Row]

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
    name: str  # in the outline of a file
    title: Sequence[str]
    lines: Sequence[tuple[str, str]]
    tables: Sequence[Table]
    wide: bool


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
