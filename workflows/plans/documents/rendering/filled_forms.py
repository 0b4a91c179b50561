"""A filled-in form as a plain value: PDF, Word and Excel print the same one."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final, Literal

from workflows.plans.documents.rendering.paragraphs import Paragraph
from workflows.plans.documents.rendering.text_widths import INSETS, column_widths, fitting_scale, text_width, word_width

DRAFT: Final = "ร่าง"
NOTHING: Final = "-"
SMALL: Final = 0.8
"""The size of text in a table of more than two columns, as a share of the usual one."""
ROOM: Final = {True: 774, False: 482}  # points between the margins, by whether the page lies wide
_NARROWED: Final = 0.65  # the share of its width that a column of text keeps when amounts need more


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
    shrink: float = 1  # always 1; offices' own templates read it
    words: str = ""  # for the PDF: the text with what stays on one line marked (breaks.marked)
    long: bool = False  # its row may break over pages
    parts: Sequence[Paragraph] = ()  # in a chapter: the text with its formats, lists and images


Row = Sequence[Cell]


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose head stands on each of its pages."""

    widths: Sequence[int]  # shares
    head: Sequence[Row]
    rows: Sequence[Row]
    scale: float = 1  # the size of its text
    repeats: bool = True  # false if the head is too tall, or merged with the rows below it
    landscape: Literal["", "chosen", "automatic"] = ""
    live: str = ""  # the bookmark of the live block that it belongs to

    def fitted(self, *, wide: bool, slack: float = 1) -> Table:
        """Widen the columns whose numbers would not fit. If that is not enough, all text gets one smaller size.

        `slack` multiplies the width that numbers need.
        """
        scale, room = SMALL if self.widths[2:] else 1, ROOM[wide]
        available = [(room * one / sum(self.widths) - INSETS) / scale for one in self.widths]
        numbers, headings = [0.0] * len(available), []
        for row, column, cell in self.placed():
            if cell.value is not None:
                numbers[column] = max(numbers[column], text_width(cell.text) * slack)
            elif cell.align == "right" and cell.across == 1:  # such as a baseline with its year
                numbers[column] = max(numbers[column], word_width(cell.text))
            elif row < len(self.head) and cell.across == 1:
                headings.append((column, cell.text))
        if all(need <= has for need, has in zip(numbers, available, strict=True)):
            return replace(self, scale=scale)
        needs = [need or max(has * _NARROWED, text_width("๐๐๐")) for need, has in zip(numbers, available, strict=True)]
        for column, text in headings:
            needs[column] = max(needs[column], word_width(text))
        scale = min(scale, fitting_scale(needs, room))
        return replace(self, widths=column_widths(self.widths, needs, scale, room), scale=scale)

    def placed(self) -> Iterator[tuple[int, int, Cell]]:
        """Yield each cell with its row and column, from 0; those of the head come first."""
        covered: set[tuple[int, int]] = set()
        for number, row in enumerate((*self.head, *self.rows)):
            column = 0
            for cell in row:
                while (number, column) in covered:
                    column += 1
                for below in range(1, cell.down):
                    covered.update((number + below, column + beside) for beside in range(cell.across))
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
    signature: tuple[str, ...] = ()  # the lines on the cover of a book that was signed online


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
