"""Turns a chapter's blocks into passages, each on a portrait or a landscape page.

A passage is a paragraph or table of the printed book. `wide` means a landscape page, and `stays` keeps a paragraph on
the same page as the next one.

Each table gets an orientation, a text size and column widths. Digits are converted first, because Thai ones are wider.
"""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from statistics import fmean
from typing import Final, NamedTuple, cast

from saanphaen.workflows.core.richtext import blocks
from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS, Align, Block, BlockKind, Run
from saanphaen.workflows.core.richtext.digits import block_in_digits
from saanphaen.workflows.core.richtext.grid import PlacedCell, build_table, iter_placed_cells
from saanphaen.workflows.core.richtext.numbering import BookNumbering, Caption, number_book
from saanphaen.workflows.core.richtext.walk import cell_text, run_text
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import live_block_mark
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import is_unit_line
from saanphaen.workflows.plans.documents.plan_book.text import is_blank, paragraphs_of, picture_of, source_of
from saanphaen.workflows.plans.documents.rendering.filled_forms import SMALL_TEXT_SCALE, TEXT_WIDTH, Cell, Table
from saanphaen.workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import MAX_TOC_LEVEL, Passage
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.rendering.text_widths import (
    INSETS,
    column_widths,
    fitting_scale,
    text_width,
    word_width,
)

_NUMBER: Final = re.compile(r"[-+\u2212(]?\d[\d,.]{0,24}[%)]?|[-–]")
_MAX_SCALE: Final = 0.9  # Relative to the usual text size.
# Width factors for amounts, because Word may replace an office's own font with a wider one.
_HEADROOM: Final = (1.55, 1.4, 1.2, 1)
# The other lengths are points at the usual text size.
_MIN_WIDTH: Final = 12
_READABLE_WIDTH: Final = 85  # The width that a column of sentences needs.
_LONG_LINE: Final = 260
_LINE_HEIGHT: Final = 17.3
_UNBROKEN_HEIGHT: Final = 140  # a taller row may break over pages
_REPEATED_HEIGHT: Final = 260  # a taller header would leave too little of each page

_ENTITY_OR_TEXT: Final = re.compile(r"&#?\w+;|((?:[^&]|&amp;)+)")
_FONT_SIZE: Final = re.compile(r'(?<= font-size=")\d+(?:\.\d+)?')
_THAI_SCALE: Final = 0.88  # Thai digits are wider than those for which a chart's labels were placed
_SVG_TEXT: Final = re.compile(r"(?<=>)[^<>]+(?=</(?:text|tspan)>)")

_SEPARATOR: Final = " | "  # between the cells of a table that older content stores as lines of text
_MAX_SHORT_LENGTH: Final = 200  # A paragraph of up to this many characters stays with the table below it.
_MAX_STRANDED_PARAGRAPHS: Final = 4  # Up to this many short paragraphs do not get a portrait page of their own.
_NOTE_PREFIXES: Final = ("หมายเหตุ", "ที่มา", "*")  # A paragraph that starts like this stays with the table above it.
_NO_DATA: Final = "(ยังไม่มีข้อมูล)"


class _MeasuredCell(NamedTuple):
    """A table cell with the widths of its longest word and its longest line."""

    place: PlacedCell
    paragraphs: Sequence[Paragraph]
    longest_word: float
    longest_line: float


def lay_out_table(table: blocks.Table, *, wide: bool) -> Table:
    """Return a table for a portrait or `wide` page. It turns to landscape if portrait would be hard to read."""
    cells = [*map(_measure_cell, iter_placed_cells(table))]
    column_count = len(table.columns)
    header_count = table.header_rows
    body = [measured for measured in cells if measured.place.row >= header_count]
    word_widths = _required_widths(
        [_MIN_WIDTH] * column_count, ((measured.place, measured.longest_word) for measured in cells)
    )
    readable_widths = _required_widths(
        word_widths, ((measured.place, min(measured.longest_line, _READABLE_WIDTH)) for measured in body)
    )
    turns_landscape = not wide and fitting_scale(readable_widths, TEXT_WIDTH[False]) < SMALL_TEXT_SCALE
    page_width = TEXT_WIDTH[wide or turns_landscape]
    scale = min(
        _MAX_SCALE if fitting_scale(readable_widths, page_width) >= _MAX_SCALE else SMALL_TEXT_SCALE,
        fitting_scale(word_widths, page_width),
    )
    if explicit_widths := [column.width for column in table.columns if column.width]:
        shares = [column.width or fmean(explicit_widths) for column in table.columns]
    else:
        shares = _required_widths(
            readable_widths, ((measured.place, min(measured.longest_line, _LONG_LINE)) for measured in cells)
        )
    amounts = [measured for measured in body if _NUMBER.fullmatch(cell_text(measured.place.cell).strip())]
    choices = (
        _required_widths(readable_widths, ((measured.place, measured.longest_word * factor) for measured in amounts))
        for factor in _HEADROOM
    )
    minimum_widths = next((choice for choice in choices if fitting_scale(choice, page_width) >= scale), word_widths)
    widths = column_widths(shares, minimum_widths, scale, page_width)

    rows: list[list[Cell]] = [[] for _row in table.rows]
    heights = [0.0] * len(rows)
    for measured in cells:
        row, column, _id, cell = measured.place
        inner_width = max(sum(widths[column : column + cell.colspan]) - INSETS, 1)
        parts = [*_cell_paragraphs(measured, inner_width, scale, wide=wide or turns_landscape)]
        text = cell_text(cell)
        height = sum(_estimate_height(part, inner_width / scale) for part in parts)
        heights[row] = max(heights[row], height / cell.rowspan)
        printed_cell = Cell(text, across=cell.colspan, down=cell.rowspan, long=height > _UNBROKEN_HEIGHT, parts=parts)
        is_number = _NUMBER.fullmatch(text.strip()) and column and parts[0].align is Align.LEFT
        rows[row].append(replace(printed_cell, align="right") if is_number else printed_cell)
    reaches_body = any(
        measured.place.row < header_count < measured.place.row + measured.place.cell.rowspan for measured in cells
    )
    repeats = not reaches_body and sum(heights[:header_count]) <= _REPEATED_HEIGHT
    return Table(
        widths, rows[:header_count], rows[header_count:], scale, repeats, "automatic" if turns_landscape else ""
    )


