"""A user whose password was set by someone else must change it before opening any other page."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.service import change_password
from tests.support.organization.accounts import Accounts, attempt_sign_in, begin, enrol, is_open, open_accounts
from tests.support.web import PASSWORD

GIVEN, OWN = "ผู้ดูแลตั้งให้ 2569", "ข้าวเหนียว น้ำพริกอ่อง"


@pytest.fixture(scope="module", params=["sqlite"])
def opened(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Accounts]:
    yield from open_accounts(request, tmp_path_factory.mktemp("accounts"))


@pytest.fixture
def office(opened: Accounts, monkeypatch: pytest.MonkeyPatch) -> Accounts:
    office = begin(opened, monkeypatch)
    with office.engine.unit_of_work() as uow:
        account = uow.session.merge(office.account())
        change_password(uow.session, account, hash_password(GIVEN), now=uow.now, must_choose=True)
    return office


def test_nothing_opens_before_another_password_is_chosen(office: Accounts) -> None:
    browser = office.visitor()
    assert attempt_sign_in(browser, "somchai", GIVEN, next="/plans").location == "/plans"

    for path in ("/plans", "/tasks", "/sessions", "/account/second-factor", "/account/confirm"):
        assert browser.get(path).location.startswith("/account/password?next=")
    assert browser.post("/sessions/end", {"which": "others"}).status_code == 403
    page = browser.get("/account/password?next=/plans").text
    assert 'name="password"' not in page  # it was typed a moment ago

    same = browser.post("/account/password", {"new_password": GIVEN, "again": GIVEN})
    assert same.status_code == 422
    assert "ซ้ำกับรหัสผ่านปัจจุบัน" in same.text or "เหมือน" in same.text
    chosen = browser.post("/account/password", {"new_password": OWN, "again": OWN, "next": "/plans"})
    assert chosen.location == "/plans"
    assert is_open(browser)
    assert is_open(office.visitor()) is False
    assert attempt_sign_in(office.visitor(), "somchai", GIVEN).status_code == 422


def test_who_comes_back_later_types_the_given_password_again(office: Accounts) -> None:
    browser = office.visitor()
    attempt_sign_in(browser, "somchai", GIVEN)
    office.clock.advance(minutes=11)

    assert 'name="password"' in browser.get("/account/password").text
    assert browser.post("/account/password", {"new_password": OWN, "again": OWN}).status_code == 422
    answer = browser.post("/account/password", {"password": GIVEN, "new_password": OWN, "again": OWN})
    assert answer.status_code == 303


def test_the_second_factor_comes_after_the_password(office: Accounts) -> None:
    office.configure(second_factor_roles=frozenset({"*"}))
    browser = office.visitor()
    attempt_sign_in(browser, "somchai", GIVEN)

    assert browser.get("/tasks").location.startswith("/account/password")
    browser.post("/account/password", {"new_password": OWN, "again": OWN})
    assert browser.get("/tasks").location.startswith("/account/second-factor")
    enrol(office, browser)
    assert is_open(browser)


def test_passwords_that_people_have_chosen_are_left_alone(office: Accounts) -> None:
    assert is_open(office.sign_in("wichai"))
    assert PASSWORD != GIVEN
