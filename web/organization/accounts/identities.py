"""Accounts at providers that open accounts here: found by issuer and subject, tied once, taken off again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from web.core.config.settings import Settings
from web.organization.accounts.credentials.one_time_links import Purpose
from web.organization.accounts.credentials.sessions import EndReason, end_all_sessions
from web.organization.accounts.credentials.subject_hashes import stored_forms
from web.organization.accounts.models import Account, Identity
from web.organization.accounts.service import create_account
from web.organization.accounts.sign_in_names import is_there, new_names
from workflows.organization.models import Person
from workflows.organization.safeguards.last_administrator import shut_out


@dataclass(frozen=True, slots=True, kw_only=True)
class Visitor:
    """Who somebody is, as a provider has proven it."""

    issuer: str
    subject: str = field(repr=False)  # may be a citizen number
    shown: str = ""
    email: str = ""  # only where the provider states that it has verified it
    has_second_step: bool = False  # as far as the provider is trusted with that
    proven_ago: dt.timedelta | None = None  # how long before the token was made; None: not said


def account_of(session: Session, visitor: Visitor, settings: Settings, *, now: dt.datetime) -> Account | None:
    """Return the account that a visitor's opens, disabled or not; its use is noted."""
    forms = stored_forms(session, settings, visitor.issuer, visitor.subject)
    wanted = select(Identity).where(Identity.subject.in_(forms), Identity.issuer == visitor.issuer)
    found = min(session.scalars(wanted.with_for_update()), key=lambda one: forms.index(one.subject), default=None)
    if found is None:
        return None
    found.subject, found.shown, found.used_at = forms[0], visitor.shown, now
    return session.get_one(Account, found.account_id)


def account_by_address(session: Session, visitor: Visitor, settings: Settings, *, now: dt.datetime) -> Account | None:
    """Tie a visitor to the one person of the register who has the address; the account is made where there is none.

    Whoever has come from the same provider before, under another subject, is somebody else: addresses are passed on.
    """
    at_the_address = select(Person.id).where(Person.email == visitor.email.lower(), is_there(now)).limit(2)
    persons = session.scalars(at_the_address).all() if visitor.email else []
    if len(persons) != 1:
        return None
    account = session.scalars(select(Account).where(Account.person_id == persons[0])).one_or_none()
    if account is None:
        (name,) = new_names(session, 1)
        account = create_account(session, person_id=persons[0], login=name, password_hash=None, now=now)
    elif not account.is_open(now) or any(one.issuer == visitor.issuer for one in of_account(session, account)):
        return None
    tie(session, account, visitor, settings, now=now)
    return account


def tie(session: Session, account: Account, visitor: Visitor, settings: Settings, *, now: dt.datetime) -> bool:
    """Let a visitor's account open this one from now on, in the place of an earlier one of the same provider.

    Returns False where it opens another account already.
    """
    opens = account_of(session, visitor, settings, now=now)
    if opens is not None:
        return opens.id == account.id
    session.execute(delete(Identity).where(Identity.account_id == account.id, Identity.issuer == visitor.issuer))
    session.add(
        Identity(
            account_id=account.id,
            issuer=visitor.issuer,
            subject=stored_forms(session, settings, visitor.issuer, visitor.subject)[0],
            shown=visitor.shown,
            linked_at=now,
            used_at=now,
        )
    )
    session.flush()
    return True


def take_off(
    session: Session, account_id: int, identity_id: int, *, now: dt.datetime, keeping: int | None = None
) -> bool:
    """Let a provider's account open this one no longer, and end its sessions; tells whether it did."""
    gone = delete(Identity).where(Identity.id == identity_id, Identity.account_id == account_id).returning(Identity.id)
    if session.execute(gone).first() is None:
        return False
    nothing_left = select(Account.person_id).where(Account.id == account_id, ~Account.has_begun)
    if (person := session.scalar(nothing_left)) is not None:
        shut_out(session, person)
    end_all_sessions(session, account_id, EndReason.IDENTITY_REMOVED, now=now, keeping=keeping)
    return True


def of_account(session: Session, account: Account | int) -> Sequence[Identity]:
    """Return what opens an account, the oldest first; as many as there were providers."""
    number = account if isinstance(account, int) else account.id
    return session.scalars(select(Identity).where(Identity.account_id == number).order_by(Identity.id)).all()


def may_use_password(login: str, settings: Settings) -> bool:
    """Tell whether the account of this name may sign in with a password, if it has one."""
    return not settings.emergency_account or login == settings.emergency_account


def purpose_of_link(account: Account, settings: Settings) -> Purpose:
    """Return what a link for an account is for: another password in the place of one that counts, else to begin."""
    renews = account.password_hash is not None and may_use_password(account.login, settings)
    return Purpose.NEW_PASSWORD if renews else Purpose.INVITATION