def _measure_cell(place: PlacedCell) -> _MeasuredCell:
    paragraphs = [*paragraphs_of(place.cell.blocks, in_cell=True)]
    has_image = any(block.image for block in place.cell.blocks)
    longest_word = longest_line = float(_READABLE_WIDTH) if has_image else 0.0
    for paragraph in paragraphs:
        extra = paragraph.indent
        if any(run.footnote for run in paragraph.runs):
            extra += _MIN_WIDTH
        longest_word = max(longest_word, extra + word_width(paragraph.text))
        longest_line = max(longest_line, extra + text_width(paragraph.text))
    return _MeasuredCell(place, paragraphs, longest_word, longest_line)


def _required_widths(minimums: Sequence[float], cells: Iterable[tuple[PlacedCell, float]]) -> list[float]:
    """Widen columns until each cell has its width. A merged cell spreads its shortfall over its columns."""
    widths = list(minimums)
    for place, width in sorted(cells, key=lambda requirement: requirement[0].cell.colspan):
        columns = range(place.column, place.column + place.cell.colspan)
        shortfall = max(width - sum(widths[column] for column in columns), 0)
        for column in columns:
            widths[column] += shortfall / len(columns)
    return widths


def _cell_paragraphs(cell: _MeasuredCell, width: float, scale: float, *, wide: bool) -> Iterator[Paragraph]:
    for block, paragraph in zip(cell.place.cell.blocks, cell.paragraphs, strict=True):
        if block.image:
            yield replace(picture_of(block, width, wide=wide), stays=False)
            if block.caption:
                yield Paragraph([Run(text=block.caption)], role="caption")
            yield from source_of(block)
        else:
            yield (
                replace(paragraph, indent=paragraph.indent * scale, hanging=paragraph.hanging * scale)
                if paragraph.marker
                else paragraph
            )


def _estimate_height(part: Paragraph, width: float) -> float:
    if part.picture:
        return part.picture.height
    width = max(width - part.indent, _MIN_WIDTH)
    return _LINE_HEIGHT * sum(math.ceil(text_width(line) / width) or 1 for line in part.text.split("\n"))


def chapter_passages(
    blocks: Sequence[Block], style: DocumentStyle, numbers: BookNumbering | None = None, uid: str = ""
) -> list[Passage]:
    """Return the passages of the chapter `uid`, whose captions have the `numbers` of the whole book."""
    captions = (numbers or number_book([(uid, blocks)])).captions
    blocks = [block_in_digits(block, thai=style.digits is Digits.THAI) for block in _with_typed_tables(blocks)]
    wide = False
    passages: list[Passage] = []
    for index, (block, paragraph) in enumerate(zip(blocks, paragraphs_of(blocks), strict=True)):
        block_passages: list[Passage] = []
        if block.kind is BlockKind.SECTION_BREAK:
            wide = block.landscape
        elif block.kind not in TEXT_KINDS:
            block_passages = _with_caption_and_source(
                block, _caption(captions.get((uid, block.id)), block.caption, style), style, wide=wide
            )
            if block.table and block.caption.strip() and not block.live and index and is_unit_line(blocks[index - 1]):
                unit_line = cast("Paragraph", passages.pop())
                block_passages.insert(
                    1, replace(unit_line, role="note", stays=True, landscape=block_passages[0].landscape)
                )
            elif (
                isinstance(block_passages[0], Table)
                and passages
                and isinstance(above := passages[-1], Paragraph)
                and not above.role
            ):
                passages[-1] = replace(above, stays=_is_short(above))
        elif (
            index
            and blocks[index - 1].table
            and block.kind is BlockKind.PARAGRAPH
            and paragraph.text.lstrip().startswith(_NOTE_PREFIXES)
        ):
            block_passages = [replace(paragraph, role="note", landscape=passages[-1].landscape)]
        elif not is_blank(paragraph):
            block_passages = [paragraph]
        passages += [replace(passage, landscape="chosen") for passage in block_passages] if wide else block_passages
    return passages


