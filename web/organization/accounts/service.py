"""Accounts: create, find, list, change the password, disable, enable; every verb takes the session and the moment."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy import and_, or_, select, tuple_
from sqlalchemy.orm import Session

from web.organization.accounts.credentials import two_factor
from web.organization.accounts.credentials.one_time_links import end_links
from web.organization.accounts.credentials.sessions import EndReason, end_all_sessions
from web.organization.accounts.models import Account, are_open
from workflows.organization.models import Person, Words
from workflows.organization.people_search import kept_with
from workflows.organization.positions.role_names import role_names
from workflows.organization.safeguards.last_administrator import shut_out
from workflows.organization.search_index import typed_words

_LONGEST_LOGIN = 100
AS_NUMBER = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789", " ")
"""Makes the number of an account, as it is printed or spoken, what is stored."""


def clean_login(text: str) -> str:
    """Return an account name as it is stored."""
    return "".join(sign for sign in text if sign.isprintable()).strip().lower()[:_LONGEST_LOGIN]


def create_account(
    session: Session,
    *,
    person_id: str,
    login: str,
    password_hash: str | None,
    now: dt.datetime,
    must_choose: bool = False,
) -> Account:
    """Create the account of a person, who chooses another password first where somebody else has set this one."""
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
) -> None:
    """Store a new password and end all links and sessions of the account, except the one in which it was changed.

    Where somebody else has set it, the person chooses another one at the next sign-in.
    """
    account.password_hash, account.must_choose = password_hash, must_choose
    end_links(session, [account.id], now=now)
    end_all_sessions(session, account.id, EndReason.PASSWORD_CHANGED, now=now, keeping=keeping)


def disable_account(session: Session, account: Account, *, now: dt.datetime) -> None:
    """Take away the right to sign in and end all sessions."""
    account.disabled_at = now
    shut_out(session, account.person_id)
    end_all_sessions(session, account.id, EndReason.DISABLED, now=now)


def enable_account(account: Account) -> None:
    """Give the right to sign in back."""
    account.disabled_at = None


def reset_second_factor(session: Session, account: Account, *, now: dt.datetime) -> bool:
    """Forget the second factor of an account and end all its sessions; tells whether there was one."""
    if not two_factor.remove(session, account.id):
        return False
    end_all_sessions(session, account.id, EndReason.FACTOR_CHANGED, now=now)
    return True


def list_accounts(session: Session, *, after: str, limit: int, text: str = "") -> Sequence[Account]:
    """Return accounts by the names of their people, closed ones too, a page at a time.

    Args:
        session: Where.
        after: The account name of the last one on the page before.
        limit: How many at most.
        text: Only those whose account name begins so, or whose people have these words of name, position or office.
    """
    place = Person.name_order, Person.id
    query = select(Account).join(Person, Person.id == Account.person_id).order_by(*place).limit(limit)
    last = select(*place).join(Account, Account.person_id == Person.id).where(Account.login == after)
    if after and (before := session.execute(last).first()) is not None:
        query = query.where(tuple_(*place) > tuple_(*before))
    if login := clean_login(text):
        words = typed_words(text)
        kept = kept_with(words, tuple(role_names(session).roles.values()))
        has_words = Account.person_id.in_(select(Words.person_id).where(Words.person_id.is_not(None), kept))
        begins = (login, login.translate(AS_NUMBER))
        named = or_(*(and_(Account.login >= each, Account.login < each + "\U0010ffff") for each in sorted(set(begins))))
        query = query.where(or_(named, has_words) if words else named)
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
