"""A one-time link sets a password once, expires, is replaced by a newer link, and is not used up by viewing."""

from __future__ import annotations

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, new_link, one_time_link_url
from saanphaen.web.organization.accounts.models import OneTimeLink
from saanphaen.web.organization.accounts.service import disable_account
from tests.support.organization.accounts import ELSEWHERE, Accounts, attempt_sign_in, is_open
from tests.support.web import PASSWORD, Browser

NEW = "ข้าวเหนียว น้ำพริกอ่อง"


def link(office: Accounts, purpose: Purpose = Purpose.INVITATION, login: str = "somchai") -> str:
    with office.engine.unit_of_work(SYSTEM) as uow:
        return new_link(uow.session, account_id=office.account(login).id, purpose=purpose, now=uow.now)


def set_password(browser: Browser, token: str, new: str = NEW, again: str | None = None) -> int:
    return browser.post(
        "/begin", {"code": token, "new_password": new, "again": new if again is None else again}
    ).status_code


def test_a_link_sets_the_password_once_and_ends_what_was_open(office: Accounts) -> None:
    token, before, browser = link(office), office.sign_in(), office.visitor(ELSEWHERE)
    for _ in range(3):  # a mail scanner, the person, the person again
        assert browser.get("/begin").status_code == 200
        page = browser.post("/begin", {"code": token.lower().replace("-", " ")})
        assert page.status_code == 200
        assert "สมชาย ใจดี" in page.text
        assert 'value="somchai"' in page.text
    assert is_open(before)

    assert set_password(browser, token) == 303
    assert is_open(browser)
    assert not is_open(before)
    assert attempt_sign_in(office.visitor(), "somchai", PASSWORD).status_code == 422
    assert attempt_sign_in(office.visitor(), "somchai", NEW).status_code == 303
    assert set_password(office.visitor(), token, "อีกรหัสผ่านหนึ่ง 2569") == 422
    assert "ใช้ตั้งรหัสผ่านไปแล้ว" in office.visitor().post("/begin", {"code": token}).text


def test_a_wrong_entry_keeps_the_link(office: Accounts) -> None:
    token, browser = link(office), office.visitor()

    assert [set_password(browser, token, *typed) for typed in (("สั้น",), (NEW, "อื่น"), ("somchai somchai",))] == [422] * 3
    assert set_password(browser, token) == 303


def test_a_forgotten_password_is_not_taken_again_and_nobody_learns_it_by_a_link(office: Accounts) -> None:
    token, browser = link(office, Purpose.NEW_PASSWORD), office.visitor()
    form = {"code": token, "new_password": PASSWORD, "again": PASSWORD}

    assert "ซ้ำกับรหัสผ่านปัจจุบัน" in browser.post("/begin", form).text
    for _ in range(10):
        answer = browser.post("/begin", form)
    assert "หลายครั้งเกินไป" in answer.text
    assert "ซ้ำกับรหัสผ่านปัจจุบัน" not in answer.text
    office.clock.advance(hours=1)
    assert set_password(browser, token) == 303


def test_newer_links_time_passwords_and_closed_accounts_end_a_link(office: Accounts) -> None:
    browser = office.visitor()
    old, newer, forgotten = link(office), link(office), link(office, Purpose.NEW_PASSWORD)
    assert [browser.post("/begin", {"code": code}).status_code for code in (old, newer, forgotten)] == [422, 200, 200]

    assert set_password(browser, forgotten) == 303  # whoever has a password needs no invitation
    assert browser.post("/begin", {"code": newer}).status_code == 422

    late = link(office)
    office.clock.advance(days=7, seconds=1)
    assert "ใช้ได้ถึง" in browser.post("/begin", {"code": late}).text
    assert set_password(browser, late) == 422

    closed = link(office)
    office.change("somchai", disable_account)
    assert "ไม่พบลิงก์นี้" in browser.post("/begin", {"code": closed}).text
    assert set_password(browser, closed) == 422


def test_the_second_factor_is_still_asked_for(office: Accounts) -> None:
    token, browser = link(office, Purpose.NEW_PASSWORD), office.visitor()
    office.give_factor()

    answer = browser.post("/begin", {"code": token, "new_password": NEW, "again": NEW})

    assert answer.location == "/sign-in/code"
    assert not is_open(browser)


def test_another_persons_session_gives_way(office: Accounts) -> None:
    token, browser = link(office), office.sign_in("wichai")

    assert "วิชัย คำปัน" in browser.post("/begin", {"code": token}).text
    assert set_password(browser, token) == 303
    assert "สมชาย ใจดี" in browser.get("/tasks").text


def test_a_second_tab_goes_on_after_the_first_has_signed_in(office: Accounts) -> None:
    token, browser = link(office), office.visitor()
    stale = browser.get("/begin").text.split('name="csrf-token" content="')[1].split('"')[0]
    assert attempt_sign_in(browser, "wichai").status_code == 303

    form = {"code": token, "new_password": NEW, "again": NEW, "csrf_token": stale}
    answer = browser.client.post("/begin", data=form)

    assert answer.status_code == 400  # nothing is set, but the page goes on from here
    assert token in answer.text
    assert 'name="new_password"' in answer.text


def test_the_token_is_kept_nowhere_and_travels_in_no_address(office: Accounts) -> None:
    token = link(office)

    assert one_time_link_url(token, "https://plans.example.go.th/") == f"https://plans.example.go.th/begin#{token}"
    with office.engine.reading() as read:
        kept = read.session.query(OneTimeLink).order_by(OneTimeLink.id.desc()).first()
        assert kept is not None
        assert token not in str(vars(kept))
        assert token.replace("-", "") not in str(vars(kept))
