"""Notifies offices that their opinions on a draft have been answered, with one message per round."""

from __future__ import annotations

import datetime as dt
from collections import Counter

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.muting import withdraw
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.access.partner_masking import PartnerMask, load_partner_mask
from saanphaen.workflows.plans.consultation.consultations import invitations_of, office_positions_by_name
from saanphaen.workflows.plans.models import Consultation, Document, Opinion


def notify_opinions_answered(
    session: Session, consultation: Consultation, document: Document, *, now: dt.datetime
) -> None:
    """Notify each invited office that has an inbox and gave opinions before or at the meeting."""
    offices = office_positions_by_name(invitations_of(session, consultation))
    opinions_by_position: dict[str, list[Opinion]] = {}
    query = select(Opinion).where(Opinion.consultation_id == consultation.id, Opinion.speaker.in_(offices))
    for opinion in session.scalars(query.where(Opinion.disposition.is_not(None)).order_by(Opinion.id)):
        opinions_by_position.setdefault(offices[opinion.speaker], []).append(opinion)
    mask = load_partner_mask(session, document.id)
    notices = {
        holder.person: Notice(
            person_id=holder.person,
            kind=MessageKind.OPINION_ANSWERED,
            key=_notification_key(consultation),
            facts={"business_key": document.plan_key, "group": holder.position, "as": "concerned"}
            | _summarize_answers(opinions_by_position[holder.position], mask),
        )
        for holder in holders_of_any(session, opinions_by_position, now)
    }
    notify(session, list(notices.values()), now=now)


def withdraw_answer_notifications(session: Session, consultation: Consultation, *, now: dt.datetime) -> None:
    """Withdraw the notifications about answers that were undone. New answers are notified again."""
    offices = office_positions_by_name(invitations_of(session, consultation)).values()
    people = {holder.person for holder in holders_of_any(session, offices, now)}
    withdraw(session, people, _notification_key(consultation), now=now)


def _notification_key(consultation: Consultation) -> str:
    return f"answered:{consultation.id}"


def _summarize_answers(opinions: list[Opinion], mask: PartnerMask) -> dict[str, object]:
    counts = Counter(str(opinion.disposition) for opinion in opinions)
    return {"answers": dict(counts), "reason": mask.mask_text(opinions[0].reason) if len(opinions) == 1 else ""}
