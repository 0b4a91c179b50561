"""Publishing the answers of a round."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from engine import Actor
from workflows.opinions.gate import tally
from workflows.opinions.models import OpinionAct
from workflows.opinions.rounds import Round


def publish(session: Session, round_: Round, *, edition: int | None, actor: Actor, now: dt.datetime) -> None:
    """Make the answers final and public, with the edition that came of them; the caller has asked the gate."""
    held = round_.consultation
    held.published_at, held.amended_number = now, edition if edition != held.edition_number else None
    by = {"actor": actor.id, "capacity": actor.capacity, "at": now}
    count = tally(session, round_).admitted
    session.add(OpinionAct(consultation_id=round_.id, act="published", count=count, text="", **by))
    session.flush()
