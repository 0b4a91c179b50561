"""Masks the citizen numbers in a plan's chapters, also where table cells, paragraphs or links divide them.

A page or a book is masked one text at a time, which cannot reveal such a number.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial
from typing import Final
from weakref import WeakKeyDictionary

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.citizen_numbers import citizen_number_spans
from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER
from saanphaen.workflows.core.personal_data.numbers import to_keyboard_characters
from saanphaen.workflows.core.richtext.blocks import Block, Run
from saanphaen.workflows.core.richtext.walk import map_blocks
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content

# None stands for content without a number, because an entry that referred to its own key would never be dropped.
_masked_contents: Final[WeakKeyDictionary[Content, Content | None]] = WeakKeyDictionary()


def without_citizen_numbers(content: Content) -> Content:
    """Return content with a placeholder for each citizen number in its chapters. It is cached with the content."""
    if content not in _masked_contents:
        changed = {
            chapter.uid: replace(chapter, body=replace(chapter.body, blocks=blocks))
            for chapter in content.every(Section)
            if (blocks := _masked_blocks(chapter.body.blocks)) != chapter.body.blocks
        }
        _masked_contents[content] = content.with_replaced(changed) if changed else None
    return _masked_contents[content] or content


def _masked_blocks(blocks: tuple[Block, ...]) -> tuple[Block, ...]:
    pieces = list(_pieces(blocks))
    text = "".join(piece if isinstance(piece, str) else mended(piece.text) for piece in pieces)
    spans = list(citizen_number_spans(to_keyboard_characters(text)))
    if not spans:
        return blocks
    hidden = {position: "" for span in spans for position in range(*span)}
    hidden |= {start: NUMBER_PLACEHOLDER for start, _end in spans}
    runs = []
    start = 0
    for piece in pieces:
        end = start + len(piece if isinstance(piece, str) else mended(piece.text))
        if isinstance(piece, Run):
            runs.append(replace(piece, text="".join(hidden.get(place, text[place]) for place in range(start, end))))
        start = end
    change = partial(_with_next_runs, iter(runs))
    return tuple(block if block.live else map_blocks(block, change) for block in blocks)


def _pieces(blocks: Iterable[Block]) -> Iterator[Run | str]:
    """Yield the typed runs in reading order, with the separators that the search expects between them."""
    for block in blocks:
        if block.live:
            continue
        for row in block.table.rows if block.table else ():
            for cell in row.cells:
                yield from _pieces(cell.blocks)
                yield "\t"
            yield ";"  # No number continues in the next row.
        yield from block.runs
        yield "\n"


def _with_next_runs(runs: Iterator[Run], block: Block) -> Block:
    masked = [next(runs) for _run in block.runs]
    return replace(block, runs=tuple(run for run in masked if run.text or run.footnote))
