"""The product's own plan book when it comes back: only its written chapters count, and its lists are lists again."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.marks import PART, of_line, printed_as
from workflows.lists.formats.docx.passages import NOTHING, Odd, Passage, Piece, Seen, Shape

_MARKER: Final = re.compile(r"(?:•|(\d{1,5}\.))\s+(?=\S)")
_COUNTED: Final = re.compile(r"\d+\.")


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
            yield Seen(passage=NOTHING, odd=one.odd)
        else:
            yield replace(one, passage=replace(said, mark="")) if said.mark else one


def with_lists(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; the book has the markers of its lists as text, and nobody counts them anew after a change."""
    count = 0
    for one in passages:
        said = one.passage
        if one.is_listed and said.shape is Shape.PARAGRAPH and (marker := _MARKER.match(said.text)):
            said = Passage(shape=Shape.ITEM, pieces=_after(said.pieces, marker.end()), label=marker[1] or "")
        count = count + 1 if said.shape is Shape.ITEM and _COUNTED.fullmatch(said.label) else 0
        yield replace(one, passage=replace(said, label=f"{count}.") if count else said)


def _after(pieces: Sequence[Piece], signs: int) -> list[Piece]:
    found = []
    for one in pieces:
        found += [one._replace(text=one.text[signs:])] if signs < len(one.text) else []
        signs = max(signs - len(one.text), 0)
    return found
