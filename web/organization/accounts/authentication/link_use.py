"""Decides what a one-time link may set, and which of an account's earlier ways in end when it is used."""

from __future__ import annotations

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts.account_log import is_slip, log_link_use
from saanphaen.web.organization.accounts.credentials import one_time_links, two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.identities import may_use_password
from saanphaen.web.organization.accounts.models import Account, OneTimeLink


def accept_link(uow: UnitOfWork, account: Account, link: OneTimeLink) -> bool:
    """Use up a link, and return whether it was still valid. A slip removes the second factor."""
    if not one_time_links.use_link(uow.session, link.id, now=uow.now):
        return False
    if removes_second_factor(uow.session, account, link):
        two_factor.remove(uow.session, account.id, now=uow.now)
    log_link_use(uow, account, link.id)
    return True


def removes_second_factor(session: Session, account: Account, link: OneTimeLink) -> bool:
    """Return whether a link removes an authenticator, with which an intruder could lock the owner out.

    Only a slip does, because it needs the same approval as a reset of the second factor.
    """
    return two_factor.find(session, account.id) is not None and is_slip(session, account, link.id)


def keeps_work_accounts(account: Account, link: OneTimeLink) -> bool:
    """Return whether somebody who signs in only with a work account has asked for a first password."""
    return account.password_hash is None and link.purpose == Purpose.NEW_PASSWORD


def may_link_work_account(account: Account, link: OneTimeLink, settings: Settings) -> bool:
    """Return whether a link can be accepted with a work account.

    Anybody with the owner's mailbox can get a password link. If it could link a work account, the owner's first
    password would keep that one.
    """
    return link.purpose == Purpose.INVITATION or not may_use_password(account.login, settings)
