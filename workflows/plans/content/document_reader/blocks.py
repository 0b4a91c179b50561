"""Converts the passages of one chapter to its blocks."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from workflows.core.richtext.blocks import Block, BlockKind
from workflows.imports.readers.formats.docx.body import is_too_large
from workflows.imports.readers.formats.docx.grid import as_paragraphs
from workflows.imports.readers.formats.docx.list_items import counted
from workflows.imports.readers.formats.docx.passages import Passage
from workflows.plans.content.document_reader.captions import with_captions


def chapter_blocks(passages: Sequence[Passage], *, top_level: int = 0, paragraphs: Collection[str] = ()) -> list[Block]:
    """Return blocks with provisional IDs. By default, the highest of the headings gets the top level.

    `paragraphs` are the texts already in the plan. A live block is a placeholder whose ID is its bookmark.
    """
    top_level = top_level or min((one.level for one in passages if one.level), default=1)
    blocks: list[Block] = []
    for one in counted([labelled for passage in passages for labelled in passage.blocks()]):
        if one.kind is BlockKind.HEADING:
            blocks.append(replace(one, level=max(0, one.level + 1 - top_level)))
        else:
            blocks += as_paragraphs(one) if is_too_large(one) else [one]
    return with_captions(_without_idle_breaks(blocks), paragraphs)


def _without_idle_breaks(blocks: Iterable[Block]) -> Iterator[Block]:
    """A chapter begins in portrait, and its end also ends a landscape section."""
    current = wanted = False
    for one in blocks:
        if one.kind is BlockKind.SECTION_BREAK:
            wanted = one.landscape
            continue
        if wanted != current:
            current = wanted
            yield Block(kind=BlockKind.SECTION_BREAK, landscape=wanted)
        yield one
