"""People who have left cannot sign in by any method, and can again if they return."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.web.core.encryption import SecretCipher
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, new_link
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.service import any_account, create_account, disable_account, enable_account
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.preference_commands import add_address, addresses_of
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.appointments import record_departure
from saanphaen.workflows.organization.positions.reversals import undo_departure
from tests.support.organization.staffed_installation import TUESDAY, StaffedInstallation, set_password
from tests.support.web import PASSWORD, Browser

ADDRESS, NUMBER = "kanda@lampang.go.th", "482710"


@pytest.fixture
def staffed(database_url: str, tmp_path: Path) -> Iterator[StaffedInstallation]:
    opened = StaffedInstallation(database_url, tmp_path)
    hashed = hash_password(PASSWORD)
    for person, login, password in (("kanda", NUMBER, hashed), ("wipa", "482711", None)):
        opened.employ(person, f"นาง{person}", email=f"{person}@lampang.go.th")
        with opened.engine.unit_of_work(SYSTEM) as uow:
            create_account(uow.session, person_id=person, login=login, password_hash=password, now=uow.now)
    yield opened
    opened.engine.close()


def let_leave(staffed: StaffedInstallation, person: str, **after: float) -> None:
    """Let somebody leave some time from now."""
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        at = staffed.clock.advance(**after)
        record_departure(uow.session, person, at=at, reason="ลาออก", actor=SYSTEM)
    staffed.clock.set(TUESDAY)


def link(staffed: StaffedInstallation, person: str, purpose: Purpose) -> str:
    account = staffed.account(person)
    assert account is not None
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        return new_link(uow.session, account_id=account.id, purpose=purpose, now=uow.now)


def sign_in(staffed: StaffedInstallation, name: str) -> tuple[int, Browser]:
    browser = staffed.visitor()
    return browser.post("/sign-in", {"login": name, "password": PASSWORD}).status_code, browser


def give_factor(staffed: StaffedInstallation, account: Account) -> str:
    """Let an account have a second step; returns a recovery code."""
    shown, stored = two_factor.new_recovery_codes()
    sealed = SecretCipher(staffed.settings.secret_key).seal(
        two_factor.new_secret(), purpose=two_factor.secret_encryption_purpose(account.id)
    )
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        two_factor.enable(uow.session, account.id, sealed, step=0, now=uow.now)
        two_factor.store_recovery_codes(uow.session, account.id, stored)
    return shown[0]


@pytest.mark.both_databases
def test_nothing_lets_somebody_in_who_has_left(staffed: StaffedInstallation) -> None:
    (_status, present), account = sign_in(staffed, NUMBER), staffed.account("kanda")
    assert account is not None
    feed = re.findall(r"http://localhost(/feeds/[\w-]+\.ics)", present.post("/notifications/settings/feed").text)[0]
    code = give_factor(staffed, account)
    _status, halfway = sign_in(staffed, NUMBER)
    links = [link(staffed, "kanda", Purpose.NEW_PASSWORD), link(staffed, "wipa", Purpose.INVITATION)]
    for person in ("kanda", "wipa"):
        let_leave(staffed, person, minutes=5)
    assert (present.get("/tasks").status_code, staffed.visitor().get(feed).status_code) == (200, 200)

    staffed.clock.advance(minutes=5)  # nobody does anything: the date comes by itself

    assert present.get("/tasks").status_code == 303
    assert "บัญชีนี้ปิดใช้งานแล้ว" in present.get("/sign-in").text
    assert halfway.post("/sign-in/code", {"code": code}).location.startswith("/sign-in")
    assert halfway.get("/tasks").status_code == 303
    assert [sign_in(staffed, name)[0] for name in (ADDRESS, NUMBER, "482 710")] == [422] * 3
    assert [set_password(staffed.visitor(), each) for each in links] == [422] * 2
    assert staffed.visitor().get(feed).status_code == 404


@pytest.mark.parametrize("way", ["link", "own page"])
def test_a_new_password_removes_an_intruder_s_feed_and_addresses(staffed: StaffedInstallation, way: str) -> None:
    _status, intruder = sign_in(staffed, NUMBER)
    feed = re.findall(r"http://localhost(/feeds/[\w-]+\.ics)", intruder.post("/notifications/settings/feed").text)[0]
    with staffed.engine.unit_of_work(SYSTEM) as uow:
        for person in ("kanda", "wipa"):
            add_address(uow.session, person, Channel.LINE, lookup=person, address=person, now=uow.now)
    assert staffed.visitor().get(feed).status_code == 200
    new = "ดอกฝ้าย บานที่เขลางค์ 2569"

    if way == "link":
        set_password(staffed.visitor(), link(staffed, "kanda", Purpose.NEW_PASSWORD), new)
    else:
        _status, owner = sign_in(staffed, NUMBER)
        owner.post("/account/password", {"password": PASSWORD, "new_password": new, "again": new})

    assert staffed.visitor().get(feed).status_code == 404
    with staffed.engine.reading() as read:
        assert [len(addresses_of(read.session, person)) for person in ("kanda", "wipa")] == [0, 1]


def test_a_closed_account_has_no_calendar_feed_even_after_it_is_reopened(staffed: StaffedInstallation) -> None:
    _status, browser = sign_in(staffed, NUMBER)
    feed = re.findall(r"http://localhost(/feeds/[\w-]+\.ics)", browser.post("/notifications/settings/feed").text)[0]

    with staffed.engine.unit_of_work(SYSTEM) as uow:
        disable_account(uow.session, any_account(uow.session, login=NUMBER), now=uow.now)
    assert staffed.visitor().get(feed).status_code == 404

    with staffed.engine.unit_of_work(SYSTEM) as uow:
        enable_account(uow.session, any_account(uow.session, login=NUMBER))
    assert staffed.visitor().get(feed).status_code == 404


def test_who_comes_back_signs_in_as_before(staffed: StaffedInstallation) -> None:
    let_leave(staffed, "kanda")
    assert sign_in(staffed, NUMBER)[0] == 422

    with staffed.engine.unit_of_work(SYSTEM) as uow:
        uow.session.get_one(Person, "kanda").left_at = None

    assert [sign_in(staffed, name)[0] for name in (ADDRESS, NUMBER)] == [303] * 2


@pytest.mark.both_databases
def test_a_return_revives_no_link_or_session_but_a_withdrawn_notice_ends_none(staffed: StaffedInstallation) -> None:
    _status, browser = sign_in(staffed, NUMBER)
    leavers_link, stayers_link = link(staffed, "kanda", Purpose.NEW_PASSWORD), link(staffed, "wipa", Purpose.INVITATION)
    let_leave(staffed, "kanda")
    let_leave(staffed, "wipa", days=1)

    with staffed.engine.unit_of_work(SYSTEM) as uow:
        for person in ("kanda", "wipa"):
            undo_departure(uow.session, person, actor=SYSTEM, now=uow.now)

    assert browser.get("/tasks").status_code == 303
    new = "ข้าวเหนียว น้ำพริกอ่อง"
    assert [set_password(staffed.visitor(), code, new) for code in (leavers_link, stayers_link)] == [422, 303]


def test_administrators_see_who_has_left_and_close_and_open_the_others(staffed: StaffedInstallation) -> None:
    admin, (kanda, wipa, own) = staffed.admin(), map(staffed.account, ("kanda", "wipa", "admin"))
    assert kanda is not None
    assert wipa is not None
    assert own is not None
    let_leave(staffed, "wipa")

    assert "พ้นจากหน้าที่เมื่อ 24 พ.ย. 69" in admin.get("/users").text
    left = admin.get(f"/users/{wipa.id}").text
    assert "พ้นจากหน้าที่เมื่อ 24 พ.ย. 69" in left
    assert "/people/wipa" in left, "where somebody comes back"
    assert f"/users/{wipa.id}/link" not in left
    assert admin.post(f"/users/{wipa.id}/link", {"way": "paper"}, follow_redirects=True).text.count("slip-code") == 0

    _status, present = sign_in(staffed, NUMBER)
    assert admin.post(f"/users/{kanda.id}/closed", {"closed": "1", "reason": "ลาศึกษาต่อ"}).status_code == 303
    assert present.get("/tasks").status_code == 303
    assert sign_in(staffed, NUMBER)[0] == 422
    assert "ปิดแล้ว" in admin.get("/users").text
    assert admin.post(f"/users/{kanda.id}/closed", {"closed": "", "reason": "ลาศึกษาต่อ"}).status_code == 303
    assert sign_in(staffed, NUMBER)[0] == 303

    assert admin.post(f"/users/{own.id}/closed", {"closed": "1"}).status_code == 303
    admin.post(f"/users/{own.id}/closed", {"closed": "1", "reason": "ลาศึกษาต่อ"})
    assert admin.get("/users").status_code == 200, "nobody locks themselves out"
    with staffed.engine.reading() as read:
        known = any_account(read.session, login="admin")
        assert known is not None
        assert known.disabled_at is None
