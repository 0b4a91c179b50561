"""Finds the numbers that the tables and figures of a document get in its plan."""

from __future__ import annotations

from collections import ChainMap, defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from workflows.content.kinds import Section
from workflows.content.tree import Item
from workflows.lists.documents.blocks import chapter_blocks
from workflows.lists.documents.mentions import Label, mentions_in
from workflows.lists.formats.docx.passages import Passage
from workflows.richtext.numbering import Caption, number_book


def caption_numbers(
    sections: Iterable[Item[Section]], imported: Mapping[str, Sequence[Passage]]
) -> dict[str, Mapping[Label, Caption]]:
    """Return what the labels mean in each imported chapter. A label that is used twice holds only in its chapter."""
    numbers = number_book(
        (one.uid, [replace(block, caption=block.id) if block.live else block for block in one.body.blocks])
        for one in sections  # a live block has a number even before it has a caption
    )
    by_text: defaultdict[tuple[str, str], deque[Caption]] = defaultdict(deque)
    for caption in numbers.captions.values():
        by_text[caption.section, caption.text].append(caption)

    def labelled(uid: str) -> Iterator[tuple[Label, Caption | None]]:
        for block in chapter_blocks(imported[uid]):
            alike = by_text[uid, block.caption]
            found = alike.popleft() if alike else None
            yield from ((one.label, found) for one in mentions_in(block.id))

    own = {uid: list(labelled(uid)) for uid in imported}
    shared = _unique(pair for pairs in own.values() for pair in pairs)
    return {uid: ChainMap(_unique(pairs), shared) for uid, pairs in own.items()}


def _unique(pairs: Iterable[tuple[Label, Caption | None]]) -> dict[Label, Caption]:
    found: dict[Label, Caption | None] = {}
    for label, caption in pairs:
        found[label] = None if label in found else caption
    return {label: caption for label, caption in found.items() if caption}
