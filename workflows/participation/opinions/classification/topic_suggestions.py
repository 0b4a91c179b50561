"""The likeliest topics of a text: its runs of two to four letters against the mean of what people have put in each.

A sample of fixed size stands for the topics, so a page works it out anew and knows a topic as soon as it is named.
"""

from __future__ import annotations

import heapq
import math
from collections import Counter
from collections.abc import Mapping, Sequence
from operator import add, mul
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from engine import fold
from workflows.participation.opinions.rounds import Round
from workflows.plans.models import Opinion, OpinionGroup

_PROPOSED: Final = 3
_MIN_SIMILARITY: Final = 0.1  # cosine; docs/participation/answering-opinions.md gives the measurements
_TOPICS: Final = 300
_SAMPLE: Final = 480
_OF_A_SAMPLE: Final = 250  # signs
_OF_ALL_SAMPLES: Final = 40_000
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


def means_of(session: Session, round_: Round) -> Means:
    """Return the newest topics of a round, each by its name and an equal share of its newest wordings."""
    named = select(OpinionGroup.id, OpinionGroup.topic).filter_by(consultation_id=round_.id)
    named = named.where(OpinionGroup.topic != "").order_by(OpinionGroup.id.desc()).limit(_TOPICS)
    samples = {group_id: [topic] for group_id, topic in session.execute(named)}
    newest = func.max(Opinion.id)
    turn = func.row_number().over(partition_by=Opinion.group_id, order_by=newest.desc())
    ranked = select(newest.label("id"), turn.label("turn")).where(Opinion.group_id.in_(samples))
    chosen = ranked.group_by(Opinion.group_id, Opinion.digest).order_by("turn", newest).limit(_SAMPLE).subquery()
    texts = select(Opinion.group_id, func.substr(Opinion.text, 1, _OF_A_SAMPLE)).join(chosen, chosen.c.id == Opinion.id)
    room = _OF_ALL_SAMPLES
    for group_id, text in session.execute(texts.order_by(chosen.c.turn, chosen.c.id.desc())).all():
        if (room := room - len(text)) < 0:
            break
        samples[group_id].append(text)
    return Means(samples)


def _runs(text: str) -> set[str]:
    plain = "".join(fold(text).split())
    pairs = list(map(add, plain, plain[1:]))
    return {*pairs, *map(add, pairs, plain[2:]), *map(add, pairs, pairs[2:])}
