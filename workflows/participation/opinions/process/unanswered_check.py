"""Counts a round's opinions, and blocks the plan while an opinion has no disposition or reason."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.participation.opinions.errors import OpinionsUnanswered
from workflows.participation.opinions.rounds import Round, lock_round
from workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from workflows.plans.models import IS_ADMITTED, Opinion
from workflows.plans.states import Disposition, OpinionState


@dataclass(frozen=True, slots=True)
class OpinionCounts:
    """The number of a round's opinions in each state. Staff pages, public pages and reports all use it."""

    held: int
    admitted: int
    withheld: int
    withdrawn: int
    for_next: int
    unsorted: int  # This and the next four count admitted opinions.
    unanswered: int
    taken: int  # accepted in whole or in part
    unreleased: int
    shown: int
    dispositions: Mapping[str | None, int]  # of admitted and held opinions; None counts those without an answer
    ways: Mapping[str, int]  # admitted and held opinions, by channel
    grounds: Mapping[str, int]  # of withheld opinions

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


def ensure_answered(session: Session, round_: Round, *, accepts_bare: bool = False) -> OpinionCounts:
    """Check that all of a round's opinions are answered, and lock it so that none is added before the commit.

    With `accepts_bare`, a fully accepted opinion needs no reason, as in diagrams that predate the register.

    Raises:
        OpinionsUnanswered: An opinion is held, or has no disposition or reason.
    """
    lock_round(session, round_)
    counts = tally_opinions(session, round_)
    if accepts_bare and counts.unanswered:
        bare = (IS_ADMITTED, Opinion.disposition == Disposition.ACCEPTED, Opinion.reason == "")
        excused = session.scalars(select(func.count()).where(Opinion.consultation_id == round_.id, *bare)).one()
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
