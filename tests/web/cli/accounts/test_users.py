"""`saanphaen users`: accounts and their passwords."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.password_hashing import matches_password_hash
from saanphaen.web.organization.accounts.models import AccountAction, Identity, SecondFactor
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.positions.appointments import record_departure
from saanphaen.workflows.simulation.replay.people import people
from tests.support.command import Command

PASSWORD = "ดอกฝ้าย ลำปาง 2569"


@pytest.fixture
def staffed(prepared: Command) -> Command:
    """The same with the people of the demo in the organisation."""
    from saanphaen.workflows.simulation.replay.people import seed_invented_people

    engine = open_engine(prepared.url)
    with engine.unit_of_work() as uow:
        seed_invented_people(uow.session, uow.now)
    engine.close()
    return prepared


def account(command: Command, login: str):
    engine = open_engine(command.url)
    with engine.reading() as read:
        found = service.any_account(read.session, login=login)
        assert found is not None
        read.session.expunge(found)
    engine.close()
    return found


def test_a_person_gets_an_account_a_password_and_loses_both(staffed: Command) -> None:
    person = next(iter(people()))

    added = staffed("users", "add", "Somsri", "--person", person, "--password-stdin", input=f"{PASSWORD}\n")
    assert (added.exit_code, added.stdout) == (
        0,
        "somsri may sign in.\nThe first sign-in asks for another password.\n",
    )
    assert matches_password_hash(account(staffed, "somsri").password_hash, PASSWORD)
    assert account(staffed, "somsri").must_choose
    assert re.search(rf"somsri +{person}", staffed("users", "list").stdout)

    other = "กาดกองต้า ลำปาง 1"
    changed = staffed("users", "set-password", "somsri", input=f"{other}\n{other}\n")
    assert changed.exit_code == 0
    assert other not in changed.output
    assert matches_password_hash(account(staffed, "somsri").password_hash, other)

    assert staffed("users", "disable", "somsri").exit_code == 0
    assert account(staffed, "somsri").disabled_at is not None
    assert "disabled" in staffed("users", "list").stdout
    assert staffed("users", "disable", "somsri").stdout == "Nothing to do: somsri is already disabled.\n"
    assert staffed("users", "enable", "somsri").exit_code == 0
    assert account(staffed, "somsri").disabled_at is None
    assert staffed("users", "enable", "somsri").stdout == "Nothing to do: somsri is already enabled.\n"
    assert [staffed("users", "make-administrator", "somsri").stdout for _run in range(2)][1].count("already") == 1


def test_who_has_left_is_listed_so_and_is_given_no_account(staffed: Command) -> None:
    first, second = list(people())[:2]
    staffed("users", "add", "somsri", "--person", first, "--password-stdin", input=f"{PASSWORD}\n")
    engine = open_engine(staffed.url)
    with engine.unit_of_work() as uow:
        for person in (first, second):
            record_departure(uow.session, person, at=uow.now, reason="ลาออก", actor=SYSTEM)
    engine.close()

    refused = [
        staffed("users", "enable", "somsri"),
        staffed("users", "add", "x", "--person", second, "--password-stdin", input=f"{PASSWORD}\n"),
    ]

    assert re.search(r"somsri .* left \d{4}-\d\d-\d\d", staffed("users", "list").stdout)
    assert [(answer.exit_code, "has left" in answer.stderr) for answer in refused] == [(1, True)] * 2


def test_the_operator_cannot_set_a_common_password(staffed: Command) -> None:
    answer = staffed("users", "add", "gov", "--person", "demo-th52-governor", "--password-stdin", input="P@ssw0rd1234")

    assert answer.exit_code == 1
    assert "hard to guess" in answer.stderr


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        (("users", "add", "x", "--person", "nobody", "--password-stdin"), "'nobody' was not found"),
        (("users", "set-password", "nobody", "--password-stdin"), "there is none with the name 'nobody'"),
        (("users", "disable", "nobody"), "there is none with the name 'nobody'"),
        (("users", "enable", "nobody"), "there is none with the name 'nobody'"),
    ],
)
def test_who_is_not_there_is_refused(staffed: Command, arguments: tuple[str, ...], told: str) -> None:
    answer = staffed(*arguments, input=f"{PASSWORD}\n")

    assert answer.exit_code == 1
    assert told in answer.stderr


def test_a_short_password_and_a_second_account_are_refused(staffed: Command) -> None:
    first, second = list(people())[:2]
    add = ("users", "add", "--password-stdin")

    short = staffed(*add, "one", "--person", first, input="short\n")
    assert (short.exit_code, "at least 12" in short.stderr) == (1, True)
    assert staffed(*add, "one", "--person", first, input=f"{PASSWORD}\n").exit_code == 0
    assert "already exists" in staffed(*add, "one", "--person", second, input=f"{PASSWORD}\n").stderr
    assert "already exists" in staffed(*add, "two", "--person", first, input=f"{PASSWORD}\n").stderr


def test_an_installation_without_an_administrator_gets_one_back(staffed: Command) -> None:
    planner = "demo-th52-planner"
    staffed("users", "add", "somsri", "--person", planner, "--password-stdin", input=f"{PASSWORD}\n")
    staffed("users", "disable", "somsri")

    made = staffed("users", "make-administrator", "somsri")
    again = staffed("users", "make-administrator", "somsri")
    last = staffed("users", "disable", "somsri")

    assert (made.exit_code, again.exit_code) == (0, 0)
    assert made.stdout == "somsri is an administrator.\nThe account was disabled, and is now enabled.\n"
    assert again.stdout == "somsri is already an administrator.\n"
    assert "ผู้ดูแลระบบ" in next(line for line in staffed("users", "list").stdout.splitlines() if "somsri" in line)
    assert last.exit_code == 1
    assert "this would end the last one" in last.stderr


def test_what_the_operator_does_with_an_account_stays_on_record(staffed: Command, monkeypatch) -> None:
    monkeypatch.setattr("os.getlogin", lambda: "somsak")
    staffed("users", "add", "gov", "--person", "demo-th52-governor", "--password-stdin", input=PASSWORD)
    number, engine = account(staffed, "gov").id, open_engine(staffed.url)
    with engine.unit_of_work() as uow:
        uow.session.add(SecondFactor(account_id=number, sealed="x", last_step=0, enabled_at=uow.now))

    staffed("users", "reset-totp", "gov", "--reason", "เครื่องหาย")
    staffed("users", "set-password", "gov", "--password-stdin", "--reason", "ลืม", input=PASSWORD)
    for verb in ("disable", "disable", "make-administrator"):
        staffed("users", verb, "gov")

    with engine.reading() as read:
        acts = read.session.scalars(select(AccountAction).order_by(AccountAction.id)).all()
        assert {(one.person_id, one.operator) for one in acts} == {("demo-th52-governor", "somsak")}
        assert [one.kind for one in acts] == ["made", "second_step", "password", "closed", "administrator", "opened"]
        assert [one.reason for one in acts if one.reason] == ["เครื่องหาย", "ลืม"]
    engine.close()


@pytest.mark.parametrize(("emergency_account", "left"), [("", 0), ("admin", 1)])
def test_the_operators_password_removes_what_an_intruder_added_unless_passwords_are_off(
    staffed: Command, monkeypatch, emergency_account: str, left: int
) -> None:
    staffed("users", "add", "gov", "--person", "demo-th52-governor", "--password-stdin", input=PASSWORD)
    number, engine = account(staffed, "gov").id, open_engine(staffed.url)
    with engine.unit_of_work() as uow:
        uow.session.add(SecondFactor(account_id=number, sealed="x", last_step=0, enabled_at=uow.now))
        uow.session.add(
            Identity(account_id=number, issuer="i", subject="s", shown="", linked_at=uow.now, used_at=uow.now)
        )
    settings = Settings(database_url=staffed.url, emergency_account=emergency_account)
    monkeypatch.setattr("saanphaen.web.cli.context.read_settings", lambda **_options: settings)

    assert staffed("users", "set-password", "gov", "--password-stdin", input=PASSWORD).exit_code == 0

    with engine.reading() as read:
        assert [len(read.session.scalars(select(table)).all()) for table in (SecondFactor, Identity)] == [left, left]
    engine.close()
