"""Notifies offices that their opinions on a draft have been answered, once for each round and correction."""

from __future__ import annotations

import datetime as dt
from collections import Counter

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.muting import withdraw
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.plans.access.partner_masking import PartnerMask, load_partner_mask
from saanphaen.workflows.plans.consultation.consultations import invitations_of, office_positions_by_name
from saanphaen.workflows.plans.models import Consultation, Document, Opinion
from saanphaen.workflows.plans.states import OpinionState


def notify_opinions_answered(
    session: Session, consultation: Consultation, document: Document, *, now: dt.datetime
) -> set[str]:
    """Notify each invited office that has an inbox and gave opinions. Return the names of those that were reached."""
    is_settled = Opinion.disposition.is_not(None) | (Opinion.state == OpinionState.WITHHELD)
    return _notify_offices(session, consultation, document, is_settled, key=_notification_key(consultation), now=now)


def notify_answers_corrected(
    session: Session,
    consultation: Consultation,
    document: Document,
    correction_id: int,
    is_corrected: ColumnElement[bool],
    *,
    now: dt.datetime,
) -> set[str]:
    """Notify the offices whose opinions have got another answer. Return the names of those that were reached."""
    return _notify_offices(
        session, consultation, document, is_corrected, key=f"answer corrected:{correction_id}", now=now
    )


def _notify_offices(
    session: Session,
    consultation: Consultation,
    document: Document,
    condition: ColumnElement[bool],
    *,
    key: str,
    now: dt.datetime,
) -> set[str]:
    offices = office_positions_by_name(invitations_of(session, consultation))
    opinions_by_position: dict[str, list[Opinion]] = {}
    query = select(Opinion).where(Opinion.consultation_id == consultation.id, Opinion.speaker.in_(offices))
    for opinion in session.scalars(query.where(condition).order_by(Opinion.id)):
        opinions_by_position.setdefault(offices[opinion.speaker], []).append(opinion)
    mask = load_partner_mask(session, document.id)
    holders = list(holders_of_any(session, opinions_by_position, now))
    notices = {
        holder.person: Notice(
            person_id=holder.person,
            kind=MessageKind.OPINION_ANSWERED,
            key=key,
            facts={"business_key": document.plan_key, "group": holder.position, "as": "concerned"}
            | _summarize_answers(opinions_by_position[holder.position], mask),
        )
        for holder in holders
    }
    notify(session, list(notices.values()), now=now)
    return {opinion.speaker for holder in holders for opinion in opinions_by_position[holder.position]}


def withdraw_answer_notifications(session: Session, consultation: Consultation, *, now: dt.datetime) -> None:
    """Withdraw the notifications about answers that were undone. New answers are notified again."""
    offices = office_positions_by_name(invitations_of(session, consultation)).values()
    people = {holder.person for holder in holders_of_any(session, offices, now)}
    withdraw(session, people, _notification_key(consultation), now=now)


def _notification_key(consultation: Consultation) -> str:
    return f"answered:{consultation.id}"


def _summarize_answers(opinions: list[Opinion], mask: PartnerMask) -> dict[str, object]:
    counts = Counter(opinion.disposition or opinion.state for opinion in opinions)
    reason = mask.mask_text(opinions[0].reason) if len(opinions) == 1 else ""
    facts: dict[str, object] = {"answers": dict(counts), "reason": reason}
    return facts | {"corrected": True} if opinions[0].corrected_at else facts
