"""Exports a round's opinions without personal data, and without the texts of those not admitted."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.personal_data.masking import PUBLIC, PUBLIC_ANSWER, mask_around
from saanphaen.workflows.participation.opinions.intake.importing import export_reference
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.access.partner_masking import load_partner_mask
from saanphaen.workflows.plans.models import Opinion, OpinionGroup
from saanphaen.workflows.plans.states import OpinionState


@dataclass(frozen=True, slots=True, kw_only=True)
class ExportedOpinion:
    """One opinion with its answer."""

    id: str
    received: dt.date
    sector: str
    # the subject of the opinion
    about: str = ""
    text: str = ""
    # the `OpinionChannel` through which it was given
    way: str
    state: str
    topic: str = ""
    disposition: str
    reason: str = ""
    passed_to: str = ""
    reply: str = ""


def export_opinions(session: Session, round_: Round) -> Iterator[ExportedOpinion]:
    """Yield all opinions in order of entry. A released opinion has the text that was released."""
    partner_mask = load_partner_mask(session, round_.document.id)
    mask_partners = cache(partner_mask.mask_text)
    mask_text = cache(PUBLIC.mask)
    mask_answer = cache(lambda text: mask_partners(PUBLIC_ANSWER.mask(text)))
    query = select(Opinion, OpinionGroup).outerjoin(OpinionGroup, OpinionGroup.id == Opinion.group_id)
    query = query.where(Opinion.consultation_id == round_.id).order_by(Opinion.id)
    for opinion, group in session.execute(query.execution_options(yield_per=1_000)):
        # With `about`, the subject (`on_what`) is the name of a part of the plan and needs no masking.
        about = opinion.on_what if opinion.about else mask_text(opinion.on_what)
        texts = {"about": about, "text": opinion.public_text or PUBLIC.mask(opinion.text)}
        answer = {"reason": opinion.reason}
        if opinion.public_text == "":  # A drafter has decided that the text must not be shown.
            texts |= {"text": "", "about": about if opinion.about else ""}
        if opinion.group_id:
            texts["topic"] = mask_text(group.topic)
            answer |= {"passed_to": group.passed_to, "reply": group.reply}
        phones = group.office_phones if opinion.group_id else ()
        masked = {name: mask_partners(text) for name, text in texts.items()}
        masked |= {name: mask_around(text, phones, mask_answer) for name, text in answer.items()}
        yield ExportedOpinion(
            id=export_reference(round_, opinion.id),
            received=day_of(opinion.given_at),
            sector=opinion.sector,
            way=opinion.way,
            state=opinion.state,
            disposition=opinion.disposition or "",
            **(masked if opinion.state == OpinionState.IN else {}),
        )
