"""Finds the topics that a text resembles, by comparing n-grams of two to four characters."""

from __future__ import annotations

import heapq
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from operator import add, mul
from typing import Final

from saanphaen.engine import fold

_MAX_SUGGESTIONS: Final = 3
_MIN_SIMILARITY: Final = 0.1  # cosine
_MAX_TEXT_LENGTH: Final = 1000


class TopicMatcher:
    """Represents each topic by the n-grams of its sample texts. Rare n-grams weigh more (TF-IDF)."""

    def __init__(self, samples: Mapping[int, Sequence[str]]) -> None:
        self._counts: dict[int, Counter[str]] = {topic: Counter() for topic in samples}
        document_frequency: Counter[str] = Counter()
        for topic, texts in samples.items():
            for ngrams in map(_extract_ngrams, texts):
                self._counts[topic].update(ngrams)
                document_frequency.update(ngrams)
        total = sum(map(len, samples.values()))
        # The inverse document frequency of an n-gram, indexed by the number of samples that contain it.
        weight_by_frequency = [math.log((total + 1) / max(count, 1)) for count in range(total + 1)]
        self._weights = dict(
            zip(document_frequency, map(weight_by_frequency.__getitem__, document_frequency.values()), strict=True)
        )
        self._unseen_weight = weight_by_frequency[0]
        self._vector_lengths = {
            topic: math.hypot(*map(mul, counts.values(), map(self._weights.__getitem__, counts)))
            for topic, counts in self._counts.items()
        }

    def closest_topics(self, text: str) -> list[int]:
        """Return up to three topics that are close to the text, the closest first."""
        ngrams = _extract_ngrams(text[:_MAX_TEXT_LENGTH])
        weights = {ngram: self._weights[ngram] ** 2 for ngram in ngrams & self._weights.keys()}
        length = math.sqrt(math.fsum(weights.values()) + (len(ngrams) - len(weights)) * self._unseen_weight**2)
        # A score is the dot product of the weighted vectors of the text and a topic.
        scores = {
            topic: math.fsum(map(mul, map(counts.__getitem__, shared), map(weights.__getitem__, shared)))
            for topic, counts in self._counts.items()
            if (shared := counts.keys() & weights.keys())
        }
        close = [
            topic for topic, score in scores.items() if score >= _MIN_SIMILARITY * length * self._vector_lengths[topic]
        ]
        return heapq.nlargest(_MAX_SUGGESTIONS, close, key=lambda topic: scores[topic] / self._vector_lengths[topic])


def _extract_ngrams(text: str) -> set[str]:
    """Return all sequences of two, three and four characters in the normalised text, ignoring spaces."""
    plain = "".join(fold(text).split())
    pairs = list(map(add, plain, plain[1:]))
    return {*pairs, *map(add, pairs, plain[2:]), *map(add, pairs, pairs[2:])}
