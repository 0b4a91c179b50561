"""What is read from a document: its passages in their order, and notes on what is odd or was left out."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, NamedTuple

from workflows.lists.errors import FileUnreadable, Reason
from workflows.lists.sheets import LARGEST

MOST_PARAGRAPHS: Final = 20_000
"""With the rows of tables."""
MOST_CELLS: Final = 200_000
MOST_HEADINGS: Final = 2_000


class Shape(StrEnum):
    """What a passage is."""

    HEADING = "heading"
    PARAGRAPH = "paragraph"
    ITEM = "item"  # of a list that Word keeps
    TABLE = "table"


class Odd(StrEnum):
    """What a note is about."""

    COMMENT = "comment"  # in the margin
    CONTENTS = "contents"  # a table of contents; `text` is its last line
    EMBEDDED = "embedded"  # another file that Word shows in this place
    FOOTNOTE = "footnote"
    FORMULA = "formula"
    HIDDEN_TEXT = "hidden_text"
    LEVEL_SKIPPED = "level_skipped"  # a heading two or more levels below the one before
    PERSONAL_DATA = "personal_data"  # a telephone or ID number, which stays in the text
    PICTURE = "picture"  # also a chart or a shape
    PRINTED = "printed"  # a part of the plan book that is made from the plan's data; `text` is its heading
    STRUCK = "struck"  # text with a line through it
    SYMBOL = "symbol"  # a sign of a font of pictures
    TEXT_BOX = "text_box"  # its text was read, after the paragraph that holds it
    TOTAL_MISMATCH = "total_mismatch"
    TRACKED = "tracked"  # changes that nobody has accepted yet were read as accepted


LOSSES: Final = frozenset(
    {Odd.COMMENT, Odd.EMBEDDED, Odd.FOOTNOTE, Odd.FORMULA, Odd.HIDDEN_TEXT, Odd.PICTURE, Odd.STRUCK, Odd.SYMBOL}
)
"""The notes on something that the document says and its passages do not."""


class Piece(NamedTuple):
    """Text that looks the same throughout."""

    text: str
    bold: bool = False
    italic: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Passage:
    """A paragraph or a table; texts are mended, and otherwise as typed."""

    shape: Shape
    pieces: Sequence[Piece] = ()
    level: int = 0  # of a heading, from 1
    label: str = ""  # the number that Word puts before an item; a heading has it in its text
    cells: Sequence[Sequence[str]] = ()  # of merged cells the first has the text
    lines: Sequence[str] = ()  # the rows as text, merged cells repeated
    header_rows: int = 0
    mark: str = ""  # by which the plan book knows it (`marks.py`)

    @property
    def text(self) -> str:
        """What a paragraph says."""
        return "".join(piece.text for piece in self.pieces)


NOTHING: Final = Passage(shape=Shape.PARAGRAPH)


@dataclass(frozen=True, slots=True, kw_only=True)
class Note:
    """One thing that is odd, in or before the passage `block`, counted from 1."""

    code: Odd
    block: int
    text: str = ""
    table: int | None = None  # of a total: which of the tables, and its row, both from 1
    row: int | None = None
    difference: int | None = None  # written less computed, in satang; `text` has it as the table counts


@dataclass(frozen=True, slots=True)
class Text:
    """All that was read from a document."""

    passages: Sequence[Passage]
    notes: Sequence[Note]

    @property
    def is_book(self) -> bool:
        """Whether it has chapters that the product has printed."""
        return any(one.mark for one in self.passages)


@dataclass(frozen=True, slots=True, kw_only=True)
class Seen:
    """A passage as Word has it, before headings and contents are told from the rest."""

    passage: Passage
    size: int = 0  # of most of its letters, in half points
    is_centred: bool = False
    is_contents: bool = False
    is_listed: bool = False  # it has the style of the plan book's lists
    ends_in_tab: bool = False  # a tab stands before its last word, as before the number of a page
    odd: Sequence[tuple[Odd, str]] = ()


def too_long() -> FileUnreadable:
    """Return the refusal of what is larger than any plan."""
    return FileUnreadable(
        f"Expected a document of at most {MOST_PARAGRAPHS} paragraphs and rows, {MOST_CELLS} cells,"
        f" {MOST_HEADINGS} headings and {LARGEST // 1_000_000} MB, but it is larger.",
        reason=Reason.TOO_LARGE,
    )
