"""What is read from a document: its passages in their order, and notes on what is odd or was left out."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final, NamedTuple

from workflows.core.richtext.blocks import Block, BlockKind, Run
from workflows.imports.readers.errors import FileUnreadable, Reason
from workflows.imports.readers.sheets import LARGEST

if TYPE_CHECKING:
    from workflows.core.files.reencoding import EncodedImage

MOST_PARAGRAPHS: Final = 20_000
"""With the rows of tables."""
MOST_CELLS: Final = 200_000
MOST_HEADINGS: Final = 2_000
MOST_IMAGES: Final = 200
MISSING_FIGURE: Final = Block(kind=BlockKind.IMAGE)
"""Holds the place of a figure that is left out, so that no other figure gets its caption."""
CAPTION_STYLE: Final = "caption"
"""The provisional ID of a paragraph in Word's caption style."""
_PARAGRAPH: Final = Block()
_PLAIN: Final = "0123456789๐๑๒๓๔๕๖๗๘๙+-−=()n.,"
_RAISED: Final = str.maketrans(_PLAIN, "⁰¹²³⁴⁵⁶⁷⁸⁹⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿ.,")
_LOWERED: Final = str.maketrans(_PLAIN, "₀₁₂₃₄₅₆₇₈₉₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₙ.,")


class Shape(StrEnum):
    """What a passage is."""

    HEADING = "heading"
    PARAGRAPH = "paragraph"
    ITEM = "item"  # of a list that Word keeps
    TABLE = "table"


class Odd(StrEnum):
    """What a note is about."""

    CHART = "chart"  # kept as a table of its data
    COMMENT = "comment"  # in the margin
    CONTENTS = "contents"  # a table of contents; `text` is its last line
    DIAGRAM = "diagram"  # SmartArt, kept as a list of its texts
    EMBEDDED = "embedded"  # another file that Word shows in this place
    FOOTNOTE = "footnote"  # its text is missing
    FORMULA = "formula"  # kept as a line of text
    HIDDEN_TEXT = "hidden_text"
    IMAGE_FORMAT = "image_format"
    IMAGE_QUOTA = "image_quota"  # the plan accepts no more images
    LARGE_IMAGE = "large_image"
    LEVEL_SKIPPED = "level_skipped"  # a heading two or more levels below the one before
    LINK = "link"  # to something other than a web page or an email address
    NUMBER_FORMAT = "number_format"  # a list that counts in words or other signs gets digits
    PAGE_HEADER = "page_header"  # or footer
    PAGE_MARK = "page_mark"  # a typed page number or catchword
    PERSONAL_DATA = "personal_data"  # a telephone or ID number, which stays in the text
    PICTURE = "picture"  # also a chart or a shape
    PRINTED = "printed"  # a part of the plan book that is made from the plan's data; `text` is its heading
    STRUCK = "struck"  # text with a line through it
    SYMBOL = "symbol"  # a sign of a font of pictures
    TABLE_AS_TEXT = "table_as_text"  # it is inside another table, or too large
    TABS = "tabs"  # columns made with tabs become spaces; `text` is their first line
    TEXT_BOX = "text_box"  # its text was read, after the paragraph that holds it
    TOTAL_MISMATCH = "total_mismatch"
    TRACKED = "tracked"  # changes that nobody has accepted yet were read as accepted


LOST_PICTURES: Final = frozenset({Odd.PICTURE, Odd.IMAGE_FORMAT, Odd.IMAGE_QUOTA, Odd.LARGE_IMAGE})
LOSSES: Final = LOST_PICTURES | {
    Odd.CHART, Odd.COMMENT, Odd.DIAGRAM, Odd.EMBEDDED, Odd.FOOTNOTE, Odd.FORMULA, Odd.HIDDEN_TEXT, Odd.LINK,
    Odd.STRUCK, Odd.SYMBOL,
}  # fmt: skip
"""The notes on something that the document says and its passages do not."""


