"""Two versions of a text, word by word; Thai has no blanks between words, so a list of them tells (ADR 16)."""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher
from enum import StrEnum
from functools import cache
from itertools import groupby, takewhile
from pathlib import Path
from typing import Final

from engine import fold

_THAI: Final = "[ก-ฮะ-\u0e3aเ-ๅ\u0e47-\u0e4e]+"
_STRETCH: Final = re.compile(rf"({_THAI})|\d+(?:[.,]\d+)*|[A-Za-z]+|\s+|.")
_LETTER: Final = re.compile("[เ-ไ]*.[ะ-\u0e3aๅ\u0e47-\u0e4e]*")
"""A consonant with its vowels and marks: no word begins or ends within it."""
_LONGEST: Final = 12  # such letters of a word
_BEGINNING: Final = 4  # signs
_MOST_PAIRS: Final = 1_000_000
"""Of words that are compared; beyond, all between the first and the last difference is one."""
_SHORTEST_KEPT: Final = 3  # signs between two changes; so few make one of them
_LEAST_KEPT: Final = 0.25
"""Of the shorter version; fewer signs are the same by chance."""

Piece = tuple[str, bool]
"""Some text, and whether the other version lacks it."""


class Edit(StrEnum):
    """What has become of some words."""

    KEPT = "kept"
    REMOVED = "removed"
    ADDED = "added"


def redline(one: str, other: str) -> tuple[list[Piece], list[Piece]]:
    """Return each of two versions in pieces; ๑๕ is 15, and one gap is as another."""
    words = words_of(one), words_of(other)
    own, others = _differing(words)
    return _pieces(words[0], own), _pieces(words[1], others)


def in_one(old: str, new: str) -> list[tuple[str, Edit]]:
    """Return both versions as one text, what went before what came; one that was written anew is not cut up."""
    anew = [(text, edit) for text, edit in ((old, Edit.REMOVED), (new, Edit.ADDED)) if text.strip()]
    if not (old and new):
        return anew
    words = words_of(old), words_of(new)
    was, now = (deque(zip(*side, strict=True)) for side in zip(words, _differing(words), strict=True))
    edits: list[tuple[str, Edit]] = []
    gone = come = ""
    while was or now:
        gone, come, stood, stands = gone + _taken(was), come + _taken(now), "", ""
        while was and now and not (was[0][1] or now[0][1]):
            stood, stands = stood + was.popleft()[0], stands + now.popleft()[0]
        if gone and come and (was or now) and len(stands) <= _SHORTEST_KEPT:
            gone, come = gone + stood, come + stands
        else:
            edits += [one for one in ((gone, Edit.REMOVED), (come, Edit.ADDED), (stands, Edit.KEPT)) if one[0]]
            gone = come = ""
    kept = sum(len(text) for text, edit in edits if edit is Edit.KEPT)
    return edits if kept >= _LEAST_KEPT * min(len(old), len(new)) else anew


def _taken(words: deque[tuple[str, bool]]) -> str:
    """Take those from the front that the other version lacks."""
    text = ""
    while words and words[0][1]:
        text += words.popleft()[0]
    return text


def _differing(words: tuple[list[str], list[str]]) -> tuple[list[bool], list[bool]]:
    """Return of each word of two versions whether the other lacks it."""
    first, second = ([_key(word) for word in side] for side in words)
    start = _alike(first, second)
    end = _alike(first[start:][::-1], second[start:][::-1])
    first, second = first[start : len(first) - end], second[start : len(second) - end]
    differs = [True] * len(first), [True] * len(second)
    if len(first) * len(second) <= _MOST_PAIRS:
        for *places, size in SequenceMatcher(lambda key: not key, first, second).get_matching_blocks():
            for side, at in zip(differs, places, strict=True):
                side[at : at + size] = [False] * size
    own, others = ([False] * start + side + [False] * end for side in differs)
    return own, others


def words_of(text: str) -> list[str]:
    """Return the words, numbers, signs and gaps of a text; together they are the text."""
    return [word for found in _STRETCH.finditer(text) for word in (_cut(found[1]) if found[1] else [found[0]])]


def _cut(stretch: str) -> Iterator[str]:
    """Yield the fewest words that leave the fewest letters unknown; these stay together, as a name does."""
    known, longest = _words(), _longest()
    edges = [0, *(found.end() for found in _LETTER.finditer(stretch))]
    last = len(edges) - 1
    best = [(0, 0, last)] * len(edges)  # from each edge on: unknown letters, words, and the next edge
    for at in reversed(range(last)):
        best[at] = (best[at + 1][0] + 1, best[at + 1][1] + 1, at + 1)
        end = edges[at] + longest.get(stretch[edges[at] : edges[at] + _BEGINNING], _BEGINNING)
        for to in range(at + 1, min(at + _LONGEST, last) + 1):
            if edges[to] > end:
                break
            if stretch[edges[at] : edges[to]] in known:
                best[at] = min(best[at], (best[to][0], best[to][1] + 1, to))
    at, pieces = 0, []
    while at < last:
        pieces.append(stretch[edges[at] : edges[best[at][2]]])
        at = best[at][2]
    for is_known, some in groupby(pieces, known.__contains__):
        words = list(some)
        yield from words if is_known else ["".join(words)]


@cache
def _words() -> frozenset[str]:
    return frozenset(Path(__file__).with_name("thai_words.txt").read_text("utf-8").split())


@cache
def _longest() -> dict[str, int]:
    """Return how many signs the longest word has that begins with some."""
    return {word[:_BEGINNING]: len(word) for word in sorted(_words(), key=len)}


def _key(word: str) -> str:
    return fold(word) if word[0].isdecimal() else word.strip(" \t\u00a0")


def _alike(one: Sequence[str], other: Sequence[str]) -> int:
    return sum(1 for _pair in takewhile(lambda pair: pair[0] == pair[1], zip(one, other, strict=False)))


def _pieces(words: Sequence[str], differs: Sequence[bool]) -> list[Piece]:
    runs = groupby(zip(words, differs, strict=True), lambda pair: pair[1])
    return [("".join(word for word, _differs in run), is_other) for is_other, run in runs]
