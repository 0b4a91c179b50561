"""Turns a chapter's blocks into passages, each on a portrait or a landscape page.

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

from workflows.core.richtext import blocks
from workflows.core.richtext.blocks import TEXT_KINDS, Align, Block, BlockKind, Run
from workflows.core.richtext.digits import block_in_digits
from workflows.core.richtext.grid import Placed, placed, table_of
from workflows.core.richtext.numbering import Caption, Numbers, number_book
from workflows.core.richtext.walk import cell_text, run_text
from workflows.imports.readers.formats.docx.bookmarks import of_live
from workflows.plans.content.document_reader.captions import is_unit_line
from workflows.plans.documents.plan_book.text import is_blank, paragraphs_of, picture_of, source_of
from workflows.plans.documents.rendering.filled_forms import ROOM, SMALL, Cell, Table
from workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from workflows.plans.documents.rendering.passages import LISTED, Passage
from workflows.plans.documents.rendering.style import Digits, Style
from workflows.plans.documents.rendering.text_widths import INSETS, column_widths, fitting_scale, text_width, word_width

_NUMBER: Final = re.compile(r"[-+\u2212(]?\d[\d,.]{0,24}[%)]?|[-–]")
_LARGEST: Final = 0.9  # of the usual text size
_HEADROOM: Final = (1.55, 1.4, 1.2, 1)  # for amounts: Word may replace an office's own font with a wider one
# The other lengths are points at the usual text size.
_NARROWEST: Final = 12
_READABLE: Final = 85  # a column of sentences
_LONG_LINE: Final = 260
_LINE_HEIGHT: Final = 17.3
_UNBROKEN_HEIGHT: Final = 140  # a taller row may break over pages
_REPEATED_HEIGHT: Final = 260  # a taller header would leave too little of each page

_ENTITY_OR_TEXT: Final = re.compile(r"&#?\w+;|((?:[^&]|&amp;)+)")
_FONT_SIZE: Final = re.compile(r'(?<= font-size=")\d+(?:\.\d+)?')
_THAI_SCALE: Final = 0.88  # Thai digits are wider than those for which a chart's labels were placed
_SVG_TEXT: Final = re.compile(r"(?<=>)[^<>]+(?=</(?:text|tspan)>)")

_SEPARATOR: Final = " | "  # between the cells of a table in content schema 1
_SHORT: Final = 200  # characters of a paragraph that stays with the table below it
_FEW: Final = 4  # short paragraphs that do not deserve a portrait page of their own
_NOTE: Final = ("หมายเหตุ", "ที่มา", "*")  # how a paragraph begins that stays with the table above it
_NO_DATA: Final = "(ยังไม่มีข้อมูล)"


class _Measured(NamedTuple):
    place: Placed
    paragraphs: Sequence[Paragraph]
    word: float
    line: float


def laid_out_table(table: blocks.Table, *, wide: bool) -> Table:
    """Return a table for a portrait or `wide` page. It turns to landscape if portrait would be hard to read."""
    cells, count, head = [*map(_measured, placed(table))], len(table.columns), table.header_rows
    body = [one for one in cells if one.place.row >= head]
    words = _needs([_NARROWEST] * count, ((one.place, one.word) for one in cells))
    readable = _needs(words, ((one.place, min(one.line, _READABLE)) for one in body))
    turns = not wide and fitting_scale(readable, ROOM[False]) < SMALL
    room = ROOM[wide or turns]
    scale = min(_LARGEST if fitting_scale(readable, room) >= _LARGEST else SMALL, fitting_scale(words, room))
    if given := [column.width for column in table.columns if column.width]:
        shares = [column.width or fmean(given) for column in table.columns]
    else:
        shares = _needs(readable, ((one.place, min(one.line, _LONG_LINE)) for one in cells))
    amounts = [one for one in body if _NUMBER.fullmatch(cell_text(one.place.cell).strip())]
    choices = (_needs(readable, ((one.place, one.word * factor) for one in amounts)) for factor in _HEADROOM)
    widths = column_widths(
        shares, next((one for one in choices if fitting_scale(one, room) >= scale), words), scale, room
    )

    rows: list[list[Cell]] = [[] for _row in table.rows]
    heights = [0.0] * len(rows)
    for one in cells:
        row, column, _id, cell = one.place
        inner = max(sum(widths[column : column + cell.colspan]) - INSETS, 1)
        parts, text = [*_parts(one, inner, scale, wide=wide or turns)], cell_text(cell)
        height = sum(_height(part, inner / scale) for part in parts)
        heights[row] = max(heights[row], height / cell.rowspan)
        made = Cell(text, across=cell.colspan, down=cell.rowspan, long=height > _UNBROKEN_HEIGHT, parts=parts)
        is_number = _NUMBER.fullmatch(text.strip()) and column and parts[0].align is Align.LEFT
        rows[row].append(replace(made, align="right") if is_number else made)
    reaches_body = any(one.place.row < head < one.place.row + one.place.cell.rowspan for one in cells)
    repeats = not reaches_body and sum(heights[:head]) <= _REPEATED_HEIGHT
    return Table(widths, rows[:head], rows[head:], scale, repeats, "automatic" if turns else "")


def _measured(place: Placed) -> _Measured:
    paragraphs = [*paragraphs_of(place.cell.blocks, in_cell=True)]
    word = line = float(_READABLE * any(block.image for block in place.cell.blocks))
    for one in paragraphs:
        extra = one.indent + _NARROWEST * any(run.footnote for run in one.runs)
        word, line = max(word, extra + word_width(one.text)), max(line, extra + text_width(one.text))
    return _Measured(place, paragraphs, word, line)


def _needs(minimums: Sequence[float], cells: Iterable[tuple[Placed, float]]) -> list[float]:
    """Widen columns until each cell has its width. A merged cell spreads what it lacks over its columns."""
    needs = list(minimums)
    for place, width in sorted(cells, key=lambda one: one[0].cell.colspan):
        columns = range(place.column, place.column + place.cell.colspan)
        lacking = max(width - sum(needs[at] for at in columns), 0)
        for at in columns:
            needs[at] += lacking / len(columns)
    return needs


def _parts(cell: _Measured, room: float, scale: float, *, wide: bool) -> Iterator[Paragraph]:
    for block, one in zip(cell.place.cell.blocks, cell.paragraphs, strict=True):
        if block.image:
            yield replace(picture_of(block, room, wide=wide), stays=False)
            if block.caption:
                yield Paragraph([Run(text=block.caption)], role="caption")
            yield from source_of(block)
        else:
            yield replace(one, indent=one.indent * scale, hanging=one.hanging * scale) if one.marker else one


def _height(part: Paragraph, room: float) -> float:
    if part.picture:
        return part.picture.height
    room = max(room - part.indent, _NARROWEST)
    return _LINE_HEIGHT * sum(math.ceil(text_width(line) / room) or 1 for line in part.text.split("\n"))


def passages_of(blocks: Sequence[Block], style: Style, numbers: Numbers | None = None, uid: str = "") -> list[Passage]:
    """Return the passages of the chapter `uid`, whose captions have the `numbers` of the whole book."""
    captions = (numbers or number_book([(uid, blocks)])).captions
    blocks, wide = [block_in_digits(one, thai=style.digits is Digits.THAI) for one in _with_typed_tables(blocks)], False
    made: list[Passage] = []
    for at, (block, paragraph) in enumerate(zip(blocks, paragraphs_of(blocks), strict=True)):
        some: list[Passage] = []
        if block.kind is BlockKind.SECTION_BREAK:
            wide = block.landscape
        elif block.kind not in TEXT_KINDS:
            some = _captioned(block, _caption(captions.get((uid, block.id)), block.caption, style), style, wide=wide)
            if block.table and block.caption.strip() and not block.live and at and is_unit_line(blocks[at - 1]):
                unit = cast("Paragraph", made.pop())
                some.insert(1, replace(unit, role="note", stays=True, landscape=some[0].landscape))
            elif isinstance(some[0], Table) and made and isinstance(above := made[-1], Paragraph) and not above.role:
                made[-1] = replace(above, stays=_is_short(above))
        elif (
            at
            and blocks[at - 1].table
            and block.kind is BlockKind.PARAGRAPH
            and paragraph.text.lstrip().startswith(_NOTE)
        ):
            some = [replace(paragraph, role="note", landscape=made[-1].landscape)]
        elif not is_blank(paragraph):
            some = [paragraph]
        made += [replace(one, landscape="chosen") for one in some] if wide else some
    return made


def is_plain(block: Block) -> bool:
    """Return whether a block uses only what PDF templates for content schema 1 can print."""
    runs = tuple(Run(text=run.text, bold=run.bold, italic=run.italic) for run in block.runs)
    return block.kind in TEXT_KINDS and block == Block(id=block.id, kind=block.kind, runs=runs)


def without_stranded_lines(passages: Iterable[Passage]) -> list[Passage]:
    """Move to a landscape page the headings above it, and a few lines that would be alone on the page before it."""
    made: list[Passage] = []
    page_start = 0
    for one in passages:
        if one.landscape:
            before = made[page_start:]
            are_few = len(before) <= _FEW and all(map(_is_short, before))
            for at in reversed(range(page_start, len(made))):
                above = made[at]
                if not (isinstance(above, Paragraph) and (are_few or above.level or above.stays)):
                    break
                if one.landscape == "chosen" and not 0 < above.level <= LISTED:  # the author placed this break
                    break
                made[at] = replace(above, landscape="automatic")
            page_start = len(made) + 1
        elif isinstance(one, Paragraph) and one.level == 1:
            page_start = len(made)
        made.append(one)
    return made


def _is_short(one: Passage) -> bool:
    return isinstance(one, Paragraph) and not one.picture and len(one.text) <= _SHORT


def _caption(caption: Caption | None, title: str, style: Style) -> list[Paragraph]:
    if caption is None:
        return []
    texts = (f"{CAPTION_LABELS[caption.kind]} ", style.number(caption.number), " " + " ".join(title.split()))
    return [Paragraph([Run(text=text) for text in texts], role=caption.kind)]


def _captioned(block: Block, caption: Sequence[Paragraph], style: Style, *, wide: bool) -> list[Passage]:
    """Return a table below its caption or a figure above it, and then the source."""
    body: Passage
    if block.image or block.chart:
        body = picture_of(block, ROOM[wide], wide=wide)
        if body.picture and block.chart:
            body = replace(body, picture=replace(body.picture, svg=svg_in_digits(body.picture.svg, style)))
    elif block.table:
        body = laid_out_table(block.table, wide=wide)
    else:
        body = Paragraph([Run(text=_NO_DATA)], align=Align.CENTER)
    source = source_of(block)
    parts: list[Passage] = [
        *(replace(one, stays=True) for one in caption if one.role == "table"),
        body,
        *(replace(one, stays=bool(source)) for one in caption if one.role == "figure"),
        *(one if isinstance(body, Table) else replace(one, align=Align.CENTER) for one in source),
    ]
    return [replace(one, landscape=body.landscape, live=of_live(block.id) if block.live else "") for one in parts]


def _with_typed_tables(blocks: Sequence[Block]) -> Iterator[Block]:
    """Join consecutive plain paragraphs with the same number of separators into a table."""
    for columns, alike in groupby(blocks, lambda one: len(_typed_cells(one))):
        lines = list(alike)
        if columns > 1 and len(lines) > 1:
            yield Block(kind=BlockKind.TABLE, table=table_of([*map(_typed_cells, lines)], header_rows=1))
        else:
            yield from lines


def _typed_cells(block: Block) -> list[str]:
    text = run_text(block)
    is_row = _SEPARATOR in text and block.kind is BlockKind.PARAGRAPH and is_plain(block)
    return [cell.strip() for cell in text.split(_SEPARATOR)] if is_row else []


def svg_in_digits(svg: str, style: Style) -> str:
    """Return a chart whose labels have the template's digits."""
    if style.digits is Digits.THAI:
        svg = _FONT_SIZE.sub(lambda found: f"{float(found[0]) * _THAI_SCALE:g}", svg)
    return _SVG_TEXT.sub(lambda found: _numbers(found[0], style), svg)


def _numbers(text: str, style: Style) -> str:
    return _ENTITY_OR_TEXT.sub(lambda found: style.text(found[0]) if found[1] else found[0], text)