class Piece(NamedTuple):
    """Text that looks the same throughout, or a footnote."""

    text: str
    bold: bool = False
    italic: bool = False
    underline: bool = False
    superscript: bool = False
    subscript: bool = False
    link: str = ""
    footnote: str = ""


def flat_text(pieces: Iterable[Piece | Run]) -> str:
    """Return plain text in which superscripts and subscripts can still be told apart: m², x^(a)."""
    return "".join([_shifted(one) if one.superscript or one.subscript else one.text for one in pieces])


def _shifted(piece: Piece | Run) -> str:
    signs, mark = (_RAISED, "^") if piece.superscript else (_LOWERED, "_")
    return re.sub(r"\S+", lambda w: f"{mark}({w[0]})" if w[0].strip(_PLAIN) else w[0].translate(signs), piece.text)


@dataclass(frozen=True, slots=True, kw_only=True)
class Passage:
    """A paragraph or a table; texts are mended, and otherwise as typed."""

    shape: Shape
    pieces: Sequence[Piece] = ()
    level: int = 0  # of a heading, from 1
    label: str = ""  # the number that Word puts before an item; a heading has it in its text
    cells: Sequence[Sequence[str]] = ()  # of merged cells the first has the text
    lines: Sequence[str] = ()  # the rows as text
    header_rows: int = 0
    mark: str = ""  # by which the plan book knows it (`bookmarks.py`)
    form: Block = _PARAGRAPH  # its alignment and numbering, or its table, as a block without runs
    attached: Sequence[Block] = ()  # the figures and section breaks up to the next passage

    @property
    def text(self) -> str:
        """What a paragraph says."""
        return flat_text(self.pieces)

    def blocks(self) -> Iterator[tuple[Block, str]]:
        """Yield its block and the attached ones, each with its label in Word."""
        runs = tuple(Run(**piece._asdict()) for piece in self.pieces)
        if self.form.table:
            yield self.form, ""
        elif runs and self.shape is Shape.HEADING:
            yield Block(kind=BlockKind.HEADING, runs=runs, level=self.level - 1, align=self.form.align), ""
        elif runs:
            label = (Run(text=f"{self.label} "),) if self.label and self.form.kind is not BlockKind.NUMBERED else ()
            yield replace(self.form, runs=(*label, *runs)), self.label
        else:  # also a running number in an otherwise empty cell
            lines = filter(None, (self.label, *self.lines))
            yield from ((Block(runs=(Run(text=line),), align=self.form.align), "") for line in lines)
        yield from ((block, "") for block in self.attached)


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
    column: int | None = None  # of personal data in a table, from 1, with its heading and the number of cells
    heading: str = ""
    count: int = 0


@dataclass(frozen=True, slots=True)
class Text:
    """All that was read from a document."""

    passages: Sequence[Passage]
    notes: Sequence[Note]
    leading: Sequence[Block] = ()  # the figures and section breaks before the first passage
    images: Mapping[str, EncodedImage] = field(default_factory=dict, repr=False)  # by hash, until they are stored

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
    ends_in_tab: bool = False  # a tab or several spaces stand before its last word or range, as before a page
    inner_tabs: int = 0  # between its words, apart from those after a typed list label
    is_pushed_right: bool = False  # by tabs, blanks or a deep indent
    has_page_break: bool = False
    follows_gap: bool = False  # an empty paragraph or a figure is before it
    odd: Sequence[tuple[Odd, str]] = ()


def too_long() -> FileUnreadable:
    """Return the refusal of what is larger than any plan."""
    return FileUnreadable(
        f"Expected a document of at most {MOST_PARAGRAPHS} paragraphs and rows, {MOST_CELLS} cells,"
        f" {MOST_HEADINGS} headings and {LARGEST // 1_000_000} MB, but it is larger.",
        reason=Reason.TOO_LARGE,
    )
