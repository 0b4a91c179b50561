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
_PLAN_YEARS: Final = 5
_CONTEXT_LENGTH: Final = 40
_ISBN_PREFIXES: Final = ("978", "979")
# Groups of digits with only punctuation and white space between them, such as "1 - 2345 - 67890" or "[1][2][3]".
_CHAIN: Final = re.compile(r"\d+(?:[\s\-._/()\[\]|*]{1,40}\d+){0,999}", re.ASCII)
_MAX_GROUPS: Final = 1_000  # in one match of `_CHAIN`
_GROUP: Final = re.compile(r"\d+", re.ASCII)
# "เลขบัตร" or "บัตรประชาชน", but not "ประชาชน" (the people) or "บัตร" (a welfare card), which head many rows of figures.
_LABEL_TEXT: Final = r"(?:(?:เลข(?:ที่)?|บัตร) ?(?:บัตร|ประจำตัว|ประชาชน|ปชช)|\bid\b)\D{0,25}"
_LABEL: Final = re.compile(rf"{_LABEL_TEXT}\Z", re.IGNORECASE)
# 1-2345-67890-12-1 or "เลขบัตร 1234567890121", even if a row number or a footnote mark is joined to the digits.
_UNMISTAKABLE: Final = re.compile(rf"(\d-\d{{4}}-\d{{5}}-\d\d-\d)|{_LABEL_TEXT}(\d{{13}})\d?(?!\d)", re.IGNORECASE)
_GRID_REFERENCE: Final = re.compile(r"[1-8]\d{5}\s+(?:1\d|2[0-2])\d{5}")  # UTM in Thailand, such as 552340 2023410
_DASH: Final = re.compile(r" *-\s*")
_LINE_BREAK: Final = re.compile(r" ?\n ?")
_YEAR: Final = re.compile(r"25[4-9]\d|20[0-4]\d")
_INTEGER_PART: Final = re.compile(r"(?:\d\d|0)\.\Z")  # but not the "1." of a list
_FIGURE_BEFORE: Final = re.compile(r"\d[,.]\Z")
_FIGURE_AFTER: Final = re.compile(r",\d{3}(?!\d)|\.\d")  # the rest of 1,500 or 1.5


def find_citizen_numbers(text: str) -> Iterator[str]:
    """Yield the 13 digits of each citizen number that has a valid check digit."""
    plain = to_keyboard_characters(mended(text))
    for start, end in citizen_number_spans(plain):
        yield "".join(_GROUP.findall(plain, start, end))


def citizen_number_spans(plain: str) -> Iterator[tuple[int, int]]:
    """Yield the start and end of each number in a result of `to_keyboard_characters`. They may overlap or repeat."""
    for match in _UNMISTAKABLE.finditer(plain):
        if _is_valid((match[1] or match[2]).replace("-", "")):
            yield match.span(1 if match[1] else 2)
    for groups in _chains(plain):
        for first in range(len(groups)):
            digits = ""
            end = first
            while len(digits) < _LENGTH and end < len(groups):
                digits += groups[end][0]
                end += 1
            if _is_valid(digits) and _is_written_as_number(plain, groups, first, end):
                yield groups[first].start(), groups[end - 1].end()


def _is_valid(digits: str) -> bool:
    is_possible = len(digits) == _LENGTH and len(set(digits)) > 1 and not digits.startswith(_ISBN_PREFIXES)
    return is_possible and has_check_digit(digits)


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
        if "\n" not in "".join(gaps):  # The other lines are other rows of the table.
            neighbours = [group for group in neighbours if _share_line(plain, group, groups[0])]
        has_card_dashes = all("-" in gaps[position - 1] for position in _CARD_BREAKS)
        return has_card_dashes or _longest_boxes(neighbours) <= _MAX_BOXES or _is_whole(plain, chain, first, end)
    is_figures = (
        "." in gaps
        or any(_YEAR.fullmatch(group[0]) for group in groups)
        or _FIGURE_BEFORE.search(before)
        or _FIGURE_AFTER.match(plain, groups[-1].end())
        or _GRID_REFERENCE.fullmatch(plain, groups[0].start(), groups[-1].end())
    )
    if is_figures:
        return False
    is_wrapped = len(gaps) == 1 and _LINE_BREAK.fullmatch(gaps[0]) is not None
    is_dashed = all(_DASH.fullmatch(gap) or _LINE_BREAK.fullmatch(gap) for gap in gaps) and "-" in "".join(gaps)
    is_yearly = len(groups) >= _PLAN_YEARS and 1 not in breaks  # targets on a line of a PDF: 50 80 100 150 200
    is_spaced = not is_yearly and not "".join(gaps).strip(" -") and _is_whole(plain, chain, first, end)
    lacks_one_break = breaks < _CARD_BREAKS and len(_CARD_BREAKS - breaks) == 1
    return lacks_one_break or is_wrapped or is_dashed or is_spaced


def _gap(plain: str, chain: Sequence[re.Match[str]], index: int) -> str:
    """Return the text before a group. The ends of the chain count as line breaks."""
    return plain[chain[index - 1].end() : chain[index].start()] if 0 < index < len(chain) else "\n"


def _is_whole(plain: str, chain: Sequence[re.Match[str]], first: int, end: int) -> bool:
    """Return whether some groups are on one line, and no other group is joined to them as they are to each other."""
    inner = {_gap(plain, chain, index) for index in range(first + 1, end)}
    return "\n" not in "".join(inner) and inner.isdisjoint({_gap(plain, chain, first), _gap(plain, chain, end)})


def _share_line(plain: str, *groups: re.Match[str]) -> bool:
    return plain.find("\n", *sorted(group.start() for group in groups)) < 0


def _longest_boxes(groups: Sequence[re.Match[str]]) -> int:
    """Return the length of the longest row of single digits. A long one is a table of scores."""
    return max(map(len, "".join("x" if len(group[0]) == 1 else " " for group in groups).split()))
