"""Lets a planner confirm which phone numbers in an answer are an office's. All others stay masked."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.personal_data.masking import STAFF
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind
from saanphaen.workflows.participation.opinions.answers.groups import get_group
from saanphaen.workflows.participation.opinions.rounds import Round, check_drafter, lock_round, record_action
from saanphaen.workflows.plans.models import OpinionGroup

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def phones_in(*texts: str) -> list[str]:
    """Return the phone numbers that are written on one line of these texts, each once."""
    parts = (part for text in texts for part in STAFF.split_by_data_kind(text))
    return list(dict.fromkeys(piece for piece, kind in parts if kind == PersonalNumberKind.PHONE and "\n" not in piece))


def phones_in_answer(group: OpinionGroup) -> list[str]:
    """Return the phone numbers in a topic's answer and in its office's reply."""
    return phones_in(group.reason, group.passed_to, group.reply)


def public_phones(group: OpinionGroup) -> list[str]:
    """Return the confirmed numbers that a topic's answer still has. Only these are exempt on public pages."""
    confirmed = group.office_phones
    return [phone for phone in phones_in_answer(group) if phone in confirmed] if confirmed else []


def has_unconfirmed_phones(group: OpinionGroup) -> bool:
    """Return whether a topic's answer has a phone number that its readers will not see."""
    return not set(phones_in_answer(group)) <= set(group.office_phones)


def topics_awaiting_phone_check(session: Session, round_: Round) -> list[int]:
    """Return the IDs of the offices' topics whose answers have phone numbers, of which no planner has confirmed any.

    A planner is asked when saving an answer, but an office cannot confirm its own numbers.
    """
    query = select(OpinionGroup).where(OpinionGroup.consultation_id == round_.id, OpinionGroup.owner != "")
    topics = session.scalars(query.order_by(OpinionGroup.id))
    return [topic.id for topic in topics if phones_in_answer(topic) and not public_phones(topic)]


def office_phones_of_round(session: Session, round_: Round) -> list[str]:
    """Return the confirmed numbers of all of a round's answers."""
    query = select(OpinionGroup).where(OpinionGroup.consultation_id == round_.id, OpinionGroup.confirmed_phones != "")
    return [phone for group in session.scalars(query) for phone in public_phones(group)]


def confirm_office_phones(uow: UnitOfWork, round_: Round, group_id: int, phones: Collection[str]) -> bool:
    """Show these numbers of an answer and mask its others, even after publication. Return whether anything changed.

    Raises:
        NotAuthorized: The actor is not a drafter.
    """
    check_drafter(uow, round_)
    lock_round(uow.session, round_)
    group = get_group(uow.session, round_, group_id)
    confirmed = [phone for phone in phones_in_answer(group) if phone in phones]
    if confirmed == group.office_phones:
        return False
    group.confirmed_phones = "\n".join(confirmed)
    record_action(uow, round_, "phones_confirmed", count=0, text=", ".join(confirmed), group_id=group.id)
    return True
