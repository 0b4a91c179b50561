"""Opinions that tasks bring into the register: those of an invited office, and those in the minutes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.form_values import code, rows, text
from workflows.participation.opinions.register import NewOpinion, enter
from workflows.participation.opinions.rounds import Round
from workflows.plans.consultation.consultations import BEFORE, MEETING
from workflows.plans.models import Opinion
from workflows.plans.states import OpinionState, Sector, Way

_TAKEN_BACK: Final = "minutes taken back:"


def keep_written(
    session: Session, round_: Round, opinions: object, party: Mapping[str, object], now: dt.datetime
) -> None:
    """Keep what an invited office has written."""
    who = {"speaker": party.get("name"), "sector": party.get("sector")}
    said = [_read({**row, **who}, Way.INVITED, BEFORE, now) for row in rows(opinions) if text(row, "text")]
    enter(session, round_, said)


def keep_spoken(session: Session, round_: Round, opinions: object, now: dt.datetime) -> None:
    """Keep what was said in the meeting; words that minutes had before they were taken back keep group and answer."""
    earlier: dict[str, list[Opinion]] = {}
    for one in _spoken(session, round_):
        if (one.once or "").startswith(_TAKEN_BACK):
            earlier.setdefault(one.text, []).append(one)
    new = []
    for said in (_read(row, Way.MEETING, MEETING, now) for row in rows(opinions) if text(row, "text")):
        if same := earlier.get(said.text):
            kept = same.pop(0)
            kept.sector, kept.speaker, kept.on_what, kept.once = said.sector, said.speaker, said.on_what, None
        else:
            new.append(said)
    enter(session, round_, new)
    for struck in (one for same in earlier.values() for one in same):
        session.delete(struck)


def drop_spoken(session: Session, round_: Round) -> None:
    """Forget the opinions of minutes that are taken back; those that were worked on wait for the next minutes."""
    for one in _spoken(session, round_):
        if one.group_id is None and one.public_text is None and one.state == OpinionState.IN:
            session.delete(one)
        else:
            one.once = f"{_TAKEN_BACK}{one.id}"


def _spoken(session: Session, round_: Round) -> Collection[Opinion]:
    wanted = select(Opinion).where(Opinion.consultation_id == round_.id, Opinion.channel == MEETING)
    return session.scalars(wanted.order_by(Opinion.id)).all()


def _read(row: Mapping[str, object], way: Way, channel: str, now: dt.datetime) -> NewOpinion:
    return NewOpinion(
        text=text(row, "text"),
        way=way,
        channel=channel,
        given_at=now,
        sector=code(Sector, row.get("sector")),
        speaker=text(row, "speaker"),
        on_what=text(row, "on_what"),
    )
