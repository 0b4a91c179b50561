"""Creates, finds, lists, closes and reopens accounts, and changes their passwords."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy import ColumnElement, and_, delete, insert, or_, select, tuple_
from sqlalchemy.orm import Session

from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.credentials.revocation import revoke_links_and_sessions
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.models import Account, Identity, PasswordRequest, are_open
from saanphaen.web.organization.accounts.waiting_requests import SET_ACCOUNT_CLOSED, expire_requests
from saanphaen.workflows.notifications.models import Address
from saanphaen.workflows.organization.models import Person, SearchableText
from saanphaen.workflows.organization.people_search import index_contains_words
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.safeguards.last_administrator import record_loss_of_sign_in
from saanphaen.workflows.organization.search_index import split_search_words

_MAX_LOGIN_LENGTH = 100
AS_NUMBER = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789", " ")
"""Converts a printed or spoken account number to its stored form."""


def clean_login(text: str) -> str:
    """Return an account name as it is stored."""
    return "".join(character for character in text if character.isprintable()).strip().lower()[:_MAX_LOGIN_LENGTH]


def create_account(
    session: Session,
    *,
    person_id: str,
    login: str,
    password_hash: str | None,
    now: dt.datetime,
    must_choose: bool = False,
) -> Account:
    """Create a person's account. With `must_choose`, they must replace the password that somebody else set."""
    account = Account(
        person_id=person_id,
        login=clean_login(login),
        password_hash=password_hash,
        must_choose=must_choose,
        created_at=now,
    )
    session.add(account)
    session.flush()
    return account


def change_password(
    session: Session,
    account: Account,
    password_hash: str,
    *,
    now: dt.datetime,
    keeping: int | None = None,
    must_choose: bool = False,
    keeps_work_accounts: bool = False,
) -> None:
    """Store a new password, and end the account's other ways in like `revoke_ways_in`.

    Pass `must_choose` if somebody else set the password, so that the owner replaces it at the next sign-in.
    """
    revoke_ways_in(
        session, account, EndReason.PASSWORD_CHANGED, now=now, keeping=keeping, keeps_work_accounts=keeps_work_accounts
    )
    account.password_hash = password_hash
    account.must_choose = must_choose


def revoke_ways_in(
    session: Session,
    account: Account,
    reason: EndReason,
    *,
    now: dt.datetime,
    keeping: int | None = None,
    keeps_work_accounts: bool = False,
) -> None:
    """End whatever an intruder may know or have added. The caller then gives the owner one new way to sign in.

    That is the password, work accounts, links, feed, notification addresses and sessions except `keeping`. The second
    factor stays, because it lets nobody in by itself, and a stolen mailbox must not remove it.
    """
    account.password_hash = None
    account.must_choose = False
    if not keeps_work_accounts:
        session.execute(delete(Identity).filter_by(account_id=account.id))
    revoke_links_and_sessions(session, [account], reason, now=now, keeping=keeping)
    _remove_addresses(session, account)


def upgrade_password_hash(account: Account, password_hash: str | None) -> None:
    """Store a newer hash of the same password. Sessions and links stay valid."""
    account.password_hash = password_hash


def request_password_links(session: Session, account_ids: Sequence[int | None], *, now: dt.datetime) -> None:
    """Ask the worker to email password links. An unknown account is None, and takes the same statement."""
    rows = [{"account_id": account_id, "asked_at": now} for account_id in account_ids]
    session.execute(insert(PasswordRequest).values(rows))


def disable_account(session: Session, account: Account, *, now: dt.datetime) -> None:
    """Close an account, and end its links, its sessions and other requests to close or reopen it."""
    account.disabled_at = now
    expire_requests(session, SET_ACCOUNT_CLOSED, account.id, now=now)
    record_loss_of_sign_in(session, account.person_id)
    revoke_links_and_sessions(session, [account], EndReason.DISABLED, now=now)


def enable_account(session: Session, account: Account) -> None:
    """Reopen a closed account, without its feed and notification addresses."""
    account.disabled_at = None
    _remove_addresses(session, account)


def _remove_addresses(session: Session, account: Account) -> None:
    """Remove the calendar feed and the notification addresses, because an intruder may have added them."""
    session.execute(delete(Address).filter_by(person_id=account.person_id))


def reset_second_factor(session: Session, account: Account, *, now: dt.datetime, keeping: int | None = None) -> bool:
    """Remove an account's second factor, and end its links and its sessions except `keeping`.

    Return whether it had a second factor.
    """
    if not two_factor.remove(session, account.id, now=now):
        return False
    revoke_links_and_sessions(session, [account], EndReason.FACTOR_CHANGED, now=now, keeping=keeping)
    return True


def unused_for(period: dt.timedelta, now: dt.datetime) -> ColumnElement[bool]:
    """Return the condition that an account is open, and has no sign-in on record within a period before now."""
    return and_(are_open(now), or_(Account.last_sign_in_at.is_(None), Account.last_sign_in_at <= now - period))


def list_accounts(
    session: Session, *, after: str, limit: int, text: str = "", only: ColumnElement[bool] | None = None
) -> Sequence[Account]:
    """Return a page of accounts, including closed ones, ordered by their owners' names.

    Args:
        session: The database session.
        after: The sign-in name of the last account on the previous page.
        limit: The maximum number of accounts to return.
        text: Search text. It matches the start of a sign-in name, or the owner's name, position or office.
        only: A further condition, such as `unused_for`.
    """
    sort_columns = Person.name_order, Person.id
    query = select(Account).join(Person, Person.id == Account.person_id).order_by(*sort_columns).limit(limit)
    if only is not None:
        query = query.where(only)
    cursor_query = select(*sort_columns).join(Account, Account.person_id == Person.id).where(Account.login == after)
    if after and (cursor := session.execute(cursor_query).first()) is not None:
        query = query.where(tuple_(*sort_columns) > tuple_(*cursor))
    if login := clean_login(text):
        words = split_search_words(text)
        index_matches = index_contains_words(words, tuple(role_names(session).roles.values()))
        has_words = Account.person_id.in_(
            select(SearchableText.person_id).where(SearchableText.person_id.is_not(None), index_matches)
        )
        prefixes = (login, login.translate(AS_NUMBER))
        login_matches = or_(
            *(and_(Account.login >= prefix, Account.login < prefix + "\U0010ffff") for prefix in sorted(set(prefixes)))
        )
        query = query.where(or_(login_matches, has_words) if words else login_matches)
    return session.scalars(query).all()


def get_account(session: Session, account_id: int) -> Account | None:
    """Return an account, disabled or not; None if there is none."""
    return session.get(Account, account_id)


def any_account(session: Session, *, login: str = "", person_id: str = "") -> Account | None:
    """Return the account with this name or of this person, disabled or not; None if there is none."""
    query = select(Account).where(or_(Account.login == clean_login(login), Account.person_id == person_id))
    return session.scalars(query.limit(1)).first()


def find_account(session: Session, login: str, *, now: dt.datetime) -> Account | None:
    """Return the account with this name that may sign in, None if there is none."""
    query = select(Account).where(Account.login == clean_login(login), are_open(now))
    return session.scalars(query).one_or_none()


def find_account_of_person(session: Session, person_id: str, *, now: dt.datetime) -> Account | None:
    """Return the account of a person, None if there is none that may sign in."""
    query = select(Account).where(Account.person_id == person_id, are_open(now))
    return session.scalars(query).one_or_none()
