"""The result of reading a Word document: its passages in order, and notes on problems and omissions.

A passage is a paragraph or a table. It converts to the rich-text `Block`s of a plan's chapter. The plan book is a plan
that Saanphaen itself exported to Word, which can be imported again.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final, NamedTuple

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Run

if TYPE_CHECKING:
    from saanphaen.workflows.core.files.reencoding import EncodedImage

MAX_PARAGRAPHS: Final = 20_000
"""Each table row counts as a paragraph."""
MAX_DOCUMENT_CELLS: Final = 200_000
MAX_HEADINGS: Final = 2_000
MAX_DOCUMENT_IMAGES: Final = 200
MISSING_FIGURE: Final = Block(kind=BlockKind.IMAGE)
"""Holds the place of a figure that is left out, so that no other figure gets its caption."""
CAPTION_STYLE: Final = "caption"
"""The provisional ID of a paragraph in Word's caption style."""
_PARAGRAPH: Final = Block()
_PLAIN: Final = "0123456789๐๑๒๓๔๕๖๗๘๙+-−=()n.,"
_TO_SUPERSCRIPT: Final = str.maketrans(_PLAIN, "⁰¹²³⁴⁵⁶⁷⁸⁹⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿ.,")
_TO_SUBSCRIPT: Final = str.maketrans(_PLAIN, "₀₁₂₃₄₅₆₇₈₉₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₙ.,")


class PassageKind(StrEnum):
    """The kind of a passage."""

    HEADING = "heading"
    PARAGRAPH = "paragraph"
    ITEM = "item"  # an item of an automatic list
    TABLE = "table"


class NoteCode(StrEnum):
    """The kind of problem or omission that a note reports."""

    CHART = "chart"  # kept as a table of its data
    COMMENT = "comment"  # a comment in the margin
    CONTENTS = "contents"  # a table of contents; `text` is its last line
    DIAGRAM = "diagram"  # SmartArt, kept as a list of its texts
    EMBEDDED = "embedded"  # another file that Word shows in this place
    FOOTNOTE = "footnote"  # a footnote whose text is missing
    FORMULA = "formula"  # kept as a line of text
    HIDDEN_TEXT = "hidden_text"
    IMAGE_FORMAT = "image_format"
    IMAGE_QUOTA = "image_quota"  # the plan accepts no more images
    LARGE_IMAGE = "large_image"
    LEVEL_SKIPPED = "level_skipped"  # a heading two or more levels below the one before
    LINK = "link"  # a link to something other than a web page or an email address
    NUMBER_FORMAT = "number_format"  # a list that is numbered with words or other characters gets digits
    PAGE_HEADER = "page_header"  # a page header or footer
    PAGE_MARK = "page_mark"  # a typed page number or catchword
    PERSONAL_DATA = "personal_data"  # a telephone or ID number, which stays in the text
    PICTURE = "picture"  # a picture, chart or shape that was not imported
    PRINTED = "printed"  # a part of the plan book that is made from the plan's data; `text` is its heading
    STRUCK = "struck"  # text with a line through it
    SYMBOL = "symbol"  # an unknown character of a symbol font
    TABLE_AS_TEXT = "table_as_text"  # a table that is nested or too large was converted to text
    TABS = "tabs"  # columns made with tabs become spaces; `text` is their first line
    TEXT_BOX = "text_box"  # its text was read, after the paragraph that holds it
    TOTAL_MISMATCH = "total_mismatch"
    TRACKED = "tracked"  # changes that nobody has accepted yet were read as accepted


LOST_PICTURES: Final = frozenset({NoteCode.PICTURE, NoteCode.IMAGE_FORMAT, NoteCode.IMAGE_QUOTA, NoteCode.LARGE_IMAGE})
LOSSES: Final = LOST_PICTURES | {
    NoteCode.CHART,
    NoteCode.COMMENT,
    NoteCode.DIAGRAM,
    NoteCode.EMBEDDED,
    NoteCode.FOOTNOTE,
    NoteCode.FORMULA,
    NoteCode.HIDDEN_TEXT,
    NoteCode.LINK,
    NoteCode.STRUCK,
    NoteCode.SYMBOL,
}
"""The codes that report content of the document which is missing from its passages."""


class OutlineConflict(StrEnum):
    """The way in which the clues about a paragraph's heading level disagree."""

    BOLD_LINE = "bold_line"  # a short bold line has no number or heading style
    LAYOUT = "layout"  # the number suggests one level, and the indentation or font size another
    MISSING_PARENT = "missing_parent"  # the number belongs below a heading that is missing, as 2.1 does in chapter 1
    PLAIN_NUMBER = "plain_number"  # the number continues the headings, but the line looks like text
    STYLE = "style"  # the number suggests one level, and the heading style another
    STYLED_TEXT = "styled_text"  # a paragraph has a heading style, but reads like text
    TWO_SEQUENCES = "two_sequences"  # the number and layout fit two levels equally


class OutlineQuestion(NamedTuple):
    """The paragraphs that have one kind of conflict. Their positions count from 1."""

    conflict: OutlineConflict
    positions: Sequence[int]


class Look(NamedTuple):
    """How a possible heading was formatted in Word. Lines with equal looks probably have the same level."""

    style: int  # the level of its heading style, or 0
    numbering: str  # the form of its number, such as "##" for 2.1
    is_bold: bool
    size: int
    is_centred: bool
    indent: int  # in half tabs


