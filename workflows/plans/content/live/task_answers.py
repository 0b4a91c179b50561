"""Turns the answers to a plan's SWOT analysis and public survey tasks into text for its chapters."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.form_values import mapping, number, split_into_points, text, without_marker
from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind, Cell, Run
from saanphaen.workflows.core.richtext.grid import build_cell, build_table
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.working_copy import derive_uid
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

SWOT: Final = {"strengths": "จุดแข็ง", "weaknesses": "จุดอ่อน", "opportunities": "โอกาส", "threats": "อุปสรรค"}
_MAX_AUDIT_ENTRIES: Final = 1_000
_BULLET: Final = re.compile(r"[-•*]\s+")


def unused_answer_blocks(read: UnitOfWork, document: Document, content: Content) -> dict[str, list[Block]]:
    """Return by task the blocks of answers that no chapter has yet. Edited blocks are recognised by their ids."""
    if document.process_instance_id is None:
        return {}
    completions = read.history.latest(
        str(document.process_instance_id), limit=_MAX_AUDIT_ENTRIES, kinds=("task_completed",)
    )
    existing_ids = {block.id for chapter in content.every(Section) for block in chapter.body.blocks}
    blocks_by_task = {}
    for task, build in (("analysis", _analysis_blocks), ("survey", _survey_blocks)):
        answers = mapping(
            next((entry.details.get("variables") for entry in completions if entry.element_id == task), None)
        )
        key = derive_uid(task, number(answers, "respondents"), *(text(answers, name) for name in ("summary", *SWOT)))
        blocks = [replace(block, id=derive_uid(key, index)) for index, block in enumerate(build(answers))]
        if blocks and existing_ids.isdisjoint(block.id for block in blocks):
            blocks_by_task[task] = blocks
    return blocks_by_task


def _analysis_blocks(answers: Mapping[str, object]) -> Iterator[Block]:
    yield from _paragraphs(text(answers, "summary"))
    points = [[without_marker(line) for line in split_into_points(text(answers, name))] for name in SWOT]
    if any(points):
        titles = [Run(text=f"{title} ({name.title()})", bold=True) for name, title in SWOT.items()]
        cells = [_swot_cell(title, cell_points) for title, cell_points in zip(titles, points, strict=True)]
        table = build_table([cells[:2], cells[2:]], widths=(300, 300))
        yield Block(kind=BlockKind.TABLE, caption="ผลการวิเคราะห์สภาพแวดล้อม (SWOT)", table=table)


def _swot_cell(title: Run, points: list[str]) -> Cell:
    """Return a heading with its list, as in the editor's SWOT table. An empty item gives the cursor a place."""
    items = [_block(point, BlockKind.NUMBERED) for point in points] or [Block(kind=BlockKind.NUMBERED)]
    return build_cell([Block(runs=(title,), align=Align.CENTER), *items])


def _survey_blocks(answers: Mapping[str, object]) -> Iterator[Block]:
    if summary := text(answers, "summary"):
        yield _block("ผลการสำรวจความคิดเห็นของประชาชน", BlockKind.HEADING)
        if respondents := number(answers, "respondents"):
            yield _block(f"การสำรวจมีผู้ตอบ {respondents:,} คน สรุปผลได้ดังนี้")
        yield from _paragraphs(summary)


def _paragraphs(typed: str) -> Iterator[Block]:
    for line in filter(None, map(str.strip, typed.splitlines())):
        bullet = _BULLET.match(line)
        yield _block(line[bullet.end() :], BlockKind.BULLET) if bullet else _block(line)


def _block(block_text: str, kind: BlockKind = BlockKind.PARAGRAPH) -> Block:
    return Block(kind=kind, runs=(Run(text=block_text),))
