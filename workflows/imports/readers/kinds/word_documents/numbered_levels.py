"""Weighs a heading's number against its layout and its style, to find its level and any conflict between them.

The `ancestors` of a line are the headings that are still open above it, outermost first.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from saanphaen.workflows.imports.readers.formats.docx.passages import OutlineConflict
from saanphaen.workflows.imports.readers.kinds.word_documents.heading_clues import HeadingNumber


class Placement(NamedTuple):
    """The level that most clues support, and the conflict if others contradict it."""

    level: int
    conflict: OutlineConflict | None = None


def place_by_number(heading: HeadingNumber, ancestors: Sequence[HeadingNumber], resumed: int) -> Placement:
    """Place a numbered heading that has no style. `resumed` is its entry in `resumed_numbers`."""
    if heading.is_plain:
        return _place_plain_number(
            heading, [other for other in ancestors if other.number and not other.brackets], resumed
        )
    level = _infer_level(heading, ancestors)
    alike = {other.level for other in ancestors if heading.is_laid_out_like(other)}
    has_sibling = any(other.level == level for other in ancestors)
    return Placement(level, OutlineConflict.LAYOUT if has_sibling and alike and level not in alike else None)


def number_contradicts_style(heading: HeadingNumber, ancestors: Sequence[HeadingNumber]) -> bool:
    """Return whether a styled heading continues a sequence of another level, or is not below the number it extends."""
    followed = {other.level for other in ancestors if heading.follows(other)}
    extended = [other.level for other in ancestors if heading.extends(other)]
    has_sibling = any(other.level == heading.level and heading.is_in_sequence_with(other) for other in ancestors)
    is_on_other_level = bool(followed) and heading.level not in followed and not has_sibling
    return is_on_other_level or (bool(extended) and min(extended) >= heading.level)


def lacks_parent(heading: HeadingNumber, level: int, ancestors: Sequence[HeadingNumber]) -> bool:
    """Return whether a heading begins a sequence below an earlier number than its own, as 2.1 does in chapter 1."""
    prefix = heading.number[:-1]
    if not prefix or heading.brackets or any(map(heading.is_in_sequence_with, ancestors)):
        return False
    above = [other.number for other in ancestors if other.level < level and len(other.number) == len(prefix)]
    return bool(above) and max(above) < prefix


def resumed_numbers(numberings: Sequence[HeadingNumber]) -> list[int]:
    """Return for each heading the number with which an outer sequence next resumes, or 0.

    In 1, 2, 1, 2, 3, 3 it resumes with the last 3. A section 2.4 after item 3 also shows that chapter 3 is still to
    come. A heading such as บทที่ 2 ends all sequences.
    """
    resumed: list[int] = []
    previous = 0
    for index, numbering in enumerate(numberings):
        waiting = index - len(resumed)
        if numbering.word or not numbering.number:
            resumed += [0] * waiting
        elif numbering.is_plain:
            if numbering.number[0] not in (1, previous + 1):
                resumed += [numbering.number[0]] * waiting
            previous = numbering.number[0]
        elif not numbering.brackets and numbering.number[0] != previous:
            previous = numbering.number[0]
            resumed += [previous + 1] * waiting
    return resumed + [0] * (len(numberings) - len(resumed))


def _place_plain_number(heading: HeadingNumber, numbered: Sequence[HeadingNumber], resumed: int) -> Placement:
    """Place a heading such as "3." in the open sequence that most clues support.

    The clues are the number before it, its alignment, its font size, and whether an outer sequence resumes with the
    same number later. If they support two sequences equally, the outer one is proposed.
    """
    number = heading.number[0]
    sequences = [other for other in numbered if other.is_plain and other.number[0] < number]
    if not sequences:
        return _place_restart(heading, numbered, resumed) if numbered else Placement(1)
    nearest = max(other.number for other in sequences)
    support = {
        other: (
            other.number == nearest,
            heading.is_aligned_with(other),
            heading.size == other.size,
            resumed == number and other is sequences[-1],
        )
        for other in sequences
    }
    best = max(sequences, key=lambda other: sum(support[other]))
    rivals = [support[other] for other in sequences if other is not best]
    is_contradicted = any(theirs > ours for rival in rivals for theirs, ours in zip(rival, support[best], strict=True))
    if is_contradicted or not heading.is_aligned_with(best):
        return Placement(best.level, OutlineConflict.LAYOUT)
    return Placement(best.level, OutlineConflict.TWO_SEQUENCES if support[best] in rivals else None)


def _place_restart(heading: HeadingNumber, numbered: Sequence[HeadingNumber], resumed: int) -> Placement:
    """Place a number that continues no open sequence.

    Smaller type or a deeper indentation puts it below the last heading, and the opposite puts it beside that heading.
    With the same layout, numbering that restarts within a chapter is a lower level. A second restart stays on that
    level, unless the sequence that it interrupts resumes.
    """
    *outer, last = numbered
    if not last.is_plain:
        return Placement(last.level + 1)
    if not heading.is_laid_out_like(last):
        looks_lower = heading.size < last.size or heading.is_indented_from(last)
        looks_higher = heading.size > last.size or last.is_indented_from(heading)
        return Placement(last.level + looks_lower, OutlineConflict.LAYOUT if looks_higher else None)
    is_repeated = heading.number[0] == last.number[0] > 1
    is_resumed = resumed == last.number[0] + 1 and all(other.word or other.number != last.number for other in outer)
    return Placement(last.level + ((not outer or is_resumed) and not is_repeated))


def _infer_level(numbering: HeadingNumber, ancestors: Sequence[HeadingNumber]) -> int:
    """Return the level of a heading whose number has a word, brackets or several parts.

    It is a sibling of the heading whose number it follows, or else a descendant of the one whose number it extends.
    """
    *prefix, last = numbering.number
    same_scheme = [heading for heading in reversed(ancestors) if list(heading.number[:-1]) == prefix and heading.number]
    same_scheme = [
        heading for heading in same_scheme if (heading.word, heading.brackets) == (numbering.word, numbering.brackets)
    ]
    siblings = [heading for heading in same_scheme if heading.number[-1] == last - 1] or [
        heading for heading in same_scheme if heading.number[-1] < last
    ]
    if siblings or (numbering.word and same_scheme):
        return (siblings or same_scheme)[0].level
    if numbering.word:
        return 1 + max((heading.level for heading in ancestors if heading.word), default=0)
    if numbering.brackets:
        return same_scheme[0].level if same_scheme else ancestors[-1].level + 1
    ancestors = [heading for heading in ancestors if not heading.brackets]
    for heading in reversed(ancestors):
        if (
            heading.number
            and heading.number == numbering.number[: len(heading.number)]
            and len(heading.number) <= len(prefix)
        ):
            return heading.level + len(numbering.number) - len(heading.number)
    return next(
        (heading.level for heading in ancestors if len(heading.number) == len(numbering.number)), len(numbering.number)
    )
