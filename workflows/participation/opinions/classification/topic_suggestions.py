"""Suggests topics for an opinion by comparing its text with the opinions that each topic already has.

The text's n-grams of two to four characters are compared with the mean of each topic. The topics are represented by a
sample of fixed size, so each request can recalculate the means, and a new topic is suggested immediately.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.text_matching import TopicMatcher
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.models import Opinion, OpinionGroup

_MAX_TOPICS: Final = 300
_MAX_SAMPLES: Final = 480
_MAX_SAMPLE_LENGTH: Final = 250  # characters
_MAX_TOTAL_LENGTH: Final = 40_000


def build_topic_model(session: Session, round_: Round) -> TopicMatcher:
    """Return the means of a round's newest topics, each from its name and an equal share of its newest texts."""
    topics = select(OpinionGroup.id, OpinionGroup.topic).filter_by(consultation_id=round_.id)
    topics = topics.where(OpinionGroup.topic != "").order_by(OpinionGroup.id.desc()).limit(_MAX_TOPICS)
    samples = {group_id: [topic] for group_id, topic in session.execute(topics)}
    newest = func.max(Opinion.id)
    rank = func.row_number().over(partition_by=Opinion.group_id, order_by=newest.desc())
    ranked = select(newest.label("id"), rank.label("turn")).where(Opinion.group_id.in_(samples))
    chosen = ranked.group_by(Opinion.group_id, Opinion.digest).order_by("turn", newest).limit(_MAX_SAMPLES).subquery()
    texts = select(Opinion.group_id, func.substr(Opinion.text, 1, _MAX_SAMPLE_LENGTH)).join(
        chosen, chosen.c.id == Opinion.id
    )
    remaining_length = _MAX_TOTAL_LENGTH
    for group_id, text in session.execute(texts.order_by(chosen.c.turn, chosen.c.id.desc())).all():
        remaining_length -= len(text)
        if remaining_length < 0:
            break
        assert group_id is not None  # Only the opinions in a topic were ranked.
        samples[group_id].append(text)
    return TopicMatcher(samples)
