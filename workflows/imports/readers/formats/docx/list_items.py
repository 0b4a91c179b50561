"""Makes imported list items show the labels that Word showed, and renumber when an item is added."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.core.richtext.numbering import format_number, list_items

Labelled = tuple[Block, str]
"""A block with its label in Word. Each numbered item still has its number in `start`."""


def with_automatic_numbering(labelled: Sequence[Labelled]) -> list[Block]:
    """Return the blocks of a chapter or cell, with a start value only where counting would give another number."""
    blocks = [block for block, _label in labelled]
    if all(block.kind is not BlockKind.NUMBERED for block in blocks):
        return blocks
    in_word = list_items(blocks)
    automatic = list_items(replace(block, start=None) for block in blocks)
    previous: tuple[int, ...] = ()
    for index, (block, label) in enumerate(labelled):
        if not in_word[index].numbers:
            continue
        number = in_word[index].numbers[-1]
        restarts = automatic[index].numbers[-1] == 1
        follows = previous[block.level : block.level + 1] == (number - 1,)
        placeholder = f"%{block.level + 1}"
        pattern = block.pattern
        if in_word[index].label != label:  # its upper levels are headings, or are outside this chapter
            pattern = placeholder.join(label.rsplit(format_number(number, block.number_format), 1))
        blocks[index] = replace(
            block,
            start=None if follows or (restarts and number == 1) else number,
            continues=follows and restarts,
            pattern="" if pattern == f"{placeholder}." else pattern,
        )
        previous = in_word[index].numbers
    return blocks
