"""The gate: no plan goes on while an opinion is without disposition or reason."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.participation.opinions.errors import OpinionsUnanswered
from workflows.participation.opinions.rounds import Round, lock
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.models import IS_IN, Opinion
from workflows.plans.states import Disposition, OpinionState


@dataclass(frozen=True, slots=True)
class Tally:
    """How many opinions of a round are in each state. Staff pages, public pages and reports all show these."""

    held: int
    admitted: int
    withheld: int
    withdrawn: int
    for_next: int
    unsorted: int  # This and the next four count admitted opinions.
    unanswered: int
    taken: int
    unreleased: int
    shown: int
    dispositions: Mapping[str | None, int]  # of admitted and held opinions; None counts those without an answer
    ways: Mapping[str, int]  # of admitted and held opinions
    grounds: Mapping[str, int]  # of withheld opinions

    @property
    def waiting(self) -> int:
        """How many wait for an official to read them, either to admit them or to publish their text."""
        return self.held + self.unreleased

    @property
    def hidden(self) -> int:
        """How many admitted texts an official has read and decided not to show."""
        return self.admitted - self.shown - self.unreleased

    @property
    def received(self) -> int:
        """How many have come in. Those that wait for the next round are counted there."""
        return self.to_account_for + self.withdrawn

    @property
    def to_account_for(self) -> int:
        """How many somebody has to stand for before the public."""
        return self.held + self.admitted + self.withheld


def tally(session: Session, round_: Round) -> Tally:
    """Count the opinions of a round, in one statement."""
    of_admitted = {
        "unsorted": Opinion.group_id.is_(None),
        "unanswered": Opinion.disposition.is_(None) | (Opinion.reason == ""),
        "taken": Opinion.disposition.in_(TAKEN),
        "unreleased": Opinion.public_text.is_(None),
        "shown": Opinion.public_text != "",
    }
    by = (Opinion.way, Opinion.state, Opinion.disposition, Opinion.ground)
    parts = (func.count().filter(IS_IN, one).label(name) for name, one in of_admitted.items())
    wanted = select(*by, func.count().label("total"), *parts).where(Opinion.consultation_id == round_.id)
    rows = session.execute(wanted.group_by(*by).order_by(*by)).all()
    states, ways, grounds = Counter[str](), Counter[str](), Counter[str]()
    dispositions = Counter[str | None](dict.fromkeys(Disposition, 0))
    for row in rows:
        states[row.state] += row.total
        if row.state in {OpinionState.IN, OpinionState.HELD}:
            dispositions[row.disposition] += row.total
            ways[row.way] += row.total
        elif row.state == OpinionState.WITHHELD:
            grounds[row.ground] += row.total
    return Tally(
        held=states[OpinionState.HELD],
        admitted=states[OpinionState.IN],
        withheld=states[OpinionState.WITHHELD],
        withdrawn=states[OpinionState.WITHDRAWN],
        for_next=states[OpinionState.NEXT],
        dispositions=dict(dispositions),
        ways=dict(ways),
        grounds=dict(sorted(grounds.items())),
        **{name: sum(getattr(row, name) for row in rows) for name in of_admitted},
    )


def ensure_answered(session: Session, round_: Round, *, accepts_bare: bool = False) -> Tally:
    """Lock a round, so that nothing enters until the commit, and see that all in it is answered.

    With `accepts_bare` what is wholly accepted needs no reason, as in the form of diagrams from before the register.

    Raises:
        OpinionsUnanswered: One is held, or lacks its disposition or reason.
    """
    lock(session, round_)
    found = tally(session, round_)
    if accepts_bare and found.unanswered:
        bare = (IS_IN, Opinion.disposition == Disposition.ACCEPTED, Opinion.reason == "")
        excused = session.scalars(select(func.count()).where(Opinion.consultation_id == round_.id, *bare)).one()
        found = replace(found, unanswered=found.unanswered - excused)
    if found.held or found.unanswered:
        raise OpinionsUnanswered(
            f"Expected an answer to every opinion of {round_.key}, but {found.unanswered} have none and "
            f"{found.held} are held; settle them in the register.",
            round=round_.key,
            held=found.held,
            unanswered=found.unanswered,
        )
    return found
