"""The register of a round as it may leave the office: nothing of persons, and no words that are not let in."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import PUBLIC, PUBLIC_ANSWER
from workflows.participation.opinions.intake.importing import mark_of
from workflows.participation.opinions.rounds import Round
from workflows.plans.access.partner_masking import veil_of
from workflows.plans.models import Opinion, OpinionGroup
from workflows.plans.states import OpinionState


@dataclass(frozen=True, slots=True, kw_only=True)
class Exported:
    """One opinion with its answer."""

    id: str
    received: dt.date
    sector: str
    about: str = ""
    text: str = ""
    way: str
    state: str
    topic: str = ""
    disposition: str
    reason: str = ""
    passed_to: str = ""
    reply: str = ""


def exported(session: Session, round_: Round) -> Iterator[Exported]:
    """Yield all opinions in the order in which they entered; a released text comes as it was released."""
    names = veil_of(session, round_.document.id)
    shown, typed, answer = cache(names.over), cache(PUBLIC.mask), cache(PUBLIC_ANSWER.mask)
    wanted = select(Opinion, OpinionGroup).outerjoin(OpinionGroup, OpinionGroup.id == Opinion.group_id)
    wanted = wanted.where(Opinion.consultation_id == round_.id).order_by(Opinion.id)
    for one, group in session.execute(wanted.execution_options(yield_per=1_000)):
        about = one.on_what if one.about else typed(one.on_what)
        said = {"about": about, "text": one.public_text or PUBLIC.mask(one.text), "reason": answer(one.reason)}
        if one.public_text == "":  # a person has read it, and it is not to be shown
            said |= {"text": "", "about": about if one.about else ""}
        if one.group_id:
            said |= {"topic": typed(group.topic), "passed_to": answer(group.passed_to), "reply": answer(group.reply)}
        yield Exported(
            id=mark_of(round_, one.id), received=day_of(one.given_at), sector=one.sector, way=one.way, state=one.state,
            disposition=one.disposition or "",
            **{name: shown(text) for name, text in said.items() if one.state == OpinionState.IN},
        )  # fmt: skip
