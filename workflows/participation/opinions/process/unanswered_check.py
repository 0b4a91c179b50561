"""Counts a consultation round's opinions, and blocks the plan while one of them is unanswered.

An answer needs a disposition (such as accepted or declined) and a reason.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.models import IS_ADMITTED, Opinion
from saanphaen.workflows.plans.states import Disposition, OpinionState


@dataclass(frozen=True, slots=True)
class OpinionCounts:
    """The number of a round's opinions in each state. Staff pages, public pages and reports all use it."""

    # awaiting moderation
    held: int
    admitted: int
    # rejected by a moderator
    withheld: int
    # by their senders
    withdrawn: int
    # sent late, and kept for the next round
    for_next: int
    unsorted: int  # Without a topic. This and the next four count admitted opinions.
    unanswered: int
    taken: int  # accepted in whole or in part
    # no moderator has decided yet whether the public may read the text
    unreleased: int
    # the public can read the text
    shown: int
    dispositions: Mapping[str | None, int]  # of admitted and held opinions; None counts those without an answer
    ways: Mapping[str, int]  # admitted and held opinions, by channel
    grounds: Mapping[str, int]  # withheld opinions, by the code of the reason

    @property
    def waiting(self) -> int:
        """The number of opinions that an official must still read, to admit them or to publish their text."""
        return self.held + self.unreleased

    @property
    def hidden(self) -> int:
        """The number of admitted opinions whose text an official has decided not to show."""
        return self.admitted - self.shown - self.unreleased

    @property
    def received(self) -> int:
        """The number of opinions received. Late opinions are counted in the next round instead."""
        return self.to_account_for + self.withdrawn

    @property
    def to_account_for(self) -> int:
        """The number of opinions that the unit must account for in public: held, admitted and withheld ones."""
        return self.held + self.admitted + self.withheld


def tally_opinions(session: Session, round_: Round) -> OpinionCounts:
    """Count the opinions of a round, in one statement."""
    admitted_conditions = {
        "unsorted": Opinion.group_id.is_(None),
        "unanswered": Opinion.disposition.is_(None) | (Opinion.reason == ""),
        "taken": Opinion.disposition.in_(ACCEPTING_DISPOSITIONS),
        "unreleased": Opinion.public_text.is_(None),
        "shown": Opinion.public_text != "",
    }
    grouping = (Opinion.way, Opinion.state, Opinion.disposition, Opinion.ground)
    parts = (func.count().filter(IS_ADMITTED, condition).label(name) for name, condition in admitted_conditions.items())
    query = select(*grouping, func.count().label("total"), *parts).where(Opinion.consultation_id == round_.id)
    rows = session.execute(query.group_by(*grouping).order_by(*grouping)).all()
    states = Counter[str]()
    ways = Counter[str]()
    grounds = Counter[str]()
    dispositions = Counter[str | None](dict.fromkeys(Disposition, 0))
    for row in rows:
        states[row.state] += row.total
        if row.state in {OpinionState.IN, OpinionState.HELD}:
            dispositions[row.disposition] += row.total
            ways[row.way] += row.total
        elif row.state == OpinionState.WITHHELD:
            grounds[row.ground] += row.total
    return OpinionCounts(
        held=states[OpinionState.HELD],
        admitted=states[OpinionState.IN],
        withheld=states[OpinionState.WITHHELD],
        withdrawn=states[OpinionState.WITHDRAWN],
        for_next=states[OpinionState.NEXT],
        dispositions=dict(dispositions),
        ways=dict(ways),
        grounds=dict(sorted(grounds.items())),
        **{name: sum(getattr(row, name) for row in rows) for name in admitted_conditions},
    )


def ensure_answered(session: Session, round_: Round, *, allow_accepted_without_reason: bool = False) -> OpinionCounts:
    """Check that all of a round's opinions are answered, and lock it so that none is added before the commit.

    Diagrams that predate the register use `allow_accepted_without_reason`, because their form did not ask for a reason
    for a fully accepted opinion.

    Raises:
        OpinionsUnanswered: An opinion is held, or has no disposition or reason.
    """
    lock_round(session, round_)
    counts = tally_opinions(session, round_)
    if allow_accepted_without_reason and counts.unanswered:
        accepted_without_reason = (IS_ADMITTED, Opinion.disposition == Disposition.ACCEPTED, Opinion.reason == "")
        excused = session.scalars(
            select(func.count()).where(Opinion.consultation_id == round_.id, *accepted_without_reason)
        ).one()
        counts = replace(counts, unanswered=counts.unanswered - excused)
    if counts.held or counts.unanswered:
        raise OpinionsUnanswered(
            f"Expected an answer to every opinion of {round_.key}, but {counts.unanswered} have none and "
            f"{counts.held} are held; settle them in the register.",
            round=round_.key,
            held=counts.held,
            unanswered=counts.unanswered,
        )
    return counts
