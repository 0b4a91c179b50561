"""The likeliest topics of a text: its runs of two to four letters against the mean of what people have put in each.

A sample of fixed size stands for the topics, so a page works it out anew and knows a topic as soon as it is named.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.core.text_matching import Means
from workflows.participation.opinions.rounds import Round
from workflows.plans.models import Opinion, OpinionGroup

_TOPICS: Final = 300
_SAMPLE: Final = 480
_OF_A_SAMPLE: Final = 250  # signs
_OF_ALL_SAMPLES: Final = 40_000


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
