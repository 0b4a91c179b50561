"""Creates accounts and one-time links for up to hundreds of people at once, and decides when links expire."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, new_links
from saanphaen.web.organization.accounts.identities import may_use_password
from saanphaen.web.organization.accounts.invites.invitees import Invitee
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.sign_in_names import format_login, new_account_numbers, sign_in_names_of
from saanphaen.workflows.core.calendar import day_of, moment_of, read_calendar
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.notifications.delivery.confidential_emails import cancel_confidential_emails
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.organization.directory.staff import start_dates_of_newcomers
from saanphaen.workflows.organization.models import Person

_LAST_MINUTE: Final = dt.time(23, 59)


@dataclass(frozen=True, slots=True)
class IssuedLink:
    """A newly issued one-time link, with the details needed to email or print it."""

    account_id: int
    person_id: str
    name: str  # the person's name
    login: str  # the sign-in name to show to the person
    # the sign-in name that survives a change of email address; used on paper, which cannot be updated
    lasting_login: str
    email: str
    may_use_password: bool
    has_password: bool
    token: str
    ends_at: dt.datetime


def invite(
    session: Session, invitees: Sequence[Invitee], *, now: dt.datetime, settings: Settings, made_by: int | None = None
) -> list[IssuedLink]:
    """Create an invitation, and an account if needed, for each of these people. The result has the same order."""
    without_account = [invitee.person_id for invitee in invitees if invitee.account_id is None]
    session.add_all(
        Account(person_id=person, login=name, password_hash=None, created_at=now)
        for person, name in zip(without_account, new_account_numbers(session, len(without_account)), strict=True)
    )
    session.flush()
    order = {invitee.person_id: index for index, invitee in enumerate(invitees)}
    accounts = session.scalars(select(Account).where(Account.person_id.in_(order))).all()
    issued_links = issue_links(session, accounts, Purpose.INVITATION, now=now, settings=settings, made_by=made_by)
    return sorted(issued_links, key=lambda link: order[link.person_id])


def issue_links(
    session: Session,
    accounts: Sequence[Account],
    purpose: Purpose,
    *,
    now: dt.datetime,
    settings: Settings,
    made_by: int | None = None,
) -> list[IssuedLink]:
    """Create a link for each of these accounts. Earlier links are revoked, and their unsent emails withdrawn.

    For a person who holds no position yet, an invitation's validity is counted from their first day.
    """
    persons = [account.person_id for account in accounts]
    cancel_confidential_emails(session, persons, MessageKind(purpose))
    starts = start_dates_of_newcomers(session, persons, now) if purpose is Purpose.INVITATION else {}
    counted_from = {account.id: starts.get(account.person_id, now) for account in accounts}
    expiry_by_start = {
        start: link_expiry(session, purpose, now=start, settings=settings) for start in set(counted_from.values())
    }
    ends = {account: expiry_by_start[start] for account, start in counted_from.items()}
    tokens = new_links(session, list(ends), purpose=purpose, now=now, ends=ends, made_by=made_by)
    logins = sign_in_names_of(session, accounts, now=now)
    people_by_id = {person.id: person for person in session.scalars(select(Person).where(Person.id.in_(persons)))}
    return [
        IssuedLink(
            account_id=account.id,
            person_id=account.person_id,
            name=people_by_id[account.person_id].name,
            login=logins[account.id],
            lasting_login=format_login(account.login),
            email=people_by_id[account.person_id].email or "",
            may_use_password=may_use_password(account.login, settings),
            has_password=account.password_hash is not None,
            token=tokens[account.id],
            ends_at=ends[account.id],
        )
        for account in accounts
    ]


def link_expiry(session: Session, purpose: Purpose, *, now: dt.datetime, settings: Settings) -> dt.datetime:
    """Return when a link that is created now expires. That is always at the end of a working day."""
    lifetime = settings.invitation_lasts if purpose is Purpose.INVITATION else settings.password_link_lasts
    days_off = read_calendar(session, (NATION,)).non_working_days
    return moment_of(days_off.next_working(day_of(now + lifetime)), _LAST_MINUTE)
