"""Finds, links and unlinks work accounts, which are accounts at a single sign-on provider.

A work account is identified by the provider's issuer URL and the subject, the provider's id for the user.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, field

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, end_links
from saanphaen.web.organization.accounts.credentials.sessions import EndReason, end_all_sessions
from saanphaen.web.organization.accounts.credentials.subject_hashes import stored_subject_forms
from saanphaen.web.organization.accounts.models import Account, Identity
from saanphaen.web.organization.accounts.service import create_account
from saanphaen.web.organization.accounts.sign_in_names import has_not_left, new_account_numbers
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.safeguards.last_administrator import record_loss_of_sign_in


@dataclass(frozen=True, slots=True, kw_only=True)
class Visitor:
    """A user's identity, as a provider has authenticated it."""

    issuer: str
    subject: str = field(repr=False)  # may be a citizen number
    display_name: str = ""
    email: str = ""  # only where the provider states that it has verified it
    has_second_factor: bool = False  # whether the provider checked a second factor and is trusted to do so
    # the time from authentication to the token's issue; None if not reported
    authenticated_ago: dt.timedelta | None = None


def account_of(session: Session, visitor: Visitor, settings: Settings, *, now: dt.datetime) -> Account | None:
    """Return the account that a visitor's work account is linked to, even if closed, and record the use."""
    subject_forms = stored_subject_forms(session, settings, visitor.issuer, visitor.subject)
    query = select(Identity).where(Identity.subject.in_(subject_forms), Identity.issuer == visitor.issuer)
    identity = min(
        session.scalars(query.with_for_update()),
        key=lambda candidate: subject_forms.index(candidate.subject),
        default=None,
    )
    if identity is None:
        return None
    identity.subject = subject_forms[0]
    identity.shown = visitor.display_name
    identity.used_at = now
    return session.get_one(Account, identity.account_id)


def link_account_by_email(
    session: Session, visitor: Visitor, settings: Settings, *, now: dt.datetime
) -> Account | None:
    """Link a visitor to the only person in the register with their email address, creating an account if needed.

    An account that comes into use loses its invitations, because one administrator may have printed them alone.
    """
    with_email = select(Person.id).where(Person.email == visitor.email.lower(), has_not_left(now)).limit(2)
    persons = session.scalars(with_email).all() if visitor.email else []
    if len(persons) != 1:
        return None
    account = session.scalars(select(Account).where(Account.person_id == persons[0])).one_or_none()
    if account is None:
        (name,) = new_account_numbers(session, 1)
        account = create_account(session, person_id=persons[0], login=name, password_hash=None, now=now)
    elif not account.is_open(now) or not _is_address_enough(session, account, visitor, settings):
        return None
    elif not account.has_begun:
        end_links(session, [account.id], Purpose.INVITATION, now=now)
    link_identity(session, account, visitor, settings, now=now)
    return account


def _is_address_enough(session: Session, account: Account, visitor: Visitor, settings: Settings) -> bool:
    """Return whether a verified email address may link a visitor to an existing account.

    Another subject from the same provider is a different person, because addresses get reassigned. A password link
    unlinks that subject, so the address must not get anybody past the second factor of an account with a password.
    """
    if any(identity.issuer == visitor.issuer for identity in linked_identities(session, account)):
        return False
    skips_second_factor = visitor.has_second_factor and two_factor.find(session, account.id) is not None
    return not (skips_second_factor and _has_usable_password(account, settings))


def link_identity(
    session: Session, account: Account, visitor: Visitor, settings: Settings, *, now: dt.datetime
) -> bool:
    """Link a visitor's work account to an account, replacing an earlier link with the same provider.

    Return False if the work account is already linked to another account.
    """
    linked_account = account_of(session, visitor, settings, now=now)
    if linked_account is not None:
        return linked_account.id == account.id
    session.execute(delete(Identity).where(Identity.account_id == account.id, Identity.issuer == visitor.issuer))
    session.add(
        Identity(
            account_id=account.id,
            issuer=visitor.issuer,
            subject=stored_subject_forms(session, settings, visitor.issuer, visitor.subject)[0],
            shown=visitor.display_name,
            linked_at=now,
            used_at=now,
        )
    )
    session.flush()
    return True


def unlink_identity(
    session: Session, account_id: int, identity_id: int, *, now: dt.datetime, keeping: int | None = None
) -> bool:
    """Unlink a work account and end the account's sessions. Return whether it was linked."""
    statement = (
        delete(Identity).where(Identity.id == identity_id, Identity.account_id == account_id).returning(Identity.id)
    )
    if session.execute(statement).first() is None:
        return False
    without_credentials = select(Account.person_id).where(Account.id == account_id, ~Account.has_begun)
    if (person := session.scalar(without_credentials)) is not None:
        record_loss_of_sign_in(session, person)
    end_all_sessions(session, account_id, EndReason.IDENTITY_REMOVED, now=now, keeping=keeping)
    return True


def linked_identities(session: Session, account: Account | int) -> Sequence[Identity]:
    """Return the work accounts that are linked to an account, oldest first. There is at most one per provider."""
    account_id = account if isinstance(account, int) else account.id
    return session.scalars(select(Identity).where(Identity.account_id == account_id).order_by(Identity.id)).all()


def may_use_password(login: str, settings: Settings) -> bool:
    """Return whether the account with this name may sign in with a password, if it has one."""
    # If an emergency account is configured, everybody else must sign in through a provider.
    return not settings.emergency_account or login == settings.emergency_account


def purpose_of_link(account: Account, settings: Settings) -> Purpose:
    """Return the purpose of a new link: a new password if the account has a usable one, or else an invitation."""
    return Purpose.NEW_PASSWORD if _has_usable_password(account, settings) else Purpose.INVITATION


def _has_usable_password(account: Account, settings: Settings) -> bool:
    return account.password_hash is not None and may_use_password(account.login, settings)
