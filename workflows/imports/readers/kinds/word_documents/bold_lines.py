"""Finds short bold lines without a number or style, which may be section titles or only emphasised text."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from itertools import pairwise

from saanphaen.workflows.imports.readers.formats.docx.passages import Look, PassageKind, RawPassage
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import CAPTION, is_source_or_unit
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import (
    MAX_PLAIN_HEADING_LENGTH,
    is_bold,
    line_text,
)


def bold_line_levels(passages: Sequence[RawPassage], body_size: int) -> dict[int, int]:
    """Return the proposed level of each such line by its index, with 0 for those that are proposed as text.

    The lines become sections if their look recurs, they are less prominent than the heading above them, and that
    heading has no other sections. Larger type gives a higher level.
    """
    lines = _possible_titles(passages)
    counts = Counter(lines.values())
    starts = [index for index, paragraph in enumerate(passages) if paragraph.passage.level]
    levels = dict.fromkeys(lines, 0)
    # Text before the first heading is a cover, unless the document has no headings.
    for start, end in pairwise([*(starts or [-1]), len(passages)]):
        parent = passages[start] if starts else None
        level = parent.passage.level if parent else 0
        if end < len(passages) and passages[end].passage.level > level:
            continue
        by_size: defaultdict[int, list[int]] = defaultdict(list)
        for index in range(start + 1, end):
            if (
                index in lines
                and counts[lines[index]] > 1
                and not (parent and _rivals(passages[index], parent, body_size))
            ):
                by_size[passages[index].size].append(index)
        for depth, size in enumerate(sorted(by_size, reverse=True), 1):
            levels.update(dict.fromkeys(by_size[size], level + depth))
    if starts:
        last = range(starts[-1] + 1, len(passages))
        levels |= {
            index: level for index, level in _last_chapters(passages, last, lines).items() if not levels.get(index)
        }
    return levels


def _last_chapters(passages: Sequence[RawPassage], last: range, lines: Mapping[int, Look]) -> dict[int, int]:
    """Return the level of each line below the last heading that lacks only a number to look like the chapters."""
    headings = [paragraph.passage for paragraph in passages if paragraph.passage.level]
    level = min(heading.level for heading in headings)
    looks = {_type_of(heading.look) for heading in headings if heading.level == level and heading.look}
    earlier = {look for index, look in lines.items() if index not in last}
    return {
        index: level
        for index in last[1:]  # A line directly below a heading is its subtitle.
        if (look := lines.get(index)) and look not in earlier and _type_of(look) in looks
        if not line_text(passages[index]).endswith(":")
    }


def _type_of(look: Look) -> Look:
    """Return what a reader sees of a look, apart from the number."""
    return look._replace(style=0, numbering="")


def _possible_titles(passages: Sequence[RawPassage]) -> dict[int, Look]:
    """Return the lines with a look that introduces ordinary text somewhere in the document.

    In a document with heading styles, a look that occurs only once is taken as emphasis, unless a heading has it too.
    """
    lines: dict[int, Look] = {}
    above_text: set[Look] = set()
    in_caption = False
    for index, (paragraph, following) in enumerate(pairwise(passages)):
        look = paragraph.passage.look
        is_above_text = not paragraph.passage.attached and _is_ordinary_text(following)
        continues_caption = in_caption and look is not None and not is_above_text
        in_caption = bool(CAPTION.match(line_text(paragraph))) or (continues_caption and not paragraph.passage.level)
        if look and not (in_caption or following.passage.level) and _is_bold_line(paragraph, look):
            lines[index] = look
            if is_above_text:
                above_text.add(look)
    counts = Counter(lines.values())
    has_styles = any(paragraph.passage.look and paragraph.passage.look.style for paragraph in passages)
    of_headings = {
        _type_of(look) for paragraph in passages if paragraph.passage.level and (look := paragraph.passage.look)
    }
    return {
        index: look
        for index, look in lines.items()
        if look in above_text and (counts[look] > 1 or not has_styles or _type_of(look) in of_headings)
    }


def _is_bold_line(paragraph: RawPassage, look: Look) -> bool:
    """Return whether a paragraph is short and bold, and has no role such as item, quantity, signature or source."""
    line = line_text(paragraph)
    has_role = paragraph.passage.shape is not PassageKind.PARAGRAPH or paragraph.is_pushed_right
    is_unmarked = not (look.numbering or line[:1].isdigit() or look.style or has_role or is_source_or_unit(line))
    return look.is_bold and is_unmarked and len(line) <= MAX_PLAIN_HEADING_LENGTH


def _is_ordinary_text(paragraph: RawPassage) -> bool:
    line = line_text(paragraph)
    is_set_apart = is_bold(paragraph.passage) or paragraph.is_centred or CAPTION.match(line) or is_source_or_unit(line)
    return bool(paragraph.passage.pieces) and not is_set_apart


def _rivals(line: RawPassage, heading: RawPassage, body_size: int) -> bool:
    """Return whether a line is centred or enlarged as much as the heading above it."""
    is_prominent = line.is_centred or (line.size > body_size and not heading.is_centred)
    return is_prominent and line.size >= heading.size
