"""Writes the invented chapters of the demo's plan book from `plan_book.toml`.

The plan book is the whole plan as one printable document. A chapter consists of blocks, such as paragraphs and tables.
A run is a piece of text with one format, and a live block is a chart, map or table that follows its data.
"""

from __future__ import annotations

import tomllib
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind, Cell, NumberFormat, Run
from saanphaen.workflows.core.richtext.grid import build_table
from saanphaen.workflows.core.richtext.walk import map_blocks
from saanphaen.workflows.plans.content.live.building import build_live_query, text_cell
from saanphaen.workflows.plans.content.live.task_answers import unused_answer_blocks
from saanphaen.workflows.plans.content.new_plan.default_chapters import numbered_chapters
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.simulation.demo.data_catalogue import SOURCE, UNIT, measure_id

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_THAI_DIGITS: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")


def task_answers(unit: str, task: str) -> dict[str, Any]:
    """Return what a province enters in the analysis or survey task."""
    return dict(_book_spec()["tasks" if unit == UNIT else "tasks_elsewhere"][task])


def write_chapters(uow: UnitOfWork, plan_key: str) -> None:
    """Extend the chapters that the plan took over from last year."""
    with edit_working_copy(uow, plan_key) as working_copy:
        content = working_copy.content()
        # The answers from completed tasks that no chapter contains yet, as blocks.
        answers = unused_answer_blocks(uow, working_copy.document, content)
        for number, chapter in numbered_chapters(content):
            existing_blocks = {**answers, "last_year": list(chapter.body.blocks)}
            blocks: list[Block] = []
            for spec in _book_spec()["chapters"].get(number, [{"use": "last_year"}]):
                if "use" in spec:
                    blocks.extend(existing_blocks[spec["use"]])
                else:
                    blocks.extend(_build_blocks(uow.session, spec))
            with_ids = tuple(
                replace(map_blocks(block, _in_thai_digits), id=block.id or f"book{index}")
                for index, block in enumerate(blocks)
            )
            working_copy.change(chapter.uid, replace(chapter.body, blocks=with_ids))


def _in_thai_digits(block: Block) -> Block:
    """Convert a block to Thai digits, which the shipped template also prints."""
    if block.kind is BlockKind.NUMBERED and block.number_format is NumberFormat.DECIMAL:
        block = replace(block, number_format=NumberFormat.THAI_DIGITS)
    return replace(block, runs=tuple(replace(run, text=run.text.translate(_THAI_DIGITS)) for run in block.runs))


@cache
def _book_spec() -> Mapping[str, Any]:
    return tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))


def _build_blocks(session: Session, spec: Mapping[str, Any]) -> Iterator[Block]:
    if "heading" in spec:
        yield Block(kind=BlockKind.HEADING, runs=(Run(text=spec["heading"]),))
    if "text" in spec:
        footnote = [Run(footnote=spec["footnote"])] if "footnote" in spec else []
        yield Block(runs=(Run(text=spec["text"]), *footnote))
    for heading, *subitem_texts in spec.get("list", ()):
        yield Block(kind=BlockKind.NUMBERED, runs=(Run(text=heading, bold=True),), pattern="%1)")
        subitem = Block(kind=BlockKind.NUMBERED, level=1, number_format=NumberFormat.THAI_LETTERS, pattern="(%2)")
        yield from (replace(subitem, runs=(Run(text=text),)) for text in subitem_texts)
    if "rows" in spec:
        rows = [
            [_cell(cell_spec, is_header=index < spec["header"]) for cell_spec in row]
            for index, row in enumerate(spec["rows"])
        ]
        table = build_table(rows, header_rows=spec["header"])
        yield Block(kind=BlockKind.TABLE, table=table, caption=spec["caption"], source=SOURCE)
    for query, view, *measure_key in map(str.split, spec.get("live", ())):
        measure = measure_id(session, *measure_key) if measure_key else None
        yield Block(kind=BlockKind.LIVE, live=build_live_query(query, view, measure=measure))


def _cell(spec: str | list[Any], *, is_header: bool) -> Cell:
    """Build a table cell from a text, or from a list of its text, row span and column span."""
    parts: list[Any] = [spec, 1, 1] if isinstance(spec, str) else spec
    text, rowspan, colspan = parts
    if is_header:
        align = Align.CENTER
    elif text[0].isdecimal():
        align = Align.RIGHT
    else:
        align = Align.LEFT
    return text_cell(text, align, rowspan=rowspan, colspan=colspan)
