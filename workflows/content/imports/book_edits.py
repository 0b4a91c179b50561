"""Tells edits made in the Word book from what printing changes, and applies only the edits to the plan's blocks."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import asdict, replace
from difflib import SequenceMatcher
from typing import Final
from urllib.parse import unquote

from workflows.lists.formats.docx.marks import digest
from workflows.lists.formats.docx.passages import Piece
from workflows.lists.formats.docx.runs import joined
from workflows.richtext.blocks import Align, Block, BlockKind, Cell, Column, NumberFormat, Table
from workflows.richtext.grid import fitted, placed
from workflows.richtext.numbering import with_heading_digits
from workflows.richtext.walk import has_content, run_text
from workflows.thai import tidy

_DEEPEST_HEADING: Final = 2
_LOOK_AHEAD: Final = 20


def printed_form(block: Block) -> Hashable:
    """Return what survives printing and reading. The layout recalculates widths and list numbers."""
    if block.kind is BlockKind.SECTION_BREAK:
        return block.kind, block.landscape
    if block.live:
        return block.kind, block.id
    titles = tidy(block.caption), tidy(block.source).removeprefix("ที่มา").lstrip(" :")
    if block.table:
        cells = ((one.row, one.column, _cell_form(one.cell), one.cell.colspan) for one in placed(block.table))
        return block.kind, titles, tuple(cells)
    if block.image:
        return block.kind, titles, block.image.sha256, tidy(block.image.alt)
    block = with_heading_digits(block, NumberFormat.DECIMAL)
    text = run_text(block)
    if block.kind is BlockKind.PARAGRAPH and " | " in text:
        return row_form(text)
    pieces, level = [Piece(**asdict(run)) for run in block.runs], block.level
    if block.kind is BlockKind.HEADING:
        pieces = [one._replace(bold=False, italic=False, underline=False) for one in pieces]
        level = min(level, _DEEPEST_HEADING)
    runs = joined([_comparable(one) for one in pieces])
    looks = ((tidy(one.text), *one[1:]) for one in runs if any(one[1:]))
    return block.kind, level, _alignment(block), _counting(block), tidy(text), *looks


def row_form(line: str) -> Hashable:
    """Return the same for a table row that is stored as a line of text."""
    return "|".join(tidy(cell) or "-" for cell in line.split("|"))


def edited(old: Block, new: Block) -> Block:
    """Return `new` in the place of `old`, with the IDs, widths and numbering that Word does not bring back."""
    if old.table and new.table:
        return replace(new, id=old.id, table=_edited_table(old.table, new.table))
    if old.image and new.image and old.image.sha256 == new.image.sha256:
        return replace(old, caption=new.caption, source=new.source, image=replace(old.image, alt=new.image.alt))
    if new.runs and (old.kind, old.level, _counting(old)) == (new.kind, new.level, _counting(new)):
        return replace(old, runs=new.runs, align=old.align if _alignment(old) is _alignment(new) else new.align)
    return replace(new, id=old.id)


def _comparable(piece: Piece) -> Piece:
    if piece.footnote:
        return Piece("", footnote=tidy(piece.footnote))
    return piece._replace(link=unquote(piece.link).rstrip("/"), underline=piece.underline and not piece.link)


def _alignment(block: Block) -> Align:
    """LibreOffice saves Thai justification as left alignment."""
    return Align.LEFT if block.align is Align.JUSTIFY else block.align


def _counting(block: Block) -> NumberFormat | None:
    """The book's style chooses between Thai and Arabic digits."""
    is_digits = block.number_format in {NumberFormat.DECIMAL, NumberFormat.THAI_DIGITS}
    return None if is_digits or block.kind is not BlockKind.NUMBERED else block.number_format


def _cell_form(cell: Cell) -> Hashable:
    return tuple(printed_form(one) for one in cell.blocks if has_content(one))


def _edited_table(old: Table, new: Table) -> Table:
    was, now = _forms(old), _forms(new)
    columns = _matches(list(zip(*was, strict=True)), list(zip(*now, strict=True)))
    rows = _matches(
        [tuple(row[at] for at in columns.values()) for row in was], [tuple(row[at] for at in columns) for row in now]
    )
    before = {(one.row, one.column): one.cell for one in placed(old)}
    cells = {}
    for one in placed(new):
        row, column = rows.get(one.row, -1), columns.get(one.column, -1)
        is_same = (row, column) in before and was[row][column] == now[one.row][one.column]
        cells[one.row, one.column] = replace(one.cell, blocks=before[row, column].blocks) if is_same else one.cell
    salt = digest(repr(old))  # importing the same file again gives new rows the same IDs
    width = sum(one.width for one in old.columns) // len(old.columns)
    return fitted(
        [old.rows[rows[at]].id if at in rows else f"{salt}-{one.id}" for at, one in enumerate(new.rows)],
        [
            old.columns[columns[at]] if at in columns else Column(id=f"{salt}-{one.id}", width=width)
            for at, one in enumerate(new.columns)
        ],
        cells,
        new.header_rows or old.header_rows,
    )


def _forms(table: Table) -> list[tuple[Hashable, ...]]:
    cells = ({cell.column: _cell_form(cell) for cell in row.cells} for row in table.rows)
    return [tuple(row.get(column.id, ()) for column in table.columns) for row in cells]


def _matches(old: Sequence[tuple[Hashable, ...]], new: Sequence[tuple[Hashable, ...]]) -> dict[int, int]:
    """Return the old index of each row or column. Among added or removed ones, a changed one takes the closest."""
    found: dict[int, int] = {}
    for _tag, start, end, first, last in SequenceMatcher(None, old, new).get_opcodes():
        was, now = start, first
        while was < end and now < last:
            spare = max(-_LOOK_AHEAD, min(_LOOK_AHEAD, (end - was) - (last - now)))
            pairs = [(was + step, now) if spare > 0 else (was, now + step) for step in range(abs(spare) + 1)]
            was, now = max(pairs, key=lambda pair: len({*old[pair[0]]} & {*new[pair[1]]} - {()}))
            found[now] = was
            was, now = was + 1, now + 1
    return found