def is_plain(block: Block) -> bool:
    """Return whether a block is simple text, which is all that older PDF templates can print."""
    runs = tuple(Run(text=run.text, bold=run.bold, italic=run.italic) for run in block.runs)
    return block.kind in TEXT_KINDS and block == Block(id=block.id, kind=block.kind, runs=runs)


def without_stranded_lines(passages: Iterable[Passage]) -> list[Passage]:
    """Move the headings above a landscape passage onto its page.

    A few short lines that would otherwise be alone on the previous page move too.
    """
    arranged: list[Passage] = []
    page_start = 0
    for passage in passages:
        if passage.landscape:
            preceding = arranged[page_start:]
            are_few = len(preceding) <= _MAX_STRANDED_PARAGRAPHS and all(map(_is_short, preceding))
            for index in reversed(range(page_start, len(arranged))):
                above = arranged[index]
                if not (isinstance(above, Paragraph) and (are_few or above.level or above.stays)):
                    break
                # The author placed a "chosen" break, so only chapter headings move across it.
                if passage.landscape == "chosen" and not 0 < above.level <= MAX_TOC_LEVEL:
                    break
                arranged[index] = replace(above, landscape="automatic")
            page_start = len(arranged) + 1
        elif isinstance(passage, Paragraph) and passage.level == 1:
            page_start = len(arranged)
        arranged.append(passage)
    return arranged


def _is_short(passage: Passage) -> bool:
    return isinstance(passage, Paragraph) and not passage.picture and len(passage.text) <= _MAX_SHORT_LENGTH


def _caption(caption: Caption | None, title: str, style: DocumentStyle) -> list[Paragraph]:
    if caption is None:
        return []
    texts = (f"{CAPTION_LABELS[caption.kind]} ", style.number(caption.number), " " + " ".join(title.split()))
    return [Paragraph([Run(text=text) for text in texts], role=caption.kind)]


def _with_caption_and_source(
    block: Block, caption: Sequence[Paragraph], style: DocumentStyle, *, wide: bool
) -> list[Passage]:
    """Return a table below its caption or a figure above it, and then the source."""
    body: Passage
    if block.image or block.chart:
        body = picture_of(block, TEXT_WIDTH[wide], wide=wide)
        if body.picture and block.chart:
            body = replace(body, picture=replace(body.picture, svg=svg_in_digits(body.picture.svg, style)))
    elif block.table:
        body = lay_out_table(block.table, wide=wide)
    else:
        body = Paragraph([Run(text=_NO_DATA)], align=Align.CENTER)
    source = source_of(block)
    parts: list[Passage] = [
        *(replace(paragraph, stays=True) for paragraph in caption if paragraph.role == "table"),
        body,
        *(replace(paragraph, stays=bool(source)) for paragraph in caption if paragraph.role == "figure"),
        *(paragraph if isinstance(body, Table) else replace(paragraph, align=Align.CENTER) for paragraph in source),
    ]
    return [
        replace(part, landscape=body.landscape, live=live_block_mark(block.id) if block.live else "") for part in parts
    ]


def _with_typed_tables(blocks: Sequence[Block]) -> Iterator[Block]:
    """Join consecutive plain paragraphs with the same number of separators into a table."""
    for columns, group in groupby(blocks, lambda block: len(_typed_cells(block))):
        lines = list(group)
        if columns > 1 and len(lines) > 1:
            yield Block(kind=BlockKind.TABLE, table=build_table([*map(_typed_cells, lines)], header_rows=1))
        else:
            yield from lines


def _typed_cells(block: Block) -> list[str]:
    """Split a plain paragraph at its separators, or return an empty list if it is not a typed table row."""
    text = run_text(block)
    is_row = _SEPARATOR in text and block.kind is BlockKind.PARAGRAPH and is_plain(block)
    return [cell.strip() for cell in text.split(_SEPARATOR)] if is_row else []


def svg_in_digits(svg: str, style: DocumentStyle) -> str:
    """Return a chart whose labels have the template's digits."""
    if style.digits is Digits.THAI:
        svg = _FONT_SIZE.sub(lambda match: f"{float(match[0]) * _THAI_SCALE:g}", svg)
    return _SVG_TEXT.sub(lambda match: _convert_svg_text(match[0], style), svg)


def _convert_svg_text(text: str, style: DocumentStyle) -> str:
    """Convert the digits of an SVG text, except for those inside character entities."""
    return _ENTITY_OR_TEXT.sub(lambda match: style.text(match[0]) if match[1] else match[0], text)
