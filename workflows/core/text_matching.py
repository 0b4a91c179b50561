"""Finds the topics that a text resembles, by comparing runs of two to four letters."""

from __future__ import annotations

import heapq
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from operator import add, mul
from typing import Final

from engine import fold

_PROPOSED: Final = 3
_MIN_SIMILARITY: Final = 0.1  # cosine; docs/participation/opinions.md gives the measurements
_OF_A_TEXT: Final = 1000


class Means:
    """Topics as the texts that stand for them; a run that few texts have weighs more."""

    def __init__(self, samples: Mapping[int, Sequence[str]]) -> None:
        self._counts: dict[int, Counter[str]] = {topic: Counter() for topic in samples}
        spread: Counter[str] = Counter()
        for topic, texts in samples.items():
            for runs in map(_runs, texts):
                self._counts[topic].update(runs)
                spread.update(runs)
        total = sum(map(len, samples.values()))
        by_spread = [math.log((total + 1) / max(count, 1)) for count in range(total + 1)]
        self._weights = dict(zip(spread, map(by_spread.__getitem__, spread.values()), strict=True))
        self._unseen_weight = by_spread[0]
        self._lengths = {
            topic: math.hypot(*map(mul, counts.values(), map(self._weights.__getitem__, counts)))
            for topic, counts in self._counts.items()
        }

    def likeliest(self, text: str) -> list[int]:
        """Return up to three topics that are close to the text, the closest first."""
        runs = _runs(text[:_OF_A_TEXT])
        weights = {run: self._weights[run] ** 2 for run in runs & self._weights.keys()}
        length = math.sqrt(math.fsum(weights.values()) + (len(runs) - len(weights)) * self._unseen_weight**2)
        scores = {
            topic: math.fsum(map(mul, map(counts.__getitem__, both), map(weights.__getitem__, both)))
            for topic, counts in self._counts.items()
            if (both := counts.keys() & weights.keys())
        }
        close = [topic for topic, score in scores.items() if score >= _MIN_SIMILARITY * length * self._lengths[topic]]
        return heapq.nlargest(_PROPOSED, close, key=lambda topic: scores[topic] / self._lengths[topic])


def _runs(text: str) -> set[str]:
    plain = "".join(fold(text).split())
    pairs = list(map(add, plain, plain[1:]))
    return {*pairs, *map(add, pairs, plain[2:]), *map(add, pairs, pairs[2:])}
