"""Attaches captions and source lines to their tables and figures when a Word file is imported.

Typed caption numbers are removed, because the plan numbers its captions itself. At this stage a block's `id` only holds
hints from the Word reader, such as `CAPTION_STYLE` for a paragraph in Word's caption style.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Collection, Iterable
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.richtext.blocks import Align, Block, BlockKind, Cell
from saanphaen.workflows.core.richtext.walk import images, map_cells, run_text
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.formats.docx.chart_data import FROM_CHART
from saanphaen.workflows.imports.readers.formats.docx.passages import CAPTION_STYLE, MISSING_FIGURE, flat_text

# Matches the label that begins a caption: `ตารางที่ 2-1` (table 2-1), `ภาพที่ 3` (figure 3) or `Figure 4:`.
CAPTION: Final = re.compile(
    r"(?:(?P<table>ตาราง(?:ภาคผนวก|ผนวก)?|table)|(?:รูป|แผน)?ภาพ(?:ประกอบ)?|รูป|แผนภูมิ|แผนที่|แผนผัง|กราฟ|figure|fig\.)"
    r"(?:ที่ [ก-ฮ](?= )| ?(?:ที่)? ?(?:[ก-ฮ][-.]?)?\d{1,3}(?:[-–.]\d{1,3})*(?![\d,]|:\d))\.? ?[:–-]? ?",
    re.IGNORECASE,
)
_SOURCE: Final = re.compile(r"(?:(?:แหล่ง)?ที่มา(?:ของข้อมูล|ข้อมูล)?|แหล่งข้อมูล|source)(?: ?: ?| )(?=[^\s:])", re.IGNORECASE)
_UNIT: Final = re.compile(r"\(?หน่วย(?: ?:| ).{1,40}")
_MAX_CAPTION_LENGTH: Final = 300


def with_captions(blocks: Iterable[Block], paragraphs: Collection[str] = ()) -> list[Block]:
    """Return a chapter's blocks. The texts in `paragraphs` are already in the plan, and keep their roles.

    The provisional ID of a block with a caption is its typed label, such as "ตารางที่ 2.1".
    """
    return _CaptionAttacher(blocks, paragraphs).attach()


def is_unit_line(block: Block) -> bool:
    """Return whether a block is a line such as "หน่วย: บาท", which is printed between a caption and its table."""
    return block.kind is BlockKind.PARAGRAPH and _UNIT.fullmatch(tidy(run_text(block))) is not None


def is_source_or_unit(line: str) -> bool:
    """Return whether a line states the source or the unit of a table or figure."""
    return bool(_SOURCE.match(line) or _UNIT.fullmatch(line))


class _CaptionAttacher:
    """Walks through blocks, moving neighbouring captions and source lines into their table or figure."""

    def __init__(self, blocks: Iterable[Block], paragraphs: Collection[str]) -> None:
        self._remaining = deque(blocks)
        self._done = list[Block]()
        self._existing_paragraphs = paragraphs
        self._first_unclaimed_index = 0  # earlier paragraphs belong to another figure

    def attach(self) -> list[Block]:
        while self._remaining:
            block = self._remaining.popleft()
            if block.kind not in {BlockKind.TABLE, BlockKind.IMAGE}:
                self._done.append(block)
                continue
            if block.table and images([block]):
                block = replace(block, table=map_cells(block.table, self._attach_in_cell))
            unit = (
                [self._done.pop()]
                if len(self._done) > self._first_unclaimed_index and is_unit_line(self._done[-1])
                else []
            )
            caption = self._pop_caption_above(block)
            source = self._pop_source_line()
            caption = caption or self._pop_caption_below(block)
            source = source or self._pop_source_line()
            title = " ".join(map(self._candidate_text, caption))
            match = CAPTION.match(title)
            if match:
                title = title[match.end() :]
            if block == MISSING_FIGURE:
                self._done += [*caption, *unit, *source]
            # "(continued)" gets no number
            elif not title or (title.endswith("(ต่อ)") and title not in self._existing_paragraphs):
                self._done += [*caption, *unit, replace(block, source=_source_text(source))]
            else:
                if block.caption not in title:
                    title += f" ({block.caption})"
                label = match[0] if match else ""
                self._done += [*unit, replace(block, id=label, caption=title, source=_source_text(source, caption))]
            self._first_unclaimed_index = len(self._done)
        return self._done

    def _attach_in_cell(self, cell: Cell) -> Cell:
        return replace(
            cell, blocks=tuple(replace(block, id="") for block in with_captions(cell.blocks, self._existing_paragraphs))
        )

    def _candidate_text(self, block: Block) -> str:
        """Return a block's text if it could be a caption or source line, or else an empty string."""
        is_free = block.id == CAPTION_STYLE or tidy(run_text(block)) not in self._existing_paragraphs
        return tidy(flat_text(block.runs)) if is_free and block.kind is BlockKind.PARAGRAPH else ""

    def _is_caption(self, line: Block, figure: Block, *, is_above: bool) -> bool:
        text = self._candidate_text(line)
        match = CAPTION.match(text)
        is_styled = line.id == CAPTION_STYLE
        if not match:
            return is_styled and bool(text) and not _SOURCE.match(text)
        is_figure = not figure.table or figure.id == FROM_CHART or bool(images([figure]))
        fits = (is_above or figure.table is not None) if match["table"] else is_figure
        return fits and (is_styled or len(text) <= _MAX_CAPTION_LENGTH)

    def _pop_caption_above(self, block: Block) -> list[Block]:
        """Remove and return the caption above a block. It may have up to three lines."""
        for start in reversed(range(max(self._first_unclaimed_index, len(self._done) - 3), len(self._done))):
            first, *rest = lines = self._done[start:]
            if self._is_caption(first, block, is_above=True) and all(
                self._continues_caption(first, line) for line in rest
            ):
                del self._done[start:]
                return lines
        return []

    def _continues_caption(self, first: Block, line: Block) -> bool:
        if is_unit_line(line):
            return True
        text = self._candidate_text(line)
        if not 0 < len(text) <= _MAX_CAPTION_LENGTH or CAPTION.match(text) or _SOURCE.match(text):
            return False
        is_alike = first.align is line.align is Align.CENTER or all(run.bold for run in (*first.runs, *line.runs))
        return is_alike or bool(CAPTION.fullmatch(self._candidate_text(first)))

    def _pop_caption_below(self, block: Block) -> list[Block]:
        """Remove and return the caption below a block, unless it belongs to the next table."""
        if not self._remaining or not self._is_caption(self._remaining[0], block, is_above=False):
            return []
        match = CAPTION.match(self._candidate_text(self._remaining[0]))
        ahead = (self._remaining[index] for index in range(1, min(3, len(self._remaining))))
        following = next(
            (next_block for next_block in ahead if not self._continues_caption(self._remaining[0], next_block)), None
        )
        return [] if match and match["table"] and following and following.table else [self._remaining.popleft()]

    def _pop_source_line(self) -> list[Block]:
        text = self._candidate_text(self._remaining[0]) if self._remaining else ""
        return [self._remaining.popleft()] if _SOURCE.match(text) else []


def _source_text(source: Collection[Block], caption: Collection[Block] = ()) -> str:
    """Return the source line, followed by the footnotes and link targets of the source and caption.

    Captions and sources are stored as plain text, so those would otherwise be lost.
    """
    text = "".join(_SOURCE.sub("", tidy(flat_text(block.runs)), count=1) for block in source)
    notes = dict.fromkeys(run.footnote or run.link for block in (*source, *caption) for run in block.runs)
    return " ".join([text, *(f"({note})" for note in notes if note.rstrip("/") not in text)]).strip()
