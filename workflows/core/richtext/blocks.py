"""Defines the blocks, such as paragraphs, tables and images, that make up a chapter of a plan.

A live block is a table or chart that is filled from current data by running ("resolving") its query.

Each new field needs a default, which is not stored, so that old content is still serialised to the same bytes.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Annotated, Final

# The nesting levels of headings and list items.
LEVELS: Final = range(9)
MAX_ROWS: Final = 2_000
MAX_COLUMNS: Final = 63  # the limit of Word
MAX_CELLS: Final = 20_000


class BlockKind(StrEnum):
    """The type of a block."""

    PARAGRAPH = "paragraph"
    HEADING = "heading"
    BULLET = "bullet"
    NUMBERED = "numbered"
    TABLE = "table"
    IMAGE = "image"
    LIVE = "live"
    SECTION_BREAK = "section_break"


LIST_KINDS: Final = frozenset({BlockKind.BULLET, BlockKind.NUMBERED})
TEXT_KINDS: Final = LIST_KINDS | {BlockKind.PARAGRAPH, BlockKind.HEADING}
CELL_KINDS: Final = LIST_KINDS | {BlockKind.PARAGRAPH, BlockKind.IMAGE}


class Align(StrEnum):
    """The horizontal alignment of a paragraph."""

    LEFT = "left"
    CENTER = "center"
    RIGHT = "right"
    JUSTIFY = "justify"


class NumberFormat(StrEnum):
    """How a list level counts."""

    DECIMAL = "decimal"
    THAI_DIGITS = "thai_digits"
    THAI_LETTERS = "thai_letters"
    LOWER_LETTERS = "lower_letters"
    UPPER_LETTERS = "upper_letters"
    LOWER_ROMAN = "lower_roman"
    UPPER_ROMAN = "upper_roman"


@dataclass(frozen=True, slots=True, kw_only=True)
class Run:
    """Text with one format, or a footnote. A footnote run has no `text`."""

    text: str = ""
    bold: bool = False
    italic: bool = False
    underline: bool = False
    superscript: bool = False
    subscript: bool = False
    link: str = ""
    footnote: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Image:
    """A picture in the file store."""

    sha256: str
    pixel_width: Annotated[int, range(1, 100_000)]
    pixel_height: Annotated[int, range(1, 100_000)]
    width: Annotated[int, range(1, 101)] = 100  # percent of the text or cell width
    alt: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Column:
    """A table column. Widths are relative to each other, and 0 leaves the width to the layout."""

    id: str
    width: Annotated[int, range(100_000)] = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Cell:
    """A table cell. A merged cell is stored once, in its first row and column."""

    column: str
    blocks: tuple[Block, ...] = ()
    rowspan: Annotated[int, range(1, MAX_ROWS + 1)] = 1
    colspan: Annotated[int, range(1, MAX_COLUMNS + 1)] = 1


@dataclass(frozen=True, kw_only=True)  # without slots, for `walk.once_per_row`
class Row:
    """The cells that begin in a row, in column order."""

    id: str
    cells: tuple[Cell, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Table:
    """A grid in which exactly one cell covers each position."""

    columns: tuple[Column, ...]
    rows: tuple[Row, ...]
    header_rows: Annotated[int, range(MAX_ROWS + 1)] = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Parameter:
    """One argument of a live block's query."""

    name: str
    value: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Live:
    """The query of a live block. Resolving it fills the block's `table` or `chart`."""

    query: str
    view: str = "table"  # any other view is numbered as a figure
    parameters: tuple[Parameter, ...] = ()
    automatic_caption: bool = False  # whether the caption was generated when the block was resolved


@dataclass(frozen=True, slots=True, kw_only=True)
class Block:
    """A part of a chapter. Its `id` is stable and unique in the chapter; a block in a table cell has none."""

    id: str = ""
    kind: BlockKind = BlockKind.PARAGRAPH
    runs: tuple[Run, ...] = ()
    level: Annotated[int, LEVELS] = 0  # of a heading or list item
    align: Align = Align.LEFT
    number_format: NumberFormat = NumberFormat.DECIMAL
    pattern: str = ""  # such as "(%1)" or "%1.%2"; by default the item's own number and a full stop
    # The number at which this list item restarts the count, if any.
    start: Annotated[int, range(100_000)] | None = None
    continues: bool = False  # the item counts on from the list before the blocks that interrupt it
    caption: str = ""  # without its number
    # The attribution that is printed under a table or figure.
    source: str = ""
    table: Table | None = None
    image: Image | None = None
    live: Live | None = None
    chart: str = ""  # of a resolved live block, as `workflows.core.charts.to_json` writes it
    landscape: bool = False  # of the pages after a section break
