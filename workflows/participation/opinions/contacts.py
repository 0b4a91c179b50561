"""Stores the email addresses of senders who want to be notified of the answers, and queues the emails.

Citizens and invitees share this queue. A citizen's address is encrypted (`sealed`). `mailbox` is a keyed hash of the
address, or names the invitation, so that a person with several opinions gets one email. `next_at` is when an email is
due, and `told_at` is when the sender was first notified.

A sender whose opinion was withheld in a flood of spam gets no email.
"""

from __future__ import annotations

import datetime as dt
import hmac
from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from sqlalchemy import ColumnElement, Select, case, delete, exists, func, literal, select, tuple_, update
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.models import Contact
from saanphaen.workflows.participation.opinions.rounds import Round, lock_round, round_of
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.models import IS_ADMITTED, Consultation, Document, Opinion
from saanphaen.workflows.plans.states import FINAL_STATES, OpinionState

CONTACT_PURPOSE: Final = "contact for an opinion"  # what the encryption and the keyed hash are bound to
MAX_OPINIONS_PER_EMAIL: Final = 50
_MAX_WAIT: Final = dt.timedelta(days=730)  # for a round that never comes, or never ends
_IS_NOTIFIABLE: Final = IS_ADMITTED | ((Opinion.state == OpinionState.WITHHELD) & (Opinion.burst == ""))
"""The condition that an opinion's sender gets an email. It excludes opinions withheld as part of a flood."""
_GIVEN_UP: Final = -1  # in `Contact.attempts`
_IS_UNDELIVERED: Final = (Contact.attempts == _GIVEN_UP) | ((Contact.attempts > 0) & Contact.next_at.is_not(None))


class EncryptedContact(NamedTuple):
    """An encrypted contact, with the key that identifies its mailbox."""

    sealed: str
    mailbox: str


class DueEmail(NamedTuple):
    """An email that is due to one mailbox about one round."""

    round_id: int
    mailbox: str
    attempt: int
    contacts: Sequence[tuple[str, bool]]  # each encrypted contact, and whether its opinion was admitted
    # Set if the email reports a corrected answer, or that a promised change was dropped from the plan or restored.
    changed_at: dt.datetime | None
    is_correction: bool
    invitee_email: str  # empty for a citizen
    invitation_id: int | None  # set if the email may carry the invitee's link

    @property
    def key(self) -> str:
        """The key of this email in `uncertain_attempts`."""
        return f"answers:{self.round_id}:{self.mailbox}:{self.changed_at or ''}"


def hash_mailbox(address: str, secret: str) -> str:
    """Return a keyed hash that is the same for all spellings of one mailbox."""
    name, _at, domain = address.rpartition("@")
    name = name.partition("+")[0]
    mailbox = f"{CONTACT_PURPOSE}:{name.replace('.', '') if domain == 'gmail.com' else name}@{domain}"
    return hmac.digest(secret.encode(), mailbox.encode(), "sha256")[:16].hex()


def store_contact(session: Session, opinion: Opinion, contact: EncryptedContact, *, now: dt.datetime) -> None:
    """Store the contact for an opinion, replacing any earlier one."""
    delete_contact(session, opinion)
    session.add(
        Contact(opinion_id=opinion.id, **contact._asdict(), attempts=0, given_at=now, next_at=now, follows_plan=True)
    )


def store_invitee_contact(
    session: Session, opinion: Opinion, invitation_id: int, email: str, *, has_link: bool, now: dt.datetime
) -> None:
    """Store or remove the contact for an invitee's comment. `has_link` says that the link was sent to `email`."""
    delete_contact(session, opinion)
    if email:
        session.add(
            Contact(
                opinion_id=opinion.id,
                sealed="",
                mailbox=f"invitation.{invitation_id}",
                invitee_email=email,
                invitation_id=invitation_id if has_link else None,
                attempts=0,
                given_at=now,
                next_at=now,
                follows_plan=True,
            )
        )


def has_contacts(session: Session) -> bool:
    """Return whether any citizen's email address is stored."""
    return session.scalar(select(Contact.opinion_id).filter_by(invitee_email="").limit(1)) is not None


def queue_update(session: Session, condition: ColumnElement[bool], *, now: dt.datetime) -> None:
    """Queue an email that tells the senders of these opinions that their answer or the plan has changed."""
    members = select(Opinion.id).where(condition, IS_ADMITTED)
    session.execute(
        update(Contact).where(Contact.opinion_id.in_(members)).values(next_at=now, changed_at=now, attempts=0)
    )


def skip_notified_offices(
    session: Session, offices: Collection[str], condition: ColumnElement[bool], *, now: dt.datetime
) -> None:
    """Drop the queued emails about these opinions for the invited offices that were notified in their inboxes."""
    comments = select(Opinion.id).where(condition, Opinion.speaker.in_(offices))
    statement = update(Contact).where(Contact.opinion_id.in_(comments), Contact.invitee_email != "")
    session.execute(
        statement.values(next_at=None, told_at=func.coalesce(Contact.told_at, literal(now, Contact.told_at.type)))
    )


def delete_contact(session: Session, opinion: Opinion) -> None:
    """Delete the contact for an opinion, if it has one."""
    session.execute(delete(Contact).where(Contact.opinion_id == opinion.id))


def has_contact(session: Session, opinion: Opinion) -> bool:
    """Return whether an opinion has a contact."""
    return session.get(Contact, opinion.id) is not None


def awaits_answer(round_: Round, opinion: Opinion) -> bool:
    """Return whether an opinion can still receive an answer."""
    # `NEXT` marks a late opinion that waits for the next round.
    return opinion.state == OpinionState.NEXT or not (round_.is_final or opinion.state == OpinionState.WITHDRAWN)


