"""Finds texts that are near-duplicates of each other, and marks where they differ."""

from __future__ import annotations

import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Sequence
from functools import lru_cache
from itertools import accumulate, chain, groupby
from typing import Final

from saanphaen.engine import fold, mended
from saanphaen.workflows.core.personal_data.patterns import WORD_ENDS
from saanphaen.workflows.core.places.area_names import names_within
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.imports.readers.values.opinion_hashes import comparable_text

FACT_DIFFERENCE: Final = "fact"
WORDING_DIFFERENCE: Final = "words"

_MIN_SIMILARITY: Final = 75  # out of 100
_NGRAM_BYTES: Final = 10  # five characters in UTF-16
_SKETCH_SIZE: Final = 32
_MAX_CLUSTERS_PER_NGRAM: Final = 60  # a more common n-gram does not help to find candidates
_MAX_CANDIDATES: Final = 12
_MIN_MATCH_LENGTH: Final = 3  # a shorter sequence of equal letters is a coincidence
# One character with the Thai vowels and tone marks that belong to it.
_LETTER: Final = re.compile(r"[เ-ไ]?.[\u0e30-\u0e3a\u0e47-\u0e4e]*", re.DOTALL)
_PLACE_PREFIXES: Final = ("ตำบล", "อำเภอ", "ต.", "อ.", "บ้าน", "ซอย", "ถนน", "วัด", "โรงเรียน", "ชุมชน", "ห้วย", "คลอง")


class DuplicateIndex:
    """An index of clusters of near-duplicate texts, each represented by one text.

    A new text is compared with at most `_MAX_CANDIDATES` clusters, however many there are.
    """

    def __init__(self) -> None:
        self._texts: dict[str, str] = {}
        self._labels: dict[str, str] = {}
        self._labels_by_ngram: defaultdict[int, list[str]] = defaultdict(list)

    def add(self, text: str, label: str) -> None:
        """Start a cluster with this text and label."""
        normalised = comparable_text(text)
        self._add(normalised, _sketch(normalised), label)

    def place(self, text: str, label: str) -> str:
        """Return the label of the cluster to which a text belongs. If there is none, start one with `label`."""
        from rapidfuzz import fuzz  # most processes never compare

        if (normalised := comparable_text(text)) in self._labels:
            return self._labels[normalised]
        ngrams = _sketch(normalised)
        shared = Counter(chain.from_iterable(self._labels_by_ngram.get(ngram, ()) for ngram in ngrams))
        scores = (
            (fuzz.ratio(normalised, self._texts[candidate]), candidate)
            for candidate, _count in shared.most_common(_MAX_CANDIDATES)
        )
        score, nearest = max(scores, default=(0, ""))
        if score < _MIN_SIMILARITY:
            self._add(normalised, ngrams, label)
        return self._labels.setdefault(normalised, nearest)

    def _add(self, normalised: str, ngrams: list[int], label: str) -> None:
        self._texts[label] = normalised
        self._labels[normalised] = label
        for ngram in ngrams:
            if len(self._labels_by_ngram[ngram]) < _MAX_CLUSTERS_PER_NGRAM:
                self._labels_by_ngram[ngram].append(label)


def mark_differences(texts: Sequence[str], unit: str) -> list[list[tuple[str, str]]]:
    """Split each text into segments, and mark how each segment differs from the other texts.

    `FACT_DIFFERENCE` marks a number, place or negation that some of the texts lack. `WORDING_DIFFERENCE` marks any
    other difference from the first text.
    """
    clean_texts = [mended(text) for text in texts]
    facts = [list(_fact_pattern(unit).finditer(text)) for text in clean_texts]
    facts_per_text = [[fold(match[0]) for match in matches] for matches in facts]
    differing_facts = {
        fact
        for fact in set(chain(*facts_per_text))
        if len({text_facts.count(fact) for text_facts in facts_per_text}) > 1
    }
    segmented = []
    for text, matches in zip(clean_texts, facts, strict=True):
        codes = _difference_codes(clean_texts[0], text)
        for match in matches:
            if fold(match[0]) in differing_facts:
                codes[match.start() : match.end()] = [FACT_DIFFERENCE] * len(match[0])
        segments = groupby(zip(text, codes, strict=True), key=lambda pair: pair[1])
        segmented.append([("".join(character for character, _code in segment), code) for code, segment in segments])
    return segmented


def _difference_codes(first: str, text: str) -> list[str]:
    """Return a code for each character of a text that says how it differs from `first`.

    Vowels and tone marks always get the same code as their consonant.
    """
    from rapidfuzz.distance import Levenshtein

    letters = _LETTER.findall(text)
    starts = [0, *accumulate(map(len, letters))]
    codes = [""] * len(text)
    matched_until = 0
    for block in Levenshtein.editops(_LETTER.findall(first), letters).as_matching_blocks():
        if block.size >= _MIN_MATCH_LENGTH or block.b == 0 or block.b + block.size == len(letters):
            code = (
                FACT_DIFFERENCE
                if text.endswith(_PLACE_PREFIXES, 0, matched_until) and not text.startswith(" ", matched_until)
                else WORDING_DIFFERENCE
            )
            codes[matched_until : starts[block.b]] = [code] * (starts[block.b] - matched_until)
            matched_until = starts[block.b + block.size]
    return codes


def _sketch(normalised: str) -> list[int]:
    """Return the smallest hashes of a text's n-grams. Near-duplicates share most of them."""
    raw = normalised.encode("utf-16-le")
    return sorted(
        {zlib.crc32(raw[offset : offset + _NGRAM_BYTES]) for offset in range(0, max(len(raw) - _NGRAM_BYTES, 0) + 1, 2)}
    )[:_SKETCH_SIZE]


@lru_cache(maxsize=8)
def _fact_pattern(unit: str) -> re.Pattern[str]:
    """Return a pattern that matches numbers, the place names around a unit, and negations."""
    names = {address.split()[0].partition(".")[2] for address in names_within(provinces_overlapping(unit))}
    places = [re.escape(name) for name in sorted(names, key=len, reverse=True) if len(name) > _MIN_MATCH_LENGTH]
    return re.compile(rf"\d+(?:[.,/]\d+)*|(?:{'|'.join([*places, 'ไม่', 'คัดค้าน', 'ยกเลิก'])}){WORD_ENDS}")
