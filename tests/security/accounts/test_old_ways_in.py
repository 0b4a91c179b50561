"""Every change of an account's security ends its links and its other sessions, and sign-ins are recorded."""

from __future__ import annotations

from contextlib import closing

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus, Purpose, find_link, new_link
from saanphaen.web.organization.accounts.models import PasswordRequest
from saanphaen.workflows.organization.staffing.accounts import update_accounts
from tests.support.organization.accounts import Accounts, attempt_sign_in, enrol, is_open, submit_two_factor_code
from tests.support.organization.staffed_installation import StaffedInstallation


def give_links(office: Accounts, login: str = "somchai") -> list[str]:
    account_id = office.account(login).id
    with office.engine.unit_of_work(SYSTEM) as uow:
        service.request_password_links(uow.session, [account_id], now=uow.now)
        return [new_link(uow.session, account_id=account_id, purpose=purpose, now=uow.now) for purpose in Purpose]


def statuses(site, tokens: list[str]) -> set[LinkStatus]:
    with site.engine.reading() as read:
        return {find_link(read.session, token, now=read.now)[1] for token in tokens}


def close_and_reopen(session, account, *, now) -> None:
    service.disable_account(session, account, now=now)
    service.enable_account(session, account)


CHANGES = {
    "new password": lambda office, _browser: office.change("somchai", service.change_password, "a hash"),
    "factor reset": lambda office, _browser: office.change("somchai", service.reset_second_factor),
    "factor set up": enrol,
    "factor turned off": lambda _office, browser: browser.post("/account/second-factor/off"),
    "closed and reopened": lambda office, _browser: office.change("somchai", close_and_reopen),
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_ends_the_links_and_other_sessions_of_that_account_alone(office: Accounts, change: str) -> None:
    own, other, colleague = office.sign_in(), office.sign_in(), office.sign_in("pim")
    office.give_factor()
    links, colleagues_links = give_links(office), give_links(office, "pim")

    CHANGES[change](office, own)

    assert statuses(office, links) == {LinkStatus.REPLACED}
    assert statuses(office, colleagues_links) == {LinkStatus.OPEN}
    assert (is_open(other), is_open(colleague)) == (False, True)
    assert is_open(own) == (change in {"factor set up", "factor turned off"})
    with office.engine.reading() as read:
        assert set(read.session.scalars(select(PasswordRequest.account_id))) == {office.account("pim").id}


def test_a_new_address_ends_slips_and_sessions(sqlite_url, tmp_path) -> None:
    site = StaffedInstallation(sqlite_url, tmp_path)
    with closing(site.engine):
        browser, account_id = site.admin(), site.account("admin").id
        with site.engine.unit_of_work(SYSTEM) as uow:
            slip = new_link(uow.session, account_id=account_id, purpose=Purpose.NEW_PASSWORD, now=uow.now)
            updates = update_accounts(uow, renamed=(), readdressed=["admin"])

        assert updates.unreachable == ["นางวนิดา ดูแลดี"]
        assert statuses(site, [slip]) == {LinkStatus.REPLACED}
        assert not is_open(browser)


def test_an_earlier_session_without_a_second_factor_ends_outside_the_demo(office: Accounts) -> None:
    office.configure(demo=True)
    browser = office.visitor()
    assert attempt_sign_in(browser, "admin").location == "/"

    office.configure(demo=False)

    assert not is_open(browser)


def test_a_sign_in_is_recorded_only_once_its_code_is_accepted(office: Accounts) -> None:
    authenticator, browser = office.give_factor(), office.visitor()
    attempt_sign_in(browser, "somchai")
    assert office.account().last_sign_in_at is None

    submit_two_factor_code(browser, office.code(authenticator))

    assert office.account().last_sign_in_at == office.clock.now()
