"""Turns a chapter's blocks into passages, each on a portrait or a landscape page."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from typing import Final, cast

from workflows.lists.documents.captions import is_unit_line
from workflows.lists.formats.docx.marks import of_live
from workflows.papers.chapters.digits import in_digits, svg_in_digits
from workflows.papers.chapters.tables import laid_out_table
from workflows.papers.chapters.text import is_blank, paragraphs_of, picture_of, source_of
from workflows.papers.paragraphs import CAPTION_LABELS, Paragraph
from workflows.papers.passages import LISTED, Passage
from workflows.papers.sheets import ROOM, Table
from workflows.papers.style import Style
from workflows.richtext.blocks import TEXT_KINDS, Align, Block, BlockKind, Run
from workflows.richtext.grid import table_of
from workflows.richtext.numbering import Caption, Numbers, number_book
from workflows.richtext.walk import run_text

_SEPARATOR: Final = " | "  # between the cells of a table in content schema 1
_SHORT: Final = 200  # characters of a paragraph that stays with the table below it
_FEW: Final = 4  # short paragraphs that do not deserve a portrait page of their own
_NOTE: Final = ("หมายเหตุ", "ที่มา", "*")  # how a paragraph begins that stays with the table above it
_NO_DATA: Final = "(ยังไม่มีข้อมูล)"


def passages_of(blocks: Sequence[Block], style: Style, numbers: Numbers | None = None, uid: str = "") -> list[Passage]:
    """Return the passages of the chapter `uid`, whose captions have the `numbers` of the whole book."""
    captions = (numbers or number_book([(uid, blocks)])).captions
    blocks, wide = [in_digits(one, style) for one in _with_typed_tables(blocks)], False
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
