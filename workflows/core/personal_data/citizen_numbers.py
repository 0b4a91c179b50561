"""Finds valid citizen numbers in the text of a whole document, where lines and table cells can divide them.

One in ten rows of 13 digits has a valid check digit by chance, so the digits must also be grouped as people write them.
A tab stands for the end of a table cell.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import accumulate
from typing import Final

from saanphaen.engine import mended
from saanphaen.workflows.core.personal_data.numbers import has_check_digit, has_code_label, to_keyboard_characters

_LENGTH: Final = 13
_CARD_BREAKS: Final = frozenset({1, 5, 10, 12})  # 1-2345-67890-12-1
_MAX_BOXES: Final = 15  # the 13 boxes of a form, with a row number and one more cell
_CONTEXT_LENGTH: Final = 40
_ISBN_PREFIXES: Final = ("978", "979")
# Groups of digits with only punctuation and white space between them, such as "1 - 2345 - 67890" or "[1][2][3]".
_CHAIN: Final = re.compile(r"\d+(?:[\s\-._/()\[\]|*]{1,12}\d+){0,999}", re.ASCII)
_MAX_GROUPS: Final = 1_000  # in one match of `_CHAIN`
_GROUP: Final = re.compile(r"\d+", re.ASCII)
_LABEL: Final = re.compile(r"(?:บัตร|ประจำตัว|ประชาชน|ปชช|\bid|citizen)\D{0,25}\Z", re.IGNORECASE)
_DASH: Final = re.compile(r" *-\s*")
_LINE_BREAK: Final = re.compile(r" ?\n ?")
_YEAR: Final = re.compile(r"25[4-9]\d|20[0-4]\d")
_INTEGER_PART: Final = re.compile(r"(?:\d\d|0)\.\Z")  # but not the "1." of a list
_FIGURE_BEFORE: Final = re.compile(r"\d[,.]\Z")
_THOUSANDS_AFTER: Final = re.compile(r",\d{3}(?!\d)")


def find_citizen_numbers(text: str) -> Iterator[str]:
    """Yield the 13 digits of each citizen number that has a valid check digit."""
    plain = to_keyboard_characters(mended(text))
    for groups in _chains(plain):
        for first in range(len(groups)):
            digits = ""
            end = first
            while len(digits) < _LENGTH and end < len(groups):
                digits += groups[end][0]
                end += 1
            is_valid = len(digits) == _LENGTH and has_check_digit(digits) and not digits.startswith(_ISBN_PREFIXES)
            if is_valid and len(set(digits)) > 1 and _is_written_as_number(plain, groups, first, end):
                yield digits


def _chains(plain: str) -> Iterator[list[re.Match[str]]]:
    """Yield the groups of each chain. A long table comes in overlapping pieces, which limits the memory."""
    position = 0
    while chain := _CHAIN.search(plain, position):
        groups = list(_GROUP.finditer(plain, *chain.span()))
        position = groups[-_LENGTH].start() if len(groups) == _MAX_GROUPS else chain.end()
        yield groups


def _is_written_as_number(plain: str, chain: Sequence[re.Match[str]], first: int, end: int) -> bool:
    """Return whether the groups of a chain from `first` to before `end` are one number, and not a row of figures."""
    groups = chain[first:end]
    before = plain[max(0, groups[0].start() - _CONTEXT_LENGTH) : groups[0].start()]
    if has_code_label(before):
        return False
    if len(groups) == 1:
        return not _INTEGER_PART.search(before)
    breaks = set(accumulate(len(group[0]) for group in groups[:-1]))
    if breaks == _CARD_BREAKS or _LABEL.search(before):
        return True
    gaps = [_gap(plain, chain, index) for index in range(first + 1, end)]
    if len(groups) == _LENGTH:
        neighbours = chain[max(0, first - _MAX_BOXES) : end + _MAX_BOXES]
        has_card_dashes = all("-" in gaps[position - 1] for position in _CARD_BREAKS)
        return has_card_dashes or _longest_boxes(neighbours) <= _MAX_BOXES or _is_whole(plain, chain, first, end)
    is_figures = (
        "." in gaps
        or any(_YEAR.fullmatch(group[0]) for group in groups)
        or _FIGURE_BEFORE.search(before)
        or _THOUSANDS_AFTER.match(plain, groups[-1].end())
    )
    if is_figures:
        return False
    is_wrapped = len(gaps) == 1 and _LINE_BREAK.fullmatch(gaps[0]) is not None
    is_dashed = all(_DASH.fullmatch(gap) or _LINE_BREAK.fullmatch(gap) for gap in gaps) and "-" in "".join(gaps)
    is_spaced = not "".join(gaps).strip(" -") and _is_whole(plain, chain, first, end)
    return breaks < _CARD_BREAKS or is_wrapped or is_dashed or is_spaced


def _gap(plain: str, chain: Sequence[re.Match[str]], index: int) -> str:
    """Return the text before a group. The ends of the chain count as line breaks."""
    return plain[chain[index - 1].end() : chain[index].start()] if 0 < index < len(chain) else "\n"


def _is_whole(plain: str, chain: Sequence[re.Match[str]], first: int, end: int) -> bool:
    """Return whether some groups are on one line, and no other group is joined to them as they are to each other."""
    inner = {_gap(plain, chain, index) for index in range(first + 1, end)}
    return "\n" not in "".join(inner) and inner.isdisjoint({_gap(plain, chain, first), _gap(plain, chain, end)})


def _longest_boxes(groups: Sequence[re.Match[str]]) -> int:
    """Return the length of the longest row of single digits. A long one is a table of scores."""
    return max(map(len, "".join("x" if len(group[0]) == 1 else " " for group in groups).split()))
