"""Chooses the orientation, text size and column widths of a chapter's table."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from statistics import fmean
from typing import Final, NamedTuple

from workflows.papers.chapters.text import paragraphs_of, picture_of, source_of
from workflows.papers.paragraphs import Paragraph
from workflows.papers.sheets import ROOM, SMALL, Cell, Table
from workflows.papers.widths import INSETS, column_widths, fitting_scale, text_width, word_width
from workflows.richtext import blocks
from workflows.richtext.blocks import Align, Run
from workflows.richtext.grid import Placed, placed
from workflows.richtext.walk import cell_text

_NUMBER: Final = re.compile(r"[-+\u2212(]?\d[\d,.]{0,24}[%)]?|[-–]")
_LARGEST: Final = 0.9  # of the usual text size
_HEADROOM: Final = (1.55, 1.4, 1.2, 1)  # for amounts: a computer without TH SarabunPSK shows Word files in a wider font
# The other lengths are points at the usual text size.
_NARROWEST: Final = 12
_READABLE: Final = 85  # a column of sentences
_LONG_LINE: Final = 260
_LINE_HEIGHT: Final = 17.3
_UNBROKEN_HEIGHT: Final = 140  # a taller row may break over pages
_REPEATED_HEIGHT: Final = 260  # a taller header would leave too little of each page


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
