"""The product's own plan book when it comes back: only its written chapters count, and its lists are lists again."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.marks import PART, of_line, printed_as
from workflows.lists.formats.docx.passages import NOTHING, Odd, Piece, Seen, Shape
from workflows.richtext.blocks import Block, BlockKind

_MARKER: Final = re.compile(r"(?:•|(\d{1,5}\.))\s+(?=\S)")


def without_printed(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; what the layout has added or made from the plan's data is empty, and only chapters keep a mark."""
    within = 0  # the level of the part that is left out
    for one in passages:
        said = one.passage
        if printed_as(said.mark) and said.level:
            within = 0
            yield one
            continue
        within = 0 if 0 < said.level <= within and said.text else within
        if said.mark == PART and said.level and not within:
            within = said.level
            yield Seen(passage=NOTHING, odd=[*one.odd, (Odd.PRINTED, said.text)])
        elif within or (said.mark and said.mark == of_line(said.text)):
            breaks = [block for block in said.attached if block.kind is BlockKind.SECTION_BREAK]
            yield Seen(passage=replace(NOTHING, attached=breaks), odd=one.odd)
        else:
            yield replace(one, passage=replace(said, mark="")) if said.mark else one


def with_lists(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; books of earlier releases have list markers as text, and nobody counts them anew after a change."""
    count = 0
    for one in passages:
        said = one.passage
        marker = _MARKER.match(said.text) if one.is_listed and said.shape is Shape.PARAGRAPH else None
        count = count + 1 if marker and marker[1] else 0
        if marker:
            form = Block(kind=BlockKind.NUMBERED, start=count) if count else Block(kind=BlockKind.BULLET)
            pieces = _after(said.pieces, marker.end())
            said = replace(said, shape=Shape.ITEM, pieces=pieces, label=f"{count}." * bool(count), form=form)
        yield replace(one, passage=said)


def _after(pieces: Sequence[Piece], signs: int) -> list[Piece]:
    found = []
    for one in pieces:
        found += [one._replace(text=one.text[signs:])] if signs < len(one.text) or one.footnote else []
        signs = max(signs - len(one.text), 0)
    return found
