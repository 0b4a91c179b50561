"""Updates accounts when a person's email address changes, which ends its links and sessions."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import NamedTuple

from flask import has_request_context
from flask_login import current_user
from sqlalchemy import delete, select, update
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, end_links
from saanphaen.web.organization.accounts.credentials.revocation import revoke_links_and_sessions
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, issue_links
from saanphaen.web.organization.accounts.invites.link_emails import has_mail, queue_link_emails
from saanphaen.web.organization.accounts.models import Account, Identity, OneTimeLink, are_open
from saanphaen.web.organization.accounts.owner_notifications import (
    log_and_notify_owners,
    people_using_accounts,
    report_email_changes,
)
from saanphaen.web.organization.accounts.sign_in_names import sign_in_names_of
from saanphaen.workflows.notifications.delivery.confidential_emails import cancel_queued_emails
from saanphaen.workflows.notifications.kinds import AccountChangeKind
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.organization.safeguards.unchecked_addresses import with_unchecked_address
from saanphaen.workflows.organization.staffing.accounts import AccountUpdates, Welcome, connected_accounts


@dataclass(frozen=True, slots=True)
class StoredAccounts:
    """Implements `workflows.organization.staffing.accounts.Accounts` with the account tables."""

    settings: Settings
    welcome: Welcome | None = None

    def in_use(self, session: Session, people: Collection[str]) -> set[str]:
        """Return the given people who have started to use an account."""
        return people_using_accounts(session, people)

    def revoke_links(self, uow: UnitOfWork, people: Collection[str]) -> None:
        """Revoke the open invitations and sign-in slips of these people, and cancel their queued emails."""
        accounts = uow.session.scalars(select(Account).where(Account.person_id.in_(people))).all()
        end_links(uow.session, [account.id for account in accounts], now=uow.now)
        cancel_queued_emails(uow.session, [account.person_id for account in accounts])

    def revoke_for_return(self, session: Session, person: str, now: dt.datetime) -> None:
        """End the links and sessions that somebody had when they left."""
        if accounts := session.scalars(select(Account).filter_by(person_id=person)).all():
            revoke_links_and_sessions(session, accounts, EndReason.DISABLED, now=now)

    def update(self, uow: UnitOfWork, renamed: Collection[str], readdressed: Collection[str]) -> AccountUpdates:
        """Notify the owners of new names and addresses, and replace the links that went to earlier addresses.

        An account whose address was unchecked starts again with an invitation to the new one, because whoever read the
        old one may not be its owner.
        """
        if renamed:
            log_and_notify_owners(
                uow, people_using_accounts(uow.session, renamed), AccountChangeKind.NAME, by=uow.actor.id
            )
        if not readdressed:
            return AccountUpdates()
        unchecked = Account.person_id.in_(with_unchecked_address(uow.session, readdressed))
        restarted = uow.session.scalars(select(Account).where(unchecked, Account.has_begun)).all()
        invited = [account for account in restarted if account.is_open(uow.now)]
        admissions = _resend_links_to_new_addresses(
            uow.session, readdressed, now=uow.now, settings=self.settings, by=uow.actor.id, also_invited=invited
        )
        report_email_changes(uow, readdressed, by=uow.actor.id)
        for account in restarted:
            _remove_credentials(uow, account)
        return AccountUpdates(
            resent_to=[admission.email for admission in admissions if admission.email],
            unreachable=[admission.name for admission in admissions if not admission.email],
            login=_login_of(uow, readdressed) if len(readdressed) == 1 else "",
        )


def account_settings(session: Session) -> Settings:
    """Return the settings with which the accounts were connected to the engine."""
    accounts = connected_accounts(session)
    assert isinstance(accounts, StoredAccounts), "call connect_accounts(engine, StoredAccounts(settings)) first"
    return accounts.settings


def _remove_credentials(uow: UnitOfWork, account: Account) -> None:
    account.password_hash = None
    uow.session.execute(delete(Identity).where(Identity.account_id == account.id))
    two_factor.remove(uow.session, account.id, now=uow.now)


def _login_of(uow: UnitOfWork, persons: Collection[str]) -> str:
    account = uow.session.scalars(select(Account).where(Account.person_id.in_(persons), are_open(uow.now))).first()
    return sign_in_names_of(uow.session, [account], now=uow.now)[account.id] if account else ""


def _resend_links_to_new_addresses(
    session: Session,
    persons: Collection[str],
    *,
    now: dt.datetime,
    settings: Settings,
    by: str,
    also_invited: Collection[Account],
) -> list[IssuedLink]:
    """End these people's links and sessions, and replace each emailed link with one to the current address.

    The accounts in `also_invited` start again, and get an invitation although they have no open link. Anybody else who
    changes their own address stays signed in. A person whose link or slip is not replaced is returned with an empty
    address.
    """
    session.execute(update(Account).where(Account.person_id.in_(persons)).values(address_mark=None))
    open_links = _open_links(session, persons, now)
    accounts = session.scalars(select(Account).where(Account.person_id.in_(persons))).all()
    own_session = _own_session(unless=also_invited)
    revoke_links_and_sessions(session, accounts, EndReason.ADDRESS_CHANGED, now=now, keeping=own_session)
    open_links |= {account: _OpenLink(Purpose.INVITATION, is_emailed=True) for account in also_invited}
    admissions = []
    for purpose in Purpose:
        holders = [account for account, link in open_links.items() if link.purpose is purpose]
        if not holders:
            continue
        emailed = {account.id for account in holders if open_links[account].is_emailed and has_mail(settings)}
        admitted = issue_links(session, holders, purpose, now=now, settings=settings)
        reached = [admission for admission in admitted if admission.email and admission.account_id in emailed]
        queue_link_emails(session, reached, purpose, now=now, settings=settings, by=by)
        unreached = [replace(admission, email="") for admission in admitted if admission not in reached]
        end_links(session, [admission.account_id for admission in unreached], purpose, now=now)
        admissions += [*reached, *unreached]
    return admissions


def _own_session(*, unless: Collection[Account]) -> int | None:
    """Return the session of the signed-in user, unless there is none or it belongs to one of these accounts."""
    if not (has_request_context() and current_user.is_authenticated):
        return None
    return None if any(account.id == current_user.account_id for account in unless) else current_user.session_id


class _OpenLink(NamedTuple):
    purpose: Purpose
    is_emailed: bool


def _open_links(session: Session, persons: Collection[str], now: dt.datetime) -> dict[Account, _OpenLink]:
    """Return the newest open link of each account that has one."""
    deliveries = (
        select(Delivery.id)
        .where(Delivery.person_id == Account.person_id, Delivery.created_at >= OneTimeLink.created_at)
        .where(Delivery.kind == OneTimeLink.purpose)  # An email's kind equals its link's purpose.
    )
    query = (
        select(Account, OneTimeLink.purpose, deliveries.exists())
        .join(OneTimeLink, Account.id == OneTimeLink.account_id)
        .where(Account.person_id.in_(persons), are_open(now))
        .where(OneTimeLink.used_at.is_(None), OneTimeLink.replaced_at.is_(None), OneTimeLink.ends_at > now)
        .order_by(Account.id, OneTimeLink.id)
    )
    return {account: _OpenLink(Purpose(purpose), is_emailed) for account, purpose, is_emailed in session.execute(query)}
