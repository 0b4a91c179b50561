"""Represents filled-in forms as plain values, which the PDF, Word and Excel renderers share."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final, Literal

from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph
from saanphaen.workflows.plans.documents.rendering.text_widths import (
    INSETS,
    column_widths,
    fitting_scale,
    text_width,
    word_width,
)

DRAFT: Final = "ร่าง"
EMPTY_DASH: Final = "-"
SMALL_TEXT_SCALE: Final = 0.8
"""The size of text in a table of more than two columns, as a share of the usual one."""
TEXT_WIDTH: Final = {True: 774, False: 482}  # The points between the margins, by whether the page is landscape.
_NARROWED: Final = 0.65  # the share of its width that a column of text keeps when amounts need more


@dataclass(frozen=True, slots=True)
class Cell:
    """A cell of a table; it covers `across` columns and `down` rows."""

    text: str = ""
    value: Decimal | None = None  # Set if the text is a single number.
    across: int = 1
    down: int = 1
    bold: bool = False
    align: Literal["left", "center", "right"] = "left"
    places: bool = False  # Whether the text has place names, which must not break across lines.
    outlined: bool = False  # Whether the unindented lines are headings.
    leads: int = 0  # The depth, from 1, of the group that this cell heads. Its row stays with the next row.
    shrink: float = 1  # always 1; offices' own templates read it
    words: str = ""  # For the PDF: the text with its unbreakable spans marked by the `line_breaks` module.
    long: bool = False  # its row may break over pages
    parts: Sequence[Paragraph] = ()  # in a chapter: the text with its formats, lists and images


Row = Sequence[Cell]


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose header repeats on each page."""

    widths: Sequence[int]  # The relative column widths.
    head: Sequence[Row]
    rows: Sequence[Row]
    scale: float = 1  # the size of its text
    repeats: bool = True  # false if the head is too tall, or merged with the rows below it
    # empty for portrait; otherwise who decided: the author or the layout
    landscape: Literal["", "chosen", "automatic"] = ""
    live: str = ""  # the bookmark of the block, if the table was generated from data

    def fitted(self, *, wide: bool, slack: float = 1) -> Table:
        """Widen the columns whose numbers would not fit. If that is not enough, all text gets one smaller size.

        `slack` multiplies the width that numbers need.
        """
        scale = SMALL_TEXT_SCALE if self.widths[2:] else 1
        page_width = TEXT_WIDTH[wide]
        available = [(page_width * width / sum(self.widths) - INSETS) / scale for width in self.widths]
        numbers = [0.0] * len(available)
        headings = []
        for row, column, cell in self.placed():
            if cell.value is not None:
                numbers[column] = max(numbers[column], text_width(cell.text) * slack)
            elif cell.align == "right" and cell.across == 1:  # such as a baseline with its year
                numbers[column] = max(numbers[column], word_width(cell.text))
            elif row < len(self.head) and cell.across == 1:
                headings.append((column, cell.text))
        if all(need <= width for need, width in zip(numbers, available, strict=True)):
            return replace(self, scale=scale)
        needs = [
            need or max(width * _NARROWED, text_width("๐๐๐")) for need, width in zip(numbers, available, strict=True)
        ]
        for column, text in headings:
            needs[column] = max(needs[column], word_width(text))
        scale = min(scale, fitting_scale(needs, page_width))
        return replace(self, widths=column_widths(self.widths, needs, scale, page_width), scale=scale)

    def placed(self) -> Iterator[tuple[int, int, Cell]]:
        """Yield each cell with its zero-based row and column, starting with the header."""
        covered: set[tuple[int, int]] = set()
        for row_index, row in enumerate((*self.head, *self.rows)):
            column = 0
            for cell in row:
                while (row_index, column) in covered:
                    column += 1
                for row_offset in range(1, cell.down):
                    covered.update(
                        (row_index + row_offset, column + column_offset) for column_offset in range(cell.across)
                    )
                yield row_index, column, cell
                column += cell.across


@dataclass(frozen=True, slots=True, kw_only=True)
class Sheet:
    """A form, or a part of one that begins a page."""

    form: str  # The form's designation, such as แบบ จ.๑.
    name: str  # The name in a file's outline, or on a worksheet's tab.
    title: Sequence[str]
    # pairs of a label and a text, above the tables
    lines: Sequence[tuple[str, str]]
    tables: Sequence[Table]
    notes: Sequence[str]  # below the tables
    # landscape
    wide: bool
    # For the PDF: the texts of the lines and then the notes, marked like `Cell.words`.
    words: Sequence[str] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Imprint:
    """The details on each page that identify its plan and edition."""

    title: str
    unit: str
    edition: int
    day: dt.date
    code: str = ""  # the verification code of a submitted edition; a draft has none
    address: str = ""  # The URL of the verification page, or only its path if the site's URL is not set.
    signature: tuple[str, ...] = ()  # the lines on the cover of a book that was signed online


@dataclass(frozen=True, slots=True, kw_only=True)
class Forms:
    """Both official forms of a plan: the summary and the project briefs."""

    imprint: Imprint
    # the lines of the page footer
    foot: Sequence[str]
    summary: Sequence[Sheet]
    briefs: Sequence[Sheet]

    @property
    def is_draft(self) -> bool:
        """Whether the forms show a working copy."""
        return not self.imprint.code

    @property
    def has_qr(self) -> bool:
        """Whether the forms have a verification page for a QR code to link to."""
        return not self.is_draft and bool(self.imprint.address) and not self.imprint.address.startswith("/")
