"""Users sign in with their own email address, allowing for typing variations, or else with their account name."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sqlalchemy.orm import Session

from saanphaen.engine import ProcessEngine, SystemClock
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.service import create_account, disable_account
from saanphaen.web.organization.accounts.sign_in_names import (
    find_account,
    format_login,
    new_account_numbers,
    reserve_email_for_sign_in,
    sign_in_names_of,
)
from saanphaen.workflows.organization.models import Person

REGISTER = {
    "kanda": "kanda@lampang.go.th",
    "somchai": "saraban@lampang.go.th",
    "wipa": "saraban@lampang.go.th",
    "before": "governor@lampang.go.th",
    "after": "governor@lampang.go.th",
    "prasert": None,
}


@pytest.fixture
def session(database_url: str) -> Iterator[Session]:
    engine = ProcessEngine.open(database_url)
    with engine.unit_of_work() as uow:
        for number, (person, email) in enumerate(REGISTER.items()):
            left = uow.now if person == "before" else None
            uow.session.add(Person(id=person, name=person, email=email, left_at=left))
            uow.session.flush()
            create_account(uow.session, person_id=person, login=f"48271{number}", password_hash=None, now=uow.now)
        yield uow.session
    engine.close()


def find(session: Session, typed: str) -> str | None:
    account = find_account(session, typed, now=SystemClock().now())
    return None if account is None else account.person_id


@pytest.mark.parametrize(
    ("typed", "person"),
    [
        ("kanda@lampang.go.th", "kanda"),
        (" Kanda @Lampang.go.th ", "kanda"),
        ("saraban@lampang.go.th", None),  # two people have it: their names decide
        ("482711", "somchai"),
        ("๔๘๒ ๗๑๒", "wipa"),
        ("482-715", "prasert"),
        ("governor@lampang.go.th", "after"),  # the address of an office goes on to the next one
        ("482713", "before"),
        ("", None),
        ("48271", None),
    ],
)
def test_people_are_found_by_what_they_type(session: Session, typed: str, person: str | None) -> None:
    assert find(session, typed) == person


def test_a_name_counts_before_an_address_and_a_closed_account_takes_none(session: Session) -> None:
    session.add(Person(id="old", name="old"))
    session.flush()
    create_account(session, person_id="old", login="kanda@lampang.go.th", password_hash=None, now=SystemClock().now())
    assert find(session, "kanda@lampang.go.th") == "old"

    somchai = session.query(Account).filter_by(person_id="somchai").one()
    disable_account(session, somchai, now=somchai.created_at)
    session.flush()
    assert find(session, "saraban@lampang.go.th") == "wipa"


def test_people_are_told_the_name_that_leads_to_them_alone(session: Session) -> None:
    accounts = session.query(Account).all()
    told = sign_in_names_of(session, accounts, now=accounts[0].created_at)

    assert {account.person_id: told[account.id] for account in accounts} == {
        "kanda": "kanda@lampang.go.th",
        "somchai": "482 711",
        "wipa": "482 712",
        "before": "482 713",
        "after": "governor@lampang.go.th",
        "prasert": "482 715",
    }


def test_new_names_are_free_and_can_be_told_over_the_telephone(session: Session) -> None:
    names = new_account_numbers(session, 300)

    assert len(set(names)) == 300
    assert all(len(name) == 6 and name.isdecimal() and name[0] != "0" for name in names)
    assert format_login(names[0]) == f"{names[0][:3]} {names[0][3:]}"
    assert format_login("somchai") == "somchai"


def test_who_had_an_address_alone_keeps_it_when_others_get_the_same(session: Session) -> None:
    now = SystemClock().now()
    kanda, prasert = (session.query(Account).filter_by(person_id=person).one() for person in ("kanda", "prasert"))
    reserve_email_for_sign_in(session, kanda, now=now)

    session.get_one(Person, "prasert").email = "kanda@lampang.go.th"
    session.flush()
    reserve_email_for_sign_in(session, prasert, now=now)

    assert find(session, "kanda@lampang.go.th") == "kanda"
    assert sign_in_names_of(session, [kanda, prasert], now=now) == {
        kanda.id: "kanda@lampang.go.th",
        prasert.id: "482 715",
    }

    session.get_one(Person, "kanda").left_at = kanda.created_at
    session.flush()
    session.expire_all()
    assert find(session, "kanda@lampang.go.th") == "prasert", "whoever is left has it alone"
