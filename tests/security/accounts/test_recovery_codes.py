"""Recovery codes replace a lost authenticator, work once, use a slow hash and can be regenerated."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import select

from saanphaen.web.organization.accounts.models import RecoveryCode
from tests.support.organization.accounts import Accounts, enrol, submit_password, submit_two_factor_code


def test_a_recovery_code_opens_once_in_any_spelling_and_says_how_many_are_left(office: Accounts) -> None:
    _authenticator, codes = enrol(office, office.sign_in())
    browser = submit_password(office)

    assert submit_two_factor_code(browser, codes[0].lower().replace("-", " ")) == 303
    assert "รหัสกู้คืนเหลือ 9 รหัส" in browser.get("/tasks").text
    assert submit_two_factor_code(submit_password(office), codes[0]) == 422
    assert submit_two_factor_code(submit_password(office), codes[1]) == 303


def test_recovery_codes_are_stored_as_slow_hashes(office: Accounts) -> None:
    _authenticator, codes = enrol(office, office.sign_in())

    with office.engine.reading() as read:
        rows = list(read.session.scalars(select(RecoveryCode)))
    assert all(row.code_hash.startswith("$argon2id$") for row in rows)
    assert not any(code.replace("-", "")[4:] in repr(vars(row)) for row in rows for code in codes)


def test_new_recovery_codes_take_the_place_of_the_old(office: Accounts) -> None:
    browser = office.sign_in()
    _authenticator, old = enrol(office, browser)

    page = browser.post("/account/second-factor/codes").text
    new = re.findall(r'<li class="mono">([A-Z0-9-]+)</li>', page)

    assert submit_two_factor_code(submit_password(office), old[0]) == 422
    assert submit_two_factor_code(submit_password(office), new[0]) == 303


@pytest.mark.parametrize("code", ["AAAA-BBBB-CCCC-DDDD", "first-four", "AAAABBBBCCCCDDD"])
def test_a_guessed_recovery_code_opens_nothing(office: Accounts, code: str) -> None:
    _authenticator, codes = enrol(office, office.sign_in())

    assert (
        submit_two_factor_code(
            submit_password(office), codes[0][:5] + "AAAA-AAAA-AAAA" if code == "first-four" else code
        )
        == 422
    )


@pytest.mark.both_databases
def test_under_another_key_recovery_codes_still_open(office: Accounts) -> None:
    authenticator, codes = enrol(office, office.sign_in())
    office.configure(secret_key="another key of this installation")
    browser = submit_password(office)

    answer = browser.post("/sign-in/code", {"code": office.code(authenticator, steps=1)})
    assert (answer.status_code, "โปรดใช้รหัสกู้คืน" in answer.text) == (422, True)
    assert submit_two_factor_code(browser, codes[0]) == 303
