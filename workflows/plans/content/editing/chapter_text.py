"""The text of a chapter in a form: as JSON for the editor, and as lines with simple marks for a plain field."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import groupby
from operator import attrgetter
from typing import Final

import orjson

from saanphaen.engine import mended
from saanphaen.workflows.core.richtext.blocks import Block, Cell, Row, Run
from saanphaen.workflows.core.richtext.plain_text import blocks_to_lines, describe_block, lines_to_blocks
from saanphaen.workflows.core.richtext.validation import is_safe_link
from saanphaen.workflows.core.richtext.walk import once_per_row
from saanphaen.workflows.core.richtext.word_diff import redline
from saanphaen.workflows.plans.content.errors import ChapterTooLarge, ContentRefused
from saanphaen.workflows.plans.content.objects.codec import (
    MAX_BYTES,
    checked_blocks,
    clean_content_text,
    from_plain,
    to_json,
)
from saanphaen.workflows.plans.content.objects.kinds import Section

# One person's side of an editing conflict: blocks, a field's text, or None if it was removed.
Version = Block | tuple[Block, ...] | str | None
_FORMAT: Final = attrgetter("bold", "italic", "underline", "superscript", "subscript", "link", "footnote")
_EMPTY_CELL: Final = (Block(),)


def as_json(blocks: Iterable[Block]) -> str:
    """Return blocks as JSON for the editor."""
    return to_json(tuple(blocks)).decode()


def from_json(text: str) -> list[Block]:
    """Return the tidied blocks that the editor has sent.

    Raises:
        ContentRefused: The blocks do not match a chapter's schema, or exceed a limit.
    """
    if len(text) > 3 * MAX_BYTES:  # escapes and default values make the sent text longer than the stored one
        raise ChapterTooLarge(field="blocks")
    try:
        raw_blocks = orjson.loads(text)
    except orjson.JSONDecodeError as error:
        raise ContentRefused("Expected paragraphs as JSON, but got another text.", field="blocks") from error
    return list(checked_blocks(tidied(from_plain(Section, {"blocks": raw_blocks}).blocks)))


def tidied(blocks: Iterable[Block]) -> list[Block]:
    """Normalise blocks, so that those which look the same are equal. An unsafe link becomes plain text."""
    return list(map(_tidy_block, blocks))


def from_lines(text: str, base: Sequence[Block]) -> list[Block]:
    """Parse a plain text field that was filled from `base`. Kept and edited blocks retain their IDs."""
    text = clean_content_text(text).rstrip()
    return tidied(
        base if text == blocks_to_lines(base).rstrip() else lines_to_blocks(text.split("\n") if text else [], base)
    )


def as_text(version: Version) -> str:
    """Return all text of some blocks, including their tables."""
    if version is None or isinstance(version, str):
        return version or ""
    blocks = version if isinstance(version, tuple) else (version,)
    return "\n".join(line for block in blocks for line in describe_block(block))


def diff_segments(version: Version, other: Version) -> list[tuple[str, bool]]:
    """Return a version in pieces, each with whether its words differ from the other."""
    text = as_text(version)
    other_text = as_text(other)
    return _cached_redline(text, other_text)[0] if text <= other_text else _cached_redline(other_text, text)[1]


_cached_redline: Final = lru_cache(maxsize=1)(redline)  # a page shows both sides of one comparison in turn


def _tidy_block(block: Block) -> Block:
    if block.table:
        return replace(block, table=replace(block.table, rows=tuple(map(_tidy_row, block.table.rows))))
    runs = tuple(_merge_runs(block.runs))
    return block if runs == block.runs else replace(block, runs=runs)


@once_per_row
def _tidy_row(row: Row) -> Row:
    cells = tuple(map(_tidy_cell, row.cells))
    return row if cells == row.cells else replace(row, cells=cells)


def _tidy_cell(cell: Cell) -> Cell:
    blocks = tuple(_tidy_block(replace(block, id="") if block.id else block) for block in cell.blocks)
    if blocks == _EMPTY_CELL:
        return replace(cell, blocks=())
    return cell if blocks == cell.blocks else replace(cell, blocks=blocks)


def _merge_runs(runs: Iterable[Run]) -> Iterator[Run]:
    """Merge adjacent runs with the same formatting, dropping empty runs and unsafe links."""
    safe = (replace(run, link="") if run.link and not is_safe_link(run.link) else run for run in runs)
    for _format, group in groupby((run for run in safe if run.text or run.footnote), _FORMAT):
        same_format = list(group)
        if same_format[0].footnote:
            yield from (Run(text=run.text, footnote=run.footnote) for run in same_format)
        elif text := mended("".join([run.text for run in same_format])):
            yield same_format[0] if text == same_format[0].text else replace(same_format[0], text=text)
