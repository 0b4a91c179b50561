"""Compares two texts word by word. Thai has no spaces between words, so a word list splits it.

The list is PyThaiNLP's, but that large library is not installed.
"""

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

from saanphaen.engine import fold

_THAI: Final = "[ก-ฮะ-\u0e3aเ-ๅ\u0e47-\u0e4e]+"
_TOKEN: Final = re.compile(rf"({_THAI})|\d+(?:[.,]\d+)*|[A-Za-z]+|\s+|.")
_CLUSTER: Final = re.compile("[เ-ไ]*.[ะ-\u0e3aๅ\u0e47-\u0e4e]*")
"""A consonant with its vowels and marks. No word begins or ends inside such a cluster."""
_MAX_WORD_CLUSTERS: Final = 12
_PREFIX_LENGTH: Final = 4  # characters
_MAX_WORD_PAIRS: Final = 1_000_000
"""Above this many word pairs, everything from the first difference to the last counts as one change."""
_MAX_MERGED_GAP: Final = 3  # two changes are merged if at most this many characters separate them
_MIN_UNCHANGED_SHARE: Final = 0.25
"""If less than this share of the shorter text is unchanged, the matches are treated as coincidence."""

DiffSegment = tuple[str, bool]
"""Some text, and whether the other version lacks it."""


class Edit(StrEnum):
    """Whether some words were kept, removed or added."""

    KEPT = "kept"
    REMOVED = "removed"
    ADDED = "added"


def redline(first: str, second: str) -> tuple[list[DiffSegment], list[DiffSegment]]:
    """Split two texts into shared and differing pieces. ๑๕ equals 15, and all runs of spaces are equal."""
    words = split_into_tokens(first), split_into_tokens(second)
    first_differs, second_differs = _flag_differing_words(words)
    return _build_segments(words[0], first_differs), _build_segments(words[1], second_differs)


def inline_diff(old: str, new: str) -> list[tuple[str, Edit]]:
    """Merge two versions into one list of edits, with each removal before its addition.

    A text that was mostly rewritten is returned as one removal and one addition.
    """
    full_replacement = [(text, edit) for text, edit in ((old, Edit.REMOVED), (new, Edit.ADDED)) if text.strip()]
    if not (old and new):
        return full_replacement
    words = split_into_tokens(old), split_into_tokens(new)
    old_differs, new_differs = _flag_differing_words(words)
    old_queue = deque(zip(words[0], old_differs, strict=True))
    new_queue = deque(zip(words[1], new_differs, strict=True))
    edits: list[tuple[str, Edit]] = []
    removed = added = ""
    while old_queue or new_queue:
        removed += _pop_differing(old_queue)
        added += _pop_differing(new_queue)
        old_shared = new_shared = ""
        while old_queue and new_queue and not (old_queue[0][1] or new_queue[0][1]):
            old_shared += old_queue.popleft()[0]
            new_shared += new_queue.popleft()[0]
        if removed and added and (old_queue or new_queue) and len(new_shared) <= _MAX_MERGED_GAP:
            removed += old_shared
            added += new_shared
        else:
            pieces = ((removed, Edit.REMOVED), (added, Edit.ADDED), (new_shared, Edit.KEPT))
            edits += [(text, edit) for text, edit in pieces if text]
            removed = added = ""
    unchanged_length = sum(len(text) for text, edit in edits if edit is Edit.KEPT)
    return edits if unchanged_length >= _MIN_UNCHANGED_SHARE * min(len(old), len(new)) else full_replacement


def _pop_differing(words: deque[tuple[str, bool]]) -> str:
    """Remove the leading words that the other version lacks, and return them as text."""
    text = ""
    while words and words[0][1]:
        text += words.popleft()[0]
    return text


def _flag_differing_words(words: tuple[list[str], list[str]]) -> tuple[list[bool], list[bool]]:
    """Return, for each word of both versions, whether the other version lacks it."""
    first, second = ([_comparison_key(word) for word in side] for side in words)
    prefix_length = _common_prefix_length(first, second)
    suffix_length = _common_prefix_length(first[prefix_length:][::-1], second[prefix_length:][::-1])
    first = first[prefix_length : len(first) - suffix_length]
    second = second[prefix_length : len(second) - suffix_length]
    differs = [True] * len(first), [True] * len(second)
    if len(first) * len(second) <= _MAX_WORD_PAIRS:
        for *starts, size in SequenceMatcher(lambda key: not key, first, second).get_matching_blocks():
            for side, match_start in zip(differs, starts, strict=True):
                side[match_start : match_start + size] = [False] * size
    first_differs, second_differs = ([False] * prefix_length + side + [False] * suffix_length for side in differs)
    return first_differs, second_differs


def split_into_tokens(text: str) -> list[str]:
    """Split a text into words, numbers, symbols and whitespace, without dropping any character."""
    words: list[str] = []
    for match in _TOKEN.finditer(text):
        if thai_text := match[1]:
            words.extend(_segment_thai(thai_text))
        else:
            words.append(match[0])
    return words


def _segment_thai(text: str) -> Iterator[str]:
    """Split Thai text so that it has the fewest unknown clusters, and then the fewest words.

    Adjacent unknown clusters, such as those of a name, are yielded as one word.
    """
    dictionary = _load_dictionary()
    max_lengths = _max_length_by_prefix()
    edges = [0, *(match.end() for match in _CLUSTER.finditer(text))]
    last = len(edges) - 1
    best = [(0, 0, last)] * len(edges)  # from each edge on: unknown clusters, word count, next edge
    for start in reversed(range(last)):
        best[start] = (best[start + 1][0] + 1, best[start + 1][1] + 1, start + 1)
        max_offset = edges[start] + max_lengths.get(text[edges[start] : edges[start] + _PREFIX_LENGTH], _PREFIX_LENGTH)
        for stop in range(start + 1, min(start + _MAX_WORD_CLUSTERS, last) + 1):
            if edges[stop] > max_offset:
                break
            if text[edges[start] : edges[stop]] in dictionary:
                best[start] = min(best[start], (best[stop][0], best[stop][1] + 1, stop))
    start = 0
    pieces = []
    while start < last:
        pieces.append(text[edges[start] : edges[best[start][2]]])
        start = best[start][2]
    for is_known, group in groupby(pieces, dictionary.__contains__):
        words = list(group)
        yield from words if is_known else ["".join(words)]


@cache
def _load_dictionary() -> frozenset[str]:
    return frozenset(Path(__file__).with_name("thai_words.txt").read_text("utf-8").split())


@cache
def _max_length_by_prefix() -> dict[str, int]:
    """Return the length of the longest dictionary word for each prefix."""
    return {word[:_PREFIX_LENGTH]: len(word) for word in sorted(_load_dictionary(), key=len)}


def _comparison_key(word: str) -> str:
    return fold(word) if word[0].isdecimal() else word.strip(" \t\u00a0")


def _common_prefix_length(first: Sequence[str], second: Sequence[str]) -> int:
    return sum(1 for _pair in takewhile(lambda pair: pair[0] == pair[1], zip(first, second, strict=False)))


def _build_segments(words: Sequence[str], differs: Sequence[bool]) -> list[DiffSegment]:
    groups = groupby(zip(words, differs, strict=True), lambda pair: pair[1])
    return [("".join(word for word, _differs in group), is_different) for is_different, group in groups]
