"""The one way by which opinions enter a round, however they came."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, fields
from typing import Final

from sqlalchemy import case, select, update
from sqlalchemy.orm import Session

from workflows.imports.readers.values.opinion_hashes import digest_of
from workflows.participation.opinions.errors import OpinionRefused, RoundNotOpen
from workflows.participation.opinions.rounds import Round, lock
from workflows.plans.models import Consultation, Document, Opinion
from workflows.plans.states import OpinionState, Way

LONGEST: Final = 5000


@dataclass(frozen=True, slots=True, kw_only=True)
class NewOpinion:
    """What enters; the columns of `Opinion` explain the fields."""

    text: str
    way: Way
    channel: str
    given_at: dt.datetime
    state: OpinionState = OpinionState.IN
    sector: str = ""
    speaker: str = ""
    on_what: str = ""
    about: str | None = None
    passage: int | None = None
    area: str = ""
    once: str | None = None
    held_for: str = ""
    burst: str = ""
    entered_by: str | None = None


def enter(session: Session, round_: Round, new: Sequence[NewOpinion]) -> list[Opinion]:
    """Keep opinions as they were written; the caller has asked the policy, and whether `once` is known.

    Raises:
        RoundNotOpen: The answers are closed, and one is not meant for the next round.
        OpinionRefused: A text is empty or too long.
    """
    lock(session, round_, shared=True)
    if not round_.takes_opinions and any(one.state != OpinionState.NEXT for one in new):
        raise RoundNotOpen(round=round_.key)
    for one in new:
        if not one.text.strip() or len(one.text) > LONGEST:
            raise OpinionRefused(f"Expected a text of 1 to {LONGEST} signs, but got {len(one.text)}.", field="text")
    of_round = {"consultation_id": round_.id, "edition": round_.consultation.edition_number, "reason": ""}
    names = [field.name for field in fields(NewOpinion)]
    rows = [
        Opinion(**{name: getattr(one, name) for name in names}, **of_round, digest=digest_of(one.text)) for one in new
    ]
    session.add_all(rows)
    session.flush()
    return rows


def carry_in(session: Session, round_: Round) -> None:
    """Take over what came too late for the unit's earlier rounds; what was doubtful then is held now."""
    of_unit = select(Consultation.id).join(Document).where(Document.unit == round_.document.unit)
    waiting = (Opinion.consultation_id.in_(of_unit), Opinion.state == OpinionState.NEXT)
    state = case((Opinion.held_for == "", OpinionState.IN.value), else_=OpinionState.HELD.value)
    once = case((Opinion.channel != "site", Opinion.once))  # the ticket of a form is that of one round
    moved = {"consultation_id": round_.id, "state": state, "passage": None, "once": once}
    session.execute(update(Opinion).where(*waiting).values(moved))
