"""Shortens long names so that the names of one list can still be told apart."""

from __future__ import annotations

import unicodedata
from collections import defaultdict
from collections.abc import Iterable
from itertools import pairwise
from os.path import commonprefix
from typing import Final

_CONTEXT: Final = 16  # A fragment starts at most this many characters before a difference.
_MAX_DIFFERENCES: Final = 3
_LEADING_VOWELS: Final = "เแโใไ"
_FOLLOWING_VOWELS: Final = "ะาำๅ"


def short_names(names: Iterable[str], limit: int = 90) -> dict[str, str]:
    """Return a short form for each name, which keeps its beginning and the places where it differs from the others.

    Different names always get different short forms. A name that cannot be distinguished within the limit stays whole.
    """
    line_by_name = {name: " ".join(name.split()) for name in names}
    differences: dict[str, set[int]] = {line: set() for line in line_by_name.values()}
    short_by_line = {}
    groups = [list(differences)]
    # Each round shows one more difference for the names whose short forms are still equal.
    for _round in range(_MAX_DIFFERENCES):
        for group in groups:
            for line, index in _first_differences(group).items():
                differences[line].add(index)
                short_by_line[line] = _shorten(line, differences[line], limit)
        lines_by_short_form = defaultdict(list)
        for line, text in short_by_line.items():
            lines_by_short_form[text].append(line)
        groups = [group for group in lines_by_short_form.values() if len(group) > 1]
    short_by_line |= {line: line for group in groups for line in group}
    return {name: short_by_line[line] for name, line in line_by_name.items()}


def _first_differences(lines: list[str]) -> dict[str, int]:
    """Return the index at which each line first differs from the line that begins most like it."""
    indexes = dict.fromkeys(lines, 0)
    for pair in pairwise(sorted(lines)):
        shared = len(commonprefix(pair))  # noqa: RUF071 - These are names, not paths.
        for line in pair:
            indexes[line] = max(indexes[line], shared)
    return indexes


def _shorten(line: str, differences: set[int], limit: int) -> str:
    """Cut a line down to its beginning and a fragment around each index in `differences`."""
    if len(line) <= limit:
        return line
    if max(differences) < limit * 2 // 3:
        return f"{_fragment(line, 0, limit - 1)}…"
    width = limit // (len(differences) + 1) - 1
    fragments = []
    end = 0
    for index in (0, *sorted(differences)):
        earliest = max(0, index - min(_CONTEXT, width // 2))
        start = max(end, line.find(" ", earliest, index) + 1 or _boundary(line, earliest))
        fragment = _fragment(line, start, width)
        fragments.append(f"…{fragment}" if start > end else fragment)
        end = start + len(fragment)
    return "".join(fragments) + ("…" if end < len(line) else "")


def _fragment(line: str, start: int, width: int) -> str:
    """Return at most `width` characters, which end at a space if one is near."""
    end = start + width
    if end >= len(line):
        return line[start:]
    space = line.rfind(" ", end - width // 3, end + 1)
    return line[start : space if space > 0 else _boundary(line, end)]


def _boundary(line: str, index: int) -> int:
    """Move a cut to the left until it does not separate a Thai consonant from its vowels and marks."""
    while 0 < index < len(line):
        follows = unicodedata.category(line[index]) == "Mn" or line[index] in _FOLLOWING_VOWELS
        if not follows and line[index - 1] not in _LEADING_VOWELS:
            break
        index -= 1
    return index
