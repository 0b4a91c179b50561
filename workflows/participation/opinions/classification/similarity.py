"""Which texts are near copies of each other, and where they differ."""

from __future__ import annotations

import re
import zlib
from collections import Counter, defaultdict
from collections.abc import Sequence
from functools import lru_cache
from itertools import accumulate, chain, groupby
from typing import Final

from engine import fold, mended
from workflows.core.personal_data.patterns import WORD_ENDS
from workflows.imports.readers.values.areas import names_within
from workflows.imports.readers.values.opinion_hashes import compared
from workflows.organization.geography import provinces_around

FACT: Final = "fact"
WORDS: Final = "words"

_ALIKE: Final = 75  # of 100
_RUN: Final = 10  # bytes: five letters
_SKETCH: Final = 32
_COMMON: Final = 60  # a run that so many sets have tells nothing of further ones
_CANDIDATES: Final = 12
_CHANCE: Final = 3  # fewer equal letters in a row are equal by chance
_LETTER: Final = re.compile(r"[เ-ไ]?.[\u0e30-\u0e3a\u0e47-\u0e4e]*", re.DOTALL)
_BEFORE_A_PLACE: Final = ("ตำบล", "อำเภอ", "ต.", "อ.", "บ้าน", "ซอย", "ถนน", "วัด", "โรงเรียน", "ชุมชน", "ห้วย", "คลอง")


class Sets:
    """Sets of near copies, each known by one text; a new text is compared with a dozen, however many there are."""

    def __init__(self) -> None:
        self._texts: dict[str, str] = {}
        self._labels: dict[str, str] = {}
        self._by_run: defaultdict[int, list[str]] = defaultdict(list)

    def add(self, text: str, label: str) -> None:
        """Begin a set."""
        plain = compared(text)
        self._add(plain, _sketch(plain), label)

    def place(self, text: str, label: str) -> str:
        """Return the label of the set that a text is a copy in; where there is none, it begins one with this label."""
        from rapidfuzz import fuzz  # most processes never compare

        if (plain := compared(text)) in self._labels:
            return self._labels[plain]
        runs = _sketch(plain)
        shared = Counter(chain.from_iterable(self._by_run.get(run, ()) for run in runs))
        near = ((fuzz.ratio(plain, self._texts[one]), one) for one, _count in shared.most_common(_CANDIDATES))
        score, nearest = max(near, default=(0, ""))
        if score < _ALIKE:
            self._add(plain, runs, label)
        return self._labels.setdefault(plain, nearest)

    def _add(self, plain: str, runs: list[int], label: str) -> None:
        self._texts[label], self._labels[plain] = plain, label
        for run in runs:
            if len(self._by_run[run]) < _COMMON:
                self._by_run[run].append(label)


def differences(texts: Sequence[str], unit: str) -> list[list[tuple[str, str]]]:
    """Cut texts into pieces: `FACT` is a number, place or "not" that some lack; `WORDS` differ from the first text."""
    seen = [mended(text) for text in texts]
    facts = [list(_facts(unit).finditer(text)) for text in seen]
    said = [[fold(one[0]) for one in its] for its in facts]
    spread = {fact for fact in set(chain(*said)) if len({its.count(fact) for its in said}) > 1}
    cut = []
    for text, its in zip(seen, facts, strict=True):
        codes = _against(seen[0], text)
        for one in (one for one in its if fold(one[0]) in spread):
            codes[one.start() : one.end()] = [FACT] * len(one[0])
        runs = groupby(zip(text, codes, strict=True), key=lambda pair: pair[1])
        cut.append([("".join(sign for sign, _code in run), code) for code, run in runs])
    return cut


def _against(first: str, text: str) -> list[str]:
    """Return a code for each sign of a text; no vowel or tone is parted from its letter."""
    from rapidfuzz.distance import Levenshtein

    letters = _LETTER.findall(text)
    starts, codes, done = [0, *accumulate(map(len, letters))], [""] * len(text), 0
    for block in Levenshtein.editops(_LETTER.findall(first), letters).as_matching_blocks():
        if block.size >= _CHANCE or block.b == 0 or block.b + block.size == len(letters):
            code = FACT if text.endswith(_BEFORE_A_PLACE, 0, done) and not text.startswith(" ", done) else WORDS
            codes[done : starts[block.b]] = [code] * (starts[block.b] - done)
            done = starts[block.b + block.size]
    return codes


def _sketch(plain: str) -> list[int]:
    """Return a sample of a text's runs of letters that its copies mostly share."""
    raw = plain.encode("utf-16-le")
    return sorted({zlib.crc32(raw[at : at + _RUN]) for at in range(0, max(len(raw) - _RUN, 0) + 1, 2)})[:_SKETCH]


@lru_cache(maxsize=8)
def _facts(unit: str) -> re.Pattern[str]:
    names = {address.split()[0].partition(".")[2] for address in names_within(provinces_around(unit))}
    places = [re.escape(name) for name in sorted(names, key=len, reverse=True) if len(name) > _CHANCE]
    return re.compile(rf"\d+(?:[.,/]\d+)*|(?:{'|'.join([*places, 'ไม่', 'คัดค้าน', 'ยกเลิก'])}){WORD_ENDS}")
