"""Converts the passages that were read from one chapter of a Word file to rich text blocks."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind
from saanphaen.workflows.imports.readers.formats.docx.body import is_too_large
from saanphaen.workflows.imports.readers.formats.docx.grid import as_paragraphs
from saanphaen.workflows.imports.readers.formats.docx.list_items import with_automatic_numbering
from saanphaen.workflows.imports.readers.formats.docx.passages import Passage
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import with_captions


def chapter_blocks(passages: Sequence[Passage], *, top_level: int = 0, paragraphs: Collection[str] = ()) -> list[Block]:
    """Return blocks with provisional IDs. By default, the highest of the headings gets the top level.

    `paragraphs` are the texts already in the plan. A chart or table that is generated from data becomes a placeholder
    whose ID is its bookmark.
    """
    top_level = top_level or min((passage.level for passage in passages if passage.level), default=1)
    blocks: list[Block] = []
    for block in with_automatic_numbering([labelled for passage in passages for labelled in passage.blocks()]):
        if block.kind is BlockKind.HEADING:
            blocks.append(replace(block, level=max(0, block.level + 1 - top_level)))
        else:
            blocks += as_paragraphs(block) if is_too_large(block) else [block]
    return with_captions(_without_redundant_breaks(blocks), paragraphs)


def _without_redundant_breaks(blocks: Iterable[Block]) -> Iterator[Block]:
    """Drop section breaks that change no block's page orientation.

    A chapter begins in portrait, and its end also ends a landscape section.
    """
    is_landscape = next_is_landscape = False
    for block in blocks:
        if block.kind is BlockKind.SECTION_BREAK:
            next_is_landscape = block.landscape
            continue
        if next_is_landscape != is_landscape:
            is_landscape = next_is_landscape
            yield Block(kind=BlockKind.SECTION_BREAK, landscape=next_is_landscape)
        yield block
