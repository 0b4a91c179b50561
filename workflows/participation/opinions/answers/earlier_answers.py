"""Reads the corrections of a round's published answers, and works out what the answers were before them."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.models import AnswerCorrection
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import Opinion, OpinionGroup


@dataclass(frozen=True, slots=True)
class EarlierReport:
    """How a round's report differed before some of its corrections. Topics are given by their IDs."""

    answers: dict[int, AnswerCorrection] = field(default_factory=dict)
    extra_opinions: Counter[int] = field(default_factory=Counter)  # negative for a topic that had fewer
    missing_topics: set[int] = field(default_factory=set)

    def extra_dispositions(self, session: Session) -> Counter[str | None]:
        """Return how many more opinions had each disposition."""
        extra = Counter[str | None]()
        if group_ids := {*self.answers, *self.extra_opinions}:
            size = select(func.count()).where(Opinion.group_id == OpinionGroup.id).scalar_subquery()
            for group, count in session.execute(select(OpinionGroup, size).where(OpinionGroup.id.in_(group_ids))):
                extra[group.disposition] -= count
                if group.id not in self.missing_topics:
                    earlier = self.answers.get(group.id) or group
                    extra[earlier.disposition] += count + self.extra_opinions[group.id]
        return extra


def list_corrections(session: Session, round_: Round) -> Sequence[AnswerCorrection]:
    """Return a round's corrections, the newest first."""
    if not round_.consultation.published_at:
        return ()
    query = select(AnswerCorrection).filter_by(consultation_id=round_.id)
    return session.scalars(query.order_by(AnswerCorrection.id.desc())).all()


def report_before(corrections: Sequence[AnswerCorrection], moment: dt.datetime | None) -> EarlierReport:
    """Undo the corrections from a moment on. Without a moment, undo none."""
    report = EarlierReport()
    for correction in (later for later in corrections if moment and later.at >= moment):
        if correction.opinion_id is None:
            report.answers[correction.group_id] = correction
            continue
        report.extra_opinions[correction.group_id] -= 1
        report.extra_opinions[correction.earlier_group_id] += 1
        if correction.opens_topic:
            report.missing_topics.add(correction.group_id)
    return report


def corrections_of_opinion(corrections: Sequence[AnswerCorrection], opinion: Opinion) -> Iterator[AnswerCorrection]:
    """Yield the moves of an opinion, and the corrections of each topic while the opinion was in it."""
    group_id = opinion.group_id
    for correction in corrections:
        if correction.group_id == group_id and correction.opinion_id in {None, opinion.id}:
            group_id = correction.earlier_group_id
            yield correction
