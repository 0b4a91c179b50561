"""Where senders want to hear of the answers: sealed, apart from their texts, and used for one letter a round."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, delete, exists, func, select, update
from sqlalchemy.orm import Session

from workflows.opinions.models import Contact
from workflows.opinions.rounds import Round, lock, round_of
from workflows.plans.models import IS_IN, Consultation, Opinion
from workflows.plans.states import OpinionState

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


def keep(session: Session, opinion: Opinion, contact: Sealed, *, now: dt.datetime) -> None:
    """Keep the contact for an opinion, in place of an earlier one."""
    forget(session, opinion)
    session.add(Contact(opinion_id=opinion.id, **contact._asdict(), attempts=0, given_at=now, next_at=now))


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
    wanted = select(Contact.sealed, IS_IN).join_from(Contact, Opinion).where(_of(*found))
    rows = session.execute(wanted.order_by(Opinion.id).limit(MOST_IN_A_LETTER))
    contacts = [(row[0], row[1]) for row in rows]
    return Due(*found, max(attempts), contacts) if attempts else None


def settle(session: Session, due: Due, *, again: dt.datetime | None, now: dt.datetime) -> None:
    """Note when a letter is tried again, or that it never is."""
    its = update(Contact).where(_of(due.round_id, due.mailbox))
    session.execute(its.values(next_at=again, told_at=None if again else now))


def over_their_time(before: dt.datetime) -> ColumnElement[bool]:
    """Of contacts: told before a moment, or untold although their round had ended by then."""
    ended = exists().where(
        Opinion.id == Contact.opinion_id,
        Opinion.state != OpinionState.NEXT,
        Consultation.id == Opinion.consultation_id,
        func.coalesce(Consultation.published_at, Consultation.closed_at) < before,
    )
    in_vain = ended | (Contact.given_at < before - _LONGEST_WAIT)
    return (Contact.told_at < before) | (Contact.told_at.is_(None) & in_vain)


def _of(round_id: int, mailbox: str) -> ColumnElement[bool]:
    its = exists().where(Opinion.id == Contact.opinion_id, Opinion.consultation_id == round_id, _READ_BY_A_PERSON)
    return (Contact.mailbox == mailbox) & its.correlate(Contact)
