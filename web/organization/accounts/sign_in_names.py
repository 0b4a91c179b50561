"""Under which name somebody signs in: the e-mail address of the register where it is theirs alone, else a short number.

A name of an account is a number that can be told over the telephone, or what the command `users add` gave it. Offices
often share one address (saraban@…): then the name of the account decides. Only whoever signed in while the address was
theirs alone goes on with it, whatever the record of somebody else says later.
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

from web.organization.accounts.models import Account, are_open
from web.organization.accounts.service import AS_NUMBER, clean_login
from workflows.organization.models import Person

_FEWEST, _MOST = 100_000, 999_999  # no zero in front, which spreadsheets take away
_NUMBER: Final = re.compile(r"[0-9]{6}")


def find_account(session: Session, typed: str, *, now: dt.datetime) -> Account | None:
    """Return the account that somebody means, open or not, None if there is none.

    An address that several people share means none of them, except whoever had it alone before.
    """
    found = find_accounts(session, typed, now=now, limit=2)
    return found[0] if len(found) == 1 else None


def find_accounts(session: Session, typed: str, *, now: dt.datetime, limit: int) -> Sequence[Account]:
    """Return the account of a name, else those of the people who have an address; a closed one only if it is alone.

    Case, blanks and Thai digits do not matter.
    """
    as_stored = clean_login(typed)
    squeezed = as_stored.translate(AS_NUMBER)
    number = squeezed.replace("-", "")
    named = [as_stored, squeezed, number if _NUMBER.fullmatch(number) else squeezed]
    by_name = select(Account.id).where(Account.login.in_(named))
    by_address = select(Account.id).join(Person, Person.id == Account.person_id)
    found = union_all(by_name, by_address.where(Person.email == squeezed, is_there(now)))
    query = select(Account).where(Account.id.in_(found))
    had_alone = func.coalesce(Account.address_mark, "") == _mark_of(squeezed)
    order = (
        (Account.login == as_stored).desc(),
        Account.login.in_(named).desc(),
        are_open(now).desc(),
        had_alone.desc(),
    )
    accounts = session.scalars(query.order_by(*order, Account.id).limit(limit)).all()
    there = [account for account in accounts if account.is_open(now)]
    if accounts and accounts[0].login in named:
        return accounts[:1]
    if there and there[0].address_mark == _mark_of(squeezed):
        return there[:1]
    return there or accounts[:1]


def names_of(session: Session, accounts: Collection[Account], *, now: dt.datetime) -> Mapping[int, str]:
    """Return what to tell people as the name under which they sign in, by the number of the account."""
    persons = {account.person_id for account in accounts}
    own = {email for email in session.scalars(select(Person.email).where(Person.id.in_(persons))) if email}
    holders: dict[str, set[str]] = {}
    first: dict[str, str] = {}
    at_the_address = (
        select(Person.email, Person.id, Account.address_mark)
        .outerjoin(Account, and_(Account.person_id == Person.id, are_open(now)))
        .where(Person.email.in_(own), is_there(now))
        .order_by(Account.id.desc())
    )
    for email, person, mark in session.execute(at_the_address):
        address = str(email)
        holders.setdefault(address, set()).add(person)
        if mark == _mark_of(address):
            first[address] = person
    named_so = select(Account.login, Account.person_id).where(Account.login.in_(own))
    for address, person in session.execute(named_so):
        holders.setdefault(address, set()).add(person)
        first[address] = person
    told = {
        first.get(address, next(iter(people))): address
        for address, people in holders.items()
        if address in first or len(people) == 1
    }
    return {account.id: told.get(account.person_id, spoken(account.login)) for account in accounts}


def keep_address(session: Session, account: Account, *, now: dt.datetime) -> None:
    """Let the address that leads to somebody alone go on doing so, when others get the same one later."""
    address = address_of_person(session, account.person_id)
    mark = _mark_of(address)
    if address and account.address_mark != mark and find_account(session, address, now=now) is account:
        account.address_mark = mark


def address_of_person(session: Session, person_id: str) -> str:
    """Return the e-mail address that the register has of a person, empty where there is none."""
    return session.scalar(select(Person.email).where(Person.id == person_id)) or ""


def new_names(session: Session, count: int) -> Sequence[str]:
    """Return numbers that nobody has as a name."""
    names: dict[str, None] = {}
    while len(names) < count:
        drawn = {str(_FEWEST + secrets.randbelow(_MOST - _FEWEST + 1)) for _ in range(count - len(names))}
        taken = set(session.scalars(select(Account.login).where(Account.login.in_(drawn))))
        names |= dict.fromkeys(drawn - taken)
    return list(names)


def spoken(login: str) -> str:
    """Return the name of an account as it is told: a number in two groups of three."""
    return f"{login[:3]} {login[3:]}" if _NUMBER.fullmatch(login) else login


def _mark_of(address: str) -> str:
    return hashlib.sha256(address.encode(errors="surrogatepass")).hexdigest()


def is_there(now: dt.datetime) -> ColumnElement[bool]:
    """Return the condition that a person of the register has not left."""
    return or_(Person.left_at.is_(None), Person.left_at > now)
