"""Lets people in: an account and a one-time link for each, hundreds at once, and until when a link can be used."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from web.core.config.settings import Settings
from web.organization.accounts.credentials.one_time_links import Purpose, new_links
from web.organization.accounts.identities import may_use_password
from web.organization.accounts.invites.invitees import Invitee
from web.organization.accounts.models import Account
from web.organization.accounts.sign_in_names import names_of, new_names, spoken
from workflows.core.calendar import day_of, moment_of, read_calendar
from workflows.notifications.delivery.confidential_emails import take_back_enclosed
from workflows.notifications.kinds import MessageKind
from workflows.organization.directory.staff import first_days
from workflows.organization.geography import NATION
from workflows.organization.models import Person

_LAST_MINUTE: Final = dt.time(23, 59)


@dataclass(frozen=True, slots=True)
class Admission:
    """What lets one person in."""

    account_id: int
    person_id: str
    name: str  # of the person
    login: str  # as the person is told it
    lasting_login: str  # the name that works whatever becomes of the address: for paper, which nobody corrects
    email: str
    may_use_password: bool
    has_password: bool
    token: str
    ends_at: dt.datetime


def invite(
    session: Session, invitees: Sequence[Invitee], *, now: dt.datetime, settings: Settings, made_by: int | None = None
) -> list[Admission]:
    """Give each of these people an account, where there is none, and an invitation; returned in the same order."""
    without = [invitee.person_id for invitee in invitees if invitee.account_id is None]
    session.add_all(
        Account(person_id=person, login=name, password_hash=None, created_at=now)
        for person, name in zip(without, new_names(session, len(without)), strict=True)
    )
    session.flush()
    order = {invitee.person_id: place for place, invitee in enumerate(invitees)}
    accounts = session.scalars(select(Account).where(Account.person_id.in_(order))).all()
    admitted = admit(session, accounts, Purpose.INVITATION, now=now, settings=settings, made_by=made_by)
    return sorted(admitted, key=lambda each: order[each.person_id])


def admit(
    session: Session,
    accounts: Sequence[Account],
    purpose: Purpose,
    *,
    now: dt.datetime,
    settings: Settings,
    made_by: int | None = None,
) -> list[Admission]:
    """Make a link for each of these accounts; earlier ones open nothing any more, and their letters do not leave.

    The days of an invitation are counted from the first day of whoever holds no position yet.
    """
    persons = [account.person_id for account in accounts]
    take_back_enclosed(session, persons, MessageKind(purpose))
    begins = first_days(session, persons, now) if purpose is Purpose.INVITATION else {}
    counted_from = {account.id: begins.get(account.person_id, now) for account in accounts}
    last = {start: end_of_link(session, purpose, now=start, settings=settings) for start in set(counted_from.values())}
    ends = {account: last[start] for account, start in counted_from.items()}
    tokens = new_links(session, list(ends), purpose=purpose, now=now, ends=ends, made_by=made_by)
    logins = names_of(session, accounts, now=now)
    register = {person.id: person for person in session.scalars(select(Person).where(Person.id.in_(persons)))}
    return [
        Admission(
            account_id=account.id,
            person_id=account.person_id,
            name=register[account.person_id].name,
            login=logins[account.id],
            lasting_login=spoken(account.login),
            email=register[account.person_id].email or "",
            may_use_password=may_use_password(account.login, settings),
            has_password=account.password_hash is not None,
            token=tokens[account.id],
            ends_at=ends[account.id],
        )
        for account in accounts
    ]


def end_of_link(session: Session, purpose: Purpose, *, now: dt.datetime, settings: Settings) -> dt.datetime:
    """Return until when a link that is made now can be used: to the end of a working day, never of one on a weekend."""
    lasts = settings.invitation_lasts if purpose is Purpose.INVITATION else settings.password_link_lasts
    days_off = read_calendar(session, (NATION,)).days_off
    return moment_of(days_off.next_working(day_of(now + lasts)), _LAST_MINUTE)