def find_due(session: Session, now: dt.datetime, skipped: Collection[tuple[int, str]] = ()) -> tuple[int, str] | None:
    """Return the ID of a published round and a mailbox whose email about that round is due, if any."""
    query = select(Opinion.consultation_id, Contact.mailbox).join_from(Contact, Opinion).join(Consultation)
    query = query.where(_is_due(now))
    if skipped:
        query = query.where(tuple_(Opinion.consultation_id, Contact.mailbox).not_in(skipped))
    row = session.execute(query.order_by(Contact.next_at).limit(1)).first()
    return (row[0], row[1]) if row else None


def due_times(now: dt.datetime) -> Select[dt.datetime | None]:
    """Select the time since which each due email has waited. None is due before its round's answers are published."""
    due_at = case((Contact.next_at > Consultation.published_at, Contact.next_at), else_=Consultation.published_at)
    query = select(func.min(due_at)).join_from(Contact, Opinion).join(Consultation)
    return query.where(_is_due(now)).group_by(Opinion.consultation_id, Contact.mailbox)


def _is_due(now: dt.datetime) -> ColumnElement[bool]:
    return (Contact.next_at <= now) & Consultation.published_at.is_not(None) & _IS_NOTIFIABLE


def lease_email(
    session: Session, round_and_mailbox: tuple[int, str], now: dt.datetime, until: dt.datetime
) -> DueEmail | None:
    """Reserve a due email for this worker. Return None if another worker reserved it first."""
    lock_round(session, round_of(session, round_and_mailbox[0]))
    statement = (
        update(Contact)
        .where(_mailbox_condition(*round_and_mailbox), Contact.next_at <= now)
        .returning(Contact.attempts)
    )
    failures = session.scalars(statement.values(next_at=until)).all()
    query = (
        select(
            Contact.sealed,
            IS_ADMITTED,
            Contact.changed_at,
            Contact.invitee_email,
            Contact.invitation_id,
            Opinion.corrected_at,
        )
        .join_from(Contact, Opinion)
        .where(_mailbox_condition(*round_and_mailbox))
    )
    rows = session.execute(
        query.order_by(Contact.changed_at.desc().nulls_last(), Opinion.id).limit(MAX_OPINIONS_PER_EMAIL)
    ).all()
    if not failures:
        return None
    latest = rows[0]
    return DueEmail(
        *round_and_mailbox,
        attempt=max(failures) + 1,
        contacts=[(row[0], row[1]) for row in rows],
        changed_at=latest.changed_at,
        is_correction=latest.changed_at is not None and latest.changed_at == latest.corrected_at,
        invitee_email=latest.invitee_email,
        invitation_id=latest.invitation_id,
    )


def record_attempt(
    session: Session, due: DueEmail, *, is_sent: bool, retry_at: dt.datetime | None, now: dt.datetime
) -> None:
    """Store when an email is to be retried. Without `retry_at`, mark it as sent or as given up."""
    # A change that came while the email was being sent stays in the queue.
    is_covered: ColumnElement[bool] = Contact.changed_at.is_(None)
    if due.changed_at:
        is_covered |= Contact.changed_at <= due.changed_at
    statement = update(Contact).where(_mailbox_condition(due.round_id, due.mailbox), is_covered)
    if not is_sent:
        statement = statement.values(attempts=due.attempt if retry_at else _GIVEN_UP)
    notified_at = func.coalesce(Contact.told_at, literal(None if retry_at else now, Contact.told_at.type))
    session.execute(statement.values(next_at=retry_at, told_at=notified_at))


def is_undelivered(session: Session, opinion: Opinion) -> bool:
    """Return whether the latest email about an opinion has failed, and has not been sent."""
    return bool(session.scalar(select(exists().where(Contact.opinion_id == opinion.id, _IS_UNDELIVERED))))


def troubled_emails(*, overdue: dt.datetime, since: dt.datetime) -> Select[str]:
    """Select the mailboxes whose email is being retried, was given up `since` a time, or was due before `overdue`."""
    is_recent = Contact.next_at.is_not(None) | (Contact.told_at >= since) | (Contact.changed_at >= since)
    is_overdue = (Contact.next_at < overdue) & (Consultation.published_at < overdue)
    query = select(Contact.mailbox).join_from(Contact, Opinion).join(Consultation).distinct()
    return query.where(_IS_NOTIFIABLE, (_IS_UNDELIVERED & is_recent) | is_overdue)


def expired_opinion_contacts(before: dt.datetime) -> ColumnElement[bool]:
    """Select the contacts that were notified before a time, or not notified although their round had ended.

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
        Opinion.disposition.in_(ACCEPTING_DISPOSITIONS),
        Consultation.id == Opinion.consultation_id,
        Consultation.published_at.is_not(None),
        Document.id == Consultation.document_id,
        Document.state.not_in(FINAL_STATES),
    )
    is_old = Contact.given_at < before - _MAX_WAIT
    has_news = Contact.next_at.is_not(None) & Contact.changed_at.is_not(None) & (Contact.changed_at >= before)
    # `follows_plan` means that the sender knows that the address may be kept while the plan changes.
    is_needed = Contact.follows_plan & (can_change | has_news) & ~is_old
    return ((Contact.told_at < before) | (Contact.told_at.is_(None) & (ended | is_old))) & ~is_needed


def _mailbox_condition(round_id: int, mailbox: str) -> ColumnElement[bool]:
    is_in_round = exists().where(Opinion.id == Contact.opinion_id, Opinion.consultation_id == round_id, _IS_NOTIFIABLE)
    return (Contact.mailbox == mailbox) & is_in_round.correlate(Contact)
