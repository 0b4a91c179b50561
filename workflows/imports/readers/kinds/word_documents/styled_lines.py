"""Finds paragraphs that have a heading style, although other clues say that they are ordinary text."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Final, NamedTuple

from saanphaen.workflows.imports.readers.formats.docx.passages import OutlineConflict, RawPassage
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import CAPTION
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import (
    MAX_HEADING_LENGTH,
    MAX_PLAIN_HEADING_LENGTH,
    UNNUMBERED,
    HeadingNumber,
    line_text,
    parse_numbering,
)
from saanphaen.workflows.imports.readers.kinds.word_documents.numbered_levels import Placement, number_contradicts_style

_MAX_STYLED_HEADING_LENGTH: Final = 300
_CLUES_THAT_CONTRADICT_A_STYLE: Final = 2
_CLUES_THAT_OUTWEIGH_A_STYLE: Final = 3


class Traits(NamedTuple):
    """What makes a line read like a heading."""

    is_numbered: bool
    is_bold: bool
    is_short: bool


def usual_traits(headings: Sequence[RawPassage]) -> dict[int, Traits]:
    """Return for each heading style the traits that at least half of its headings have.

    If most of a document's headings have no style, every style is compared with all of them.
    """
    by_style: defaultdict[int, list[Traits]] = defaultdict(list)
    for heading in headings:
        by_style[heading.passage.level].append(_traits(heading))
    if 2 * len(by_style.get(0, ())) > len(headings):
        return dict.fromkeys(by_style, _most_common(by_style[0]))
    return {style: _most_common(traits) for style, traits in by_style.items()}


def place_by_style(
    paragraph: RawPassage,
    heading: HeadingNumber,
    ancestors: Sequence[HeadingNumber],
    *,
    usual: Traits,
    next_numbered: HeadingNumber,
) -> Placement:
    """Place a paragraph that has a heading style.

    Each usual trait that it lacks is a clue against the style, and so is its place in the middle of a numbered
    sequence. A caption or a very long paragraph is always proposed as text.
    """
    line = line_text(paragraph)
    if len(line) > _MAX_STYLED_HEADING_LENGTH or CAPTION.match(line):
        return Placement(0, OutlineConflict.STYLED_TEXT)
    if UNNUMBERED.fullmatch(line):
        return Placement(heading.level)
    own = _traits(paragraph)
    interrupts = not heading.number and any(
        (other.level >= heading.level and next_numbered.extends(other))
        or (other.level > heading.level and len(other.number) > 1 and next_numbered.follows(other))
        for other in ancestors
    )
    clues = interrupts + sum(expected and not found for expected, found in zip(usual, own, strict=True))
    reads_like_text = not heading.number and (len(line) > MAX_HEADING_LENGTH or (usual.is_bold and not own.is_bold))
    if interrupts or reads_like_text or clues >= _CLUES_THAT_CONTRADICT_A_STYLE:
        return Placement(0 if clues >= _CLUES_THAT_OUTWEIGH_A_STYLE else heading.level, OutlineConflict.STYLED_TEXT)
    return Placement(heading.level, OutlineConflict.STYLE if number_contradicts_style(heading, ancestors) else None)


def _traits(paragraph: RawPassage) -> Traits:
    line, look = line_text(paragraph), paragraph.passage.look
    return Traits(
        bool(parse_numbering(line).number), bool(look and look.is_bold), len(line) <= MAX_PLAIN_HEADING_LENGTH
    )


def _most_common(traits: Sequence[Traits]) -> Traits:
    return Traits(*(2 * sum(values) >= len(traits) for values in zip(*traits, strict=True)))
