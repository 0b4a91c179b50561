"""Prepares the blocks of a chapter for macros/richtext.html, which draws them on staff and public pages.

A block is a paragraph, heading, list item, table or figure, and a run is a piece of its text in one format. A live
block is generated from current data. The book is the whole plan, through which numbering continues.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import count
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from flask import g, url_for
from flask.sansio.app import App
from flask_babel import gettext as _

from saanphaen.workflows.core.charts import Chart, from_json
from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, Cell, Run, Table
from saanphaen.workflows.core.richtext.grid import cell_key
from saanphaen.workflows.core.richtext.numbering import BookNumbering, Caption, Footnote, list_labels, number_book
from saanphaen.workflows.core.richtext.validation import is_safe_link
from saanphaen.workflows.core.richtext.walk import cell_text, has_content
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content

_SHORT_CELL: Final = 14  # characters that stay on one line
_PHONE_COLUMNS: Final = 2
_AMOUNT: Final = re.compile(r"[\d,.()%+-]{1,30}")
_numbers: Final[WeakKeyDictionary[Content, BookNumbering]] = WeakKeyDictionary()


class TextRunView(NamedTuple):
    """A run with the elements that format it, or with its footnote number."""

    text: str
    tags: Sequence[str]
    link: str
    footnote: int


class CellView(NamedTuple):
    """A table cell with its key in the chapter."""

    cell: Cell
    key: str
    blocks: Sequence[BlockView]
    is_short: bool


class TableView(NamedTuple):
    """The rows of a table. `head` counts those in `thead`, which a merged cell cannot leave."""

    rows: Sequence[Sequence[CellView]]
    head: int
    widths: Sequence[int]  # percent; empty leaves them to the browser


@dataclass(frozen=True, slots=True)
class BlockView:
    """A block with its labels and numbers."""

    block: Block
    position: int  # from 1, counting empty blocks
    label: str
    runs: Sequence[TextRunView]
    table: TableView | None
    chart: Chart | None
    caption: Caption | None = None
    footnotes: Sequence[Footnote] = ()

    @property
    def title(self) -> str:
        """The caption, with its number if the whole book is known."""
        return caption_text(self.caption) if self.caption else self.block.caption

    @property
    def column_names(self) -> list[str]:
        """The heading of each column of a wide live table, which a phone shows beside each value."""
        table = self.block.table
        if not self.block.live or not table or len(table.columns) <= _PHONE_COLUMNS:
            return []
        names = [cell_text(cell) for row in table.rows[: table.header_rows] for cell in row.cells if cell.colspan == 1]
        return names if len(names) == len(table.columns) else []


def install_richtext(app: App) -> None:
    """Register the template functions that the macros call."""
    app.jinja_env.globals.update(
        block_views=block_views,
        book_numbers=book_numbers,
        caption_text=caption_text,
        images_url=_images_url,
        footnote_prefix=_footnote_prefix,
    )


def book_numbers(content: Content) -> BookNumbering:
    """Return the numbers of the tables, figures and footnotes of a plan."""
    if content not in _numbers:
        _numbers[content] = number_book((section.uid, section.body.blocks) for section in content.every(Section))
    return _numbers[content]


def caption_text(caption: Caption) -> str:
    """Return a caption with its number."""
    number = caption.number
    label = _("Table %(number)s", number=number) if caption.kind == "table" else _("Figure %(number)s", number=number)
    return f"{label} {caption.text}".strip()


def block_name(block: Block) -> str:
    """Return a name for a table or figure whose number is not known."""
    kind = _("Table") if block.table or (block.live and block.live.view == "table") else _("Illustration")
    name = block.caption or (block.image.alt if block.image else "")
    return f"{kind} “{name}”" if name else str(kind)


def block_views(blocks: Sequence[Block], book: Content | None = None, uid: str = "") -> list[BlockView]:
    """Return the visible blocks of the chapter `uid`. Without its `book`, footnotes count from 1."""
    numbers = book_numbers(book) if book is not None else BookNumbering()
    footnote_numbers = (note.number for block in blocks for note in numbers.footnotes.get((uid, block.id), ()))
    builder = _Builder(next(footnote_numbers, 1))
    views = []
    for view in builder.views(blocks):
        caption = numbers.captions.get((uid, view.block.id))
        caption = caption._replace(text=view.block.caption) if caption else None
        views.append(replace(view, caption=caption, footnotes=tuple(builder.footnotes)))
        builder.footnotes.clear()
    return views


class _Builder:
    """Numbers and collects the footnotes in reading order."""

    def __init__(self, first_footnote: int) -> None:
        self.footnotes: list[Footnote] = []
        self._numbers = count(first_footnote)

    def views(self, blocks: Sequence[Block]) -> Iterator[BlockView]:
        for position, (block, label) in enumerate(zip(blocks, list_labels(blocks), strict=True), 1):
            if block.table or has_content(block):
                runs = [self._build_text_run(run) for run in block.runs]
                table = self._table(block.id, block.table) if block.table else None
                chart = from_json(block.chart) if block.chart else None
                yield BlockView(block=block, position=position, label=label, runs=runs, table=table, chart=chart)

    def _build_text_run(self, run: Run) -> TextRunView:
        if run.footnote:
            self.footnotes.append(Footnote(next(self._numbers), run.footnote))
            return TextRunView("", (), "", self.footnotes[-1].number)
        tags = {"strong": run.bold, "em": run.italic, "u": run.underline, "sup": run.superscript, "sub": run.subscript}
        link = run.link if run.link and is_safe_link(run.link) else ""
        return TextRunView(run.text, [tag for tag, is_set in tags.items() if is_set], link, 0)

    def _table(self, block_id: str, table: Table) -> TableView:
        rows = [[self._cell(cell, cell_key(block_id, row.id, cell.column)) for cell in row.cells] for row in table.rows]
        head = table.header_rows
        widths = [column.width for column in table.columns]
        spans_out_of_header = any(
            index + cell.rowspan > head for index, row in enumerate(table.rows[:head]) for cell in row.cells
        )
        shares = [max(100 * width // sum(widths), 1) for width in widths] if all(widths) else []
        return TableView(rows, 0 if spans_out_of_header else head, shares)

    def _cell(self, cell: Cell, key: str) -> CellView:
        text = cell_text(cell)
        is_text = all(block.kind is not BlockKind.IMAGE for block in cell.blocks)
        is_short = is_text and (len(text) <= _SHORT_CELL or bool(_AMOUNT.fullmatch(text)))
        return CellView(cell, key, list(self.views(cell.blocks)), is_short)


def _images_url(plan_key: str) -> str:
    cycle, _slash, unit = plan_key.partition("/")
    return url_for("writing.image", cycle=cycle, unit=unit, sha256="")


def _footnote_prefix() -> str:
    """Return a prefix that keeps the ids of footnotes unique on a page with several texts."""
    return f"note{next(g.setdefault('rich_texts', count(1)))}"
