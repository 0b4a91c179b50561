"""Where senders want to hear of the answers: encrypted, and stored apart from their texts."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, delete, exists, func, literal, select, update
from sqlalchemy.orm import Session

from workflows.participation.opinions.models import Contact
from workflows.participation.opinions.rounds import Round, lock, round_of
from workflows.plans.consultation.consultations import TAKEN
from workflows.plans.models import IS_IN, Consultation, Document, Opinion
from workflows.plans.states import FINAL_STATES, OpinionState

MOST_IN_A_LETTER: Final = 50
_LONGEST_WAIT: Final = dt.timedelta(days=730)  # for a round that never comes, or never ends
_READ_BY_A_PERSON: Final = IS_IN | ((Opinion.state == OpinionState.WITHHELD) & (Opinion.burst == ""))
"""Of opinions: nobody is written to for what came in a flood and was put aside with it."""


class Sealed(NamedTuple):
    """An address as it is kept."""

    sealed: str
    mailbox: str


class Due(NamedTuple):
    """The letter to one mailbox about one round."""

    round_id: int
    mailbox: str
    attempt: int
    contacts: Sequence[tuple[str, bool]]  # what is sealed, and whether its opinion was admitted
    changed_at: dt.datetime | None = None  # Set if the email reports a lost or restored effect.


def keep(session: Session, opinion: Opinion, contact: Sealed, *, now: dt.datetime) -> None:
    """Keep the contact for an opinion, in place of an earlier one."""
    forget(session, opinion)
    session.add(
        Contact(opinion_id=opinion.id, **contact._asdict(), attempts=0, given_at=now, next_at=now, follows_plan=True)
    )


def queue_update(session: Session, group_ids: Collection[int], *, now: dt.datetime) -> None:
    """Queue an email that tells the senders in these topics that the plan has changed since their answer."""
    members = select(Opinion.id).where(Opinion.group_id.in_(group_ids), IS_IN)
    session.execute(
        update(Contact).where(Contact.opinion_id.in_(members)).values(next_at=now, changed_at=now, attempts=0)
    )


def forget(session: Session, opinion: Opinion) -> None:
    """Delete the contact for an opinion, if it has one."""
    session.execute(delete(Contact).where(Contact.opinion_id == opinion.id))


def is_kept(session: Session, opinion: Opinion) -> bool:
    """Tell whether an opinion has a contact."""
    return session.get(Contact, opinion.id) is not None


def awaits_answer(round_: Round, opinion: Opinion) -> bool:
    """Tell whether there will be anything to tell of."""
    return opinion.state == OpinionState.NEXT or not (round_.is_final or opinion.state == OpinionState.WITHDRAWN)


def find_due(session: Session, now: dt.datetime) -> tuple[int, str] | None:
    """Return a published round, and a mailbox that is to be told of it now."""
    wanted = select(Opinion.consultation_id, Contact.mailbox).join_from(Contact, Opinion).join(Consultation)
    wanted = wanted.where(Contact.next_at <= now, Consultation.published_at.is_not(None), _READ_BY_A_PERSON)
    found = session.execute(wanted.order_by(Contact.next_at).limit(1)).first()
    return (found[0], found[1]) if found else None


def take(session: Session, now: dt.datetime, *, lease: dt.timedelta) -> Due | None:
    """Take a letter that no other worker gets for a while; None where none is due, or another one was quicker."""
    if (found := find_due(session, now)) is None:
        return None
    lock(session, round_of(session, found[0]))
    taking = update(Contact).where(_of(*found), Contact.next_at <= now).returning(Contact.attempts)
    attempts = session.scalars(taking.values(next_at=now + lease, attempts=Contact.attempts + 1)).all()
    wanted = select(Contact.sealed, IS_IN, Contact.changed_at).join_from(Contact, Opinion).where(_of(*found))
    rows = session.execute(
        wanted.order_by(Contact.changed_at.desc().nulls_last(), Opinion.id).limit(MOST_IN_A_LETTER)
    ).all()
    contacts = [(row[0], row[1]) for row in rows]
    return Due(*found, max(attempts), contacts, rows[0].changed_at) if attempts else None


def settle(session: Session, due: Due, *, again: dt.datetime | None, now: dt.datetime) -> None:
    """Note when a letter is tried again, or that it never is."""
    its = update(Contact).where(_of(due.round_id, due.mailbox))
    told_at = func.coalesce(Contact.told_at, literal(None if again else now, Contact.told_at.type))
    session.execute(its.values(next_at=again, told_at=told_at))


def over_their_time(before: dt.datetime) -> ColumnElement[bool]:
    """Of contacts: told before a moment, or untold although their round had ended by then.

    The contact of an accepted opinion stays while the plan can still change, and until a change has been reported.
    """
    ended = exists().where(
        Opinion.id == Contact.opinion_id,
        Opinion.state != OpinionState.NEXT,
        Consultation.id == Opinion.consultation_id,
        func.coalesce(Consultation.published_at, Consultation.closed_at) < before,
    )
    can_change = exists().where(
        Opinion.id == Contact.opinion_id,
        Opinion.disposition.in_(TAKEN),
        Consultation.id == Opinion.consultation_id,
        Consultation.published_at.is_not(None),
        Document.id == Consultation.document_id,
        Document.state.not_in(FINAL_STATES),
    )
    is_old = Contact.given_at < before - _LONGEST_WAIT
    has_news = Contact.next_at.is_not(None) & Contact.changed_at.is_not(None) & (Contact.changed_at >= before)
    is_needed = Contact.follows_plan & (can_change | has_news) & ~is_old
    return ((Contact.told_at < before) | (Contact.told_at.is_(None) & (ended | is_old))) & ~is_needed


def _of(round_id: int, mailbox: str) -> ColumnElement[bool]:
    its = exists().where(Opinion.id == Contact.opinion_id, Opinion.consultation_id == round_id, _READ_BY_A_PERSON)
    return (Contact.mailbox == mailbox) & its.correlate(Contact)
