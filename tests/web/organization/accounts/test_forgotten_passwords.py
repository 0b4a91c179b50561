"""Password reset emails go to account holders, and the page gives everyone the same response and contact details."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy import event

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.authentication.worker import PasswordRequests
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import create_account, disable_account
from tests.support.organization.staffed_installation import StaffedInstallation, code_in, set_password
from tests.support.servers.smtp_process import SmtpProcess
from tests.support.web import PASSWORD

NEW = "ข้าวเหนียว น้ำพริกอ่อง"
PEOPLE = {"kanda": "kanda@lampang.go.th", "wipa": "saraban@lampang.go.th", "somchai": "saraban@lampang.go.th"}


@pytest.fixture
def staffed(database_url: str, tmp_path: Path, mail_server: SmtpProcess) -> Iterator[StaffedInstallation]:
    opened = StaffedInstallation(database_url, tmp_path, mail_server)
    hire(opened)
    yield opened
    opened.engine.close()


def hire(staffed: StaffedInstallation) -> None:
    hashed = hash_password(PASSWORD)
    for number, (person, email) in enumerate(PEOPLE.items()):
        staffed.employ(person, f"นาง{person}", email=email)
        with staffed.engine.unit_of_work(SYSTEM) as uow:
            name = f"48271{number}"
            create_account(uow.session, person_id=person, login=name, password_hash=hashed, now=uow.now)


def answer(staffed: StaffedInstallation) -> list[Any]:
    """Let the worker answer the requests; returns the letters."""
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        PasswordRequests(staffed.settings).run(uow)
    return staffed.deliver()


def plain(page: str) -> str:
    return re.sub(r'((?:csrf|form)[-_]token" (?:content|value)=")[^"]*', r"\1", page)


@pytest.mark.parametrize("typed", ["KANDA@lampang.go.th", "๔๘๒ ๗๑๐"])
def test_a_letter_brings_a_new_password_and_the_old_one_stays_until_then(
    staffed: StaffedInstallation, typed: str
) -> None:
    before = staffed.visitor()
    before.post("/sign-in", {"login": "482710", "password": PASSWORD})

    assert staffed.visitor().post("/forgotten", {"login": typed}).status_code == 200
    (letter,) = answer(staffed)
    assert letter["to"] == "kanda@lampang.go.th"
    assert before.get("/tasks").status_code == 200

    assert set_password(staffed.visitor(), code_in(letter), NEW) == 303
    assert before.get("/tasks").status_code == 303
    for password, status in ((PASSWORD, 422), (NEW, 303)):
        assert staffed.visitor().post("/sign-in", {"login": "482710", "password": password}).status_code == status


@pytest.mark.both_databases
def test_each_reader_of_a_shared_address_gets_a_letter(staffed: StaffedInstallation) -> None:
    staffed.visitor().post("/forgotten", {"login": "saraban@lampang.go.th"})

    assert {str(letter["subject"]).rpartition("นาง")[2] for letter in answer(staffed)} == {"wipa", "somchai"}


def test_the_answer_does_not_tell_who_has_an_account(staffed: StaffedInstallation) -> None:
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        account = uow.session.merge(staffed.account("wipa"))
        disable_account(uow.session, account, now=uow.now)
    staffed.visitor().get("/forgotten")  # names of offices are read once
    told = []
    for typed in ("482710", "482711", "482799", "nobody@lampang.go.th"):
        sent: list[str] = []
        browser = staffed.visitor()
        browser.get("/sign-in")

        def note(*arguments: Any, sent: list[str] = sent) -> None:
            sent.append(arguments[2])

        engine = staffed.engine._database.engine
        event.listen(engine, "before_cursor_execute", note)
        page = browser.post("/forgotten", {"login": typed})
        event.remove(engine, "before_cursor_execute", note)
        told.append((page.status_code, plain(page.text).replace(typed, ""), sent))

    for each in told:
        assert each == told[0]
    assert [letter["to"] for letter in answer(staffed)] == ["kanda@lampang.go.th"]


def test_who_asks_again_and_again_must_wait_whether_there_is_an_account_or_not(staffed: StaffedInstallation) -> None:
    for typed in ("482710", "nobody"):
        browser = staffed.visitor()
        asked = [browser.post("/forgotten", {"login": typed}) for _ in range(4)]
        assert [each.status_code for each in asked] == [200, 200, 200, 429]
        assert asked[-1].headers["Retry-After"] == "60"
    assert len(answer(staffed)) == 1  # three requests, one letter


@pytest.mark.both_databases
def test_an_administrator_gives_a_link_by_mail_or_on_paper(staffed: StaffedInstallation) -> None:
    admin, account = staffed.admin(), staffed.account("kanda")
    assert account is not None
    page = admin.get(f"/users/{account.id}").text
    assert "kanda@lampang.go.th" in page

    admin.post(f"/users/{account.id}/link", {"way": "mail"})
    (letter,) = staffed.deliver()
    slip = admin.post(f"/users/{account.id}/link", {"way": "paper"}).text
    code = re.search(r"[A-Z0-9]{4}(?:-[A-Z0-9]{4}){3}", slip)
    assert code is not None

    assert set_password(staffed.visitor(), code_in(letter), NEW) == 422  # the newer one counts
    assert set_password(staffed.visitor(), code[0], NEW) == 303


def test_without_mail_the_page_says_whom_to_ask(sqlite_url: str, tmp_path: Path) -> None:
    staffed = StaffedInstallation(sqlite_url, tmp_path)
    hire(staffed)

    page = staffed.visitor().get("/forgotten").text
    assert "นางวนิดา ดูแลดี" in page
    assert "<form" not in page.split("<h1")[1]
    staffed.visitor().post("/forgotten", {"login": "482710"})
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        assert PasswordRequests(staffed.settings).run(uow) == 0
    staffed.engine.close()


def test_the_operator_says_whom_to_ask(sqlite_url: str, tmp_path: Path) -> None:
    staffed = StaffedInstallation(sqlite_url, tmp_path, help_contact="กลุ่มงานข้อมูล โทร. 054 123 456 <b>")

    page = staffed.visitor().get("/forgotten").text
    assert "กลุ่มงานข้อมูล โทร. 054 123 456 &lt;b&gt;" in page
    assert "นางวนิดา" not in page
    staffed.engine.close()
