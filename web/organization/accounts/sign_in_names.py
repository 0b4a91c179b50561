"""Decides a person's sign-in name: their email address if nobody shares it, or else a short number.

An account's name is a number that is easy to read out by telephone, or the name that the command `users add` gave it.
Offices often share one address (saraban@…), and their staff then use the account's name. A person who signed in while
an address was theirs alone can keep using it, even if somebody else gets it later.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import re
import secrets
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from sqlalchemy import ColumnElement, and_, func, or_, select, union_all
from sqlalchemy.orm import Session

from saanphaen.web.organization.accounts.models import Account, are_open
from saanphaen.web.organization.accounts.service import AS_NUMBER, clean_login
from saanphaen.workflows.organization.models import Person

# no leading zero, because spreadsheets remove it
_MIN_NUMBER = 100_000
_MAX_NUMBER = 999_999
_NUMBER: Final = re.compile(r"[0-9]{6}")


def find_account(session: Session, typed: str, *, now: dt.datetime) -> Account | None:
    """Return the account, open or closed, that a typed name or email address identifies, or None.

    A shared address identifies nobody, except a person who used it before it was shared.
    """
    accounts = find_accounts(session, typed, now=now, limit=2)
    return accounts[0] if len(accounts) == 1 else None


def find_accounts(session: Session, typed: str, *, now: dt.datetime, limit: int) -> Sequence[Account]:
    """Return the account with a name, or else the accounts of the people with an email address.

    A closed account is returned for an address only if no open one has it. Case, spaces and Thai digits do not matter.
    """
    as_stored = clean_login(typed)
    compact = as_stored.translate(AS_NUMBER)
    number = compact.replace("-", "")
    login_variants = [as_stored, compact, number if _NUMBER.fullmatch(number) else compact]
    by_name = select(Account.id).where(Account.login.in_(login_variants))
    by_address = select(Account.id).join(Person, Person.id == Account.person_id)
    matching_ids = union_all(by_name, by_address.where(Person.email == compact, has_not_left(now)))
    query = select(Account).where(Account.id.in_(matching_ids))
    has_reserved_address = func.coalesce(Account.address_mark, "") == _hash_address(compact)
    order = (
        (Account.login == as_stored).desc(),
        Account.login.in_(login_variants).desc(),
        are_open(now).desc(),
        has_reserved_address.desc(),
    )
    accounts = session.scalars(query.order_by(*order, Account.id).limit(limit)).all()
    open_accounts = [account for account in accounts if account.is_open(now)]
    if accounts and accounts[0].login in login_variants:
        return accounts[:1]
    if open_accounts and open_accounts[0].address_mark == _hash_address(compact):
        return open_accounts[:1]
    return open_accounts or accounts[:1]


def sign_in_names_of(session: Session, accounts: Collection[Account], *, now: dt.datetime) -> Mapping[int, str]:
    """Return the sign-in name to show to each account's owner, by account id."""
    persons = {account.person_id for account in accounts}
    emails = {email for email in session.scalars(select(Person.email).where(Person.id.in_(persons))) if email}
    holders: dict[str, set[str]] = {}
    reserved_by: dict[str, str] = {}
    with_same_email = (
        select(Person.email, Person.id, Account.address_mark)
        .outerjoin(Account, and_(Account.person_id == Person.id, are_open(now)))
        .where(Person.email.in_(emails), has_not_left(now))
        .order_by(Account.id.desc())
    )
    for email, person, address_hash in session.execute(with_same_email):
        address = str(email)
        holders.setdefault(address, set()).add(person)
        if address_hash == _hash_address(address):
            reserved_by[address] = person
    logins_like_emails = select(Account.login, Account.person_id).where(Account.login.in_(emails))
    for address, person in session.execute(logins_like_emails):
        holders.setdefault(address, set()).add(person)
        reserved_by[address] = person
    address_by_person = {
        reserved_by.get(address, next(iter(people))): address
        for address, people in holders.items()
        if address in reserved_by or len(people) == 1
    }
    return {account.id: address_by_person.get(account.person_id, format_login(account.login)) for account in accounts}


def reserve_email_for_sign_in(session: Session, account: Account, *, now: dt.datetime) -> None:
    """Reserve an email address that identifies only this account, so that it still does if it is shared later."""
    address = address_of_person(session, account.person_id)
    address_hash = _hash_address(address)
    if address and account.address_mark != address_hash and find_account(session, address, now=now) is account:
        account.address_mark = address_hash


def address_of_person(session: Session, person_id: str) -> str:
    """Return a person's email address from the register, or an empty string."""
    return session.scalar(select(Person.email).where(Person.id == person_id)) or ""


def new_account_numbers(session: Session, count: int) -> Sequence[str]:
    """Return random six-digit numbers that no account has as its name."""
    names: dict[str, None] = {}
    while len(names) < count:
        drawn = {str(_MIN_NUMBER + secrets.randbelow(_MAX_NUMBER - _MIN_NUMBER + 1)) for _ in range(count - len(names))}
        taken = set(session.scalars(select(Account.login).where(Account.login.in_(drawn))))
        names |= dict.fromkeys(drawn - taken)
    return list(names)


def format_login(login: str) -> str:
    """Return an account's name for display. A number is split into two groups of three digits."""
    return f"{login[:3]} {login[3:]}" if _NUMBER.fullmatch(login) else login


def _hash_address(address: str) -> str:
    return hashlib.sha256(address.encode(errors="surrogatepass")).hexdigest()


def has_not_left(now: dt.datetime) -> ColumnElement[bool]:
    """Return the condition that a person of the register has not left."""
    return or_(Person.left_at.is_(None), Person.left_at > now)