class TextFragment(NamedTuple):
    """A piece of text with uniform formatting, or a footnote."""

    text: str
    bold: bool = False
    italic: bool = False
    underline: bool = False
    superscript: bool = False
    subscript: bool = False
    link: str = ""
    footnote: str = ""


def flat_text(pieces: Iterable[TextFragment | Run]) -> str:
    """Return plain text in which superscripts and subscripts remain recognisable, as in m² and x^(a)."""
    return "".join([_script_text(piece) if piece.superscript or piece.subscript else piece.text for piece in pieces])


def _script_text(piece: TextFragment | Run) -> str:
    translation, mark = (_TO_SUPERSCRIPT, "^") if piece.superscript else (_TO_SUBSCRIPT, "_")
    return re.sub(
        r"\S+",
        lambda word: f"{mark}({word[0]})" if word[0].strip(_PLAIN) else word[0].translate(translation),
        piece.text,
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class Passage:
    """A paragraph or a table. Its text is as typed, except that Thai characters are normalised."""

    shape: PassageKind
    pieces: Sequence[TextFragment] = ()
    level: int = 0  # the level of a heading, from 1
    label: str = ""  # the number that Word puts before an item; a heading has it in its text
    cells: Sequence[Sequence[str]] = ()  # Only the first of several merged cells has the text.
    lines: Sequence[str] = ()  # the rows as text
    header_rows: int = 0
    mark: str = ""  # identifies the passage in a plan book (see `bookmarks.py`)
    form: Block = _PARAGRAPH  # its alignment and numbering, or its table, as a block without runs
    attached: Sequence[Block] = ()  # the figures and section breaks up to the next passage
    look: Look | None = None  # running text, tables and the passages of a plan book have none

    @property
    def text(self) -> str:
        """The plain text of a paragraph."""
        return flat_text(self.pieces)

    def blocks(self) -> Iterator[tuple[Block, str]]:
        """Yield the passage's block and the attached blocks, each with its label in Word."""
        runs = tuple(Run(**piece._asdict()) for piece in self.pieces)
        if self.form.table:
            yield self.form, ""
        elif runs and self.shape is PassageKind.HEADING:
            yield Block(kind=BlockKind.HEADING, runs=runs, level=self.level - 1, align=self.form.align), ""
        elif runs:
            label = (Run(text=f"{self.label} "),) if self.label and self.form.kind is not BlockKind.NUMBERED else ()
            yield replace(self.form, runs=(*label, *runs)), self.label
        else:  # also a running number in an otherwise empty cell
            lines = filter(None, (self.label, *self.lines))
            yield from ((Block(runs=(Run(text=line),), align=self.form.align), "") for line in lines)
        yield from ((block, "") for block in self.attached)


EMPTY_PASSAGE: Final = Passage(shape=PassageKind.PARAGRAPH)


@dataclass(frozen=True, slots=True, kw_only=True)
class PassageNote:
    """A problem or omission in or before the passage number `block`, counted from 1."""

    code: NoteCode
    block: int
    text: str = ""
    table: int | None = None  # `table` and `row` locate a wrong total, and both count from 1
    row: int | None = None
    # the stated total minus the sum, in satang (hundredths of a baht); `text` has it in the table's unit
    difference: int | None = None
    # the column with personal data, from 1; `heading` and `count` (of cells) describe it
    column: int | None = None
    heading: str = ""
    count: int = 0


@dataclass(frozen=True, slots=True)
class Text:
    """The passages, notes and images that were read from a document."""

    passages: Sequence[Passage]
    notes: Sequence[PassageNote]
    leading: Sequence[Block] = ()  # the figures and section breaks before the first passage
    images: Mapping[str, EncodedImage] = field(default_factory=dict, repr=False)  # by hash, until they are stored
    questions: Sequence[OutlineQuestion] = ()

    @property
    def needs_confirmation(self) -> bool:
        """Whether the outline comes from anything other than consistent heading styles."""
        return bool(self.questions) or any(
            passage.level and passage.look and not passage.look.style for passage in self.passages
        )

    @property
    def is_book(self) -> bool:
        """Whether the document has chapters of a plan book that Saanphaen generated."""
        return any(passage.mark for passage in self.passages)


@dataclass(frozen=True, slots=True, kw_only=True)
class RawPassage:
    """A passage with its layout in Word, before headings and tables of contents are identified."""

    passage: Passage
    size: int = 0  # the font size of most of its text, in half points
    is_centred: bool = False
    indent: int = 0  # where its first line starts, in twips, including typed tabs and spaces
    has_bold_turned_off: bool = False  # most of its text overrides the bold type of its style
    conflict: OutlineConflict | None = None
    # Whether it is part of a table of contents.
    is_contents: bool = False
    is_listed: bool = False  # it has the style of the plan book's lists
    ends_in_tab: bool = False  # a tab or several spaces precede the last word, as before a page number
    inner_tabs: int = 0  # the number of tabs between words, except those after a typed list label
    is_pushed_right: bool = False  # moved right by tabs, spaces or a deep indent
    has_page_break: bool = False
    follows_gap: bool = False  # an empty paragraph or a figure is before it
    notes: Sequence[tuple[NoteCode, str]] = ()
