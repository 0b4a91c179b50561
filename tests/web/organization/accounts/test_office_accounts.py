"""Single sign-on with a work account, tested against a local OpenID Connect provider."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest
from joserfc.jwk import ECKey

from saanphaen.engine import SYSTEM
from saanphaen.web.cli.doctor import providers as doctor
from saanphaen.web.cli.doctor.findings import Status
from saanphaen.web.organization.accounts import identities, service
from saanphaen.web.organization.accounts.account_log import log_account_action
from saanphaen.web.organization.accounts.authentication import openid_client, provider_status
from saanphaen.web.organization.accounts.authentication.provider_status import CACHE_DURATION
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose, new_link
from saanphaen.web.organization.accounts.invites.invitees import count_invitees
from saanphaen.web.organization.accounts.models import Identity
from saanphaen.workflows.notifications.kinds import AccountChangeKind
from saanphaen.workflows.organization.models import Person
from tests.support.organization.single_sign_on import EMAIL, Site, at_provider, come, prepared, site
from tests.support.organization.staffed_installation import SITE
from tests.support.pages.flashed import assert_confirms_once, button
from tests.support.web import PASSWORD, Browser

__all__ = ["prepared", "site"]


def waiting(site: Site) -> int:
    """Count who is invited and has not come yet."""
    with site.engine.reading() as read:
        return count_invitees(read.session, now=read.now, invited=True)


def is_in(browser: Browser) -> bool:
    return browser.get("/tasks").status_code == 200


def test_who_is_not_known_yet_ties_the_account_once_while_signed_in(site: Site) -> None:
    site.open_account()
    unknown, browser = site.visitor(), site.visitor()

    answer = come(unknown)
    assert answer.status_code == 403
    assert EMAIL in answer.text
    assert not is_in(unknown)

    browser.post("/sign-in", {"login": "somchai", "password": PASSWORD})
    tied = browser.get(at_provider(browser.post("/account/office-accounts/tie/office")))
    assert tied.location == "/account/office-accounts"
    assert EMAIL in browser.get(tied.location).text

    assert come(unknown, next="/plans").location == "/plans"
    assert is_in(unknown)
    left = unknown.post("/sign-out")
    assert not is_in(unknown)
    assert "/sign-in/out-of/office" in unknown.get(left.location).text
    out = unknown.get("/sign-in/out-of/office").location
    assert out.startswith(f"{site.provider.issuer}/logout?")
    assert "client_id=saanphaen" in out


def test_an_invitation_ties_the_account_once(site: Site) -> None:
    code = site.invitation(site.open_account(password=None))
    browser = site.visitor()
    assert "/sign-in/with/office" in browser.post("/begin", {"code": code}).text

    assert waiting(site) == 1
    assert come(browser, code=code).status_code == 303
    assert is_in(browser)
    assert waiting(site) == 0

    again = site.visitor()
    assert again.post("/sign-in/with/office", {"code": code}).location == "/begin"
    assert come(again).status_code == 303
    site.provider.person["sub"] = "somebody else"
    assert come(site.visitor()).status_code == 403


def test_an_account_of_the_office_opens_one_account_and_no_invitation_is_lost_by_trying(site: Site) -> None:
    site.tie(site.open_account())
    code = site.invitation(site.open_account("admins-deputy", password=None))

    assert come(site.visitor(), code=code).status_code == 409

    site.provider.person["sub"] = "the deputy"
    assert come(site.visitor(), code=code).status_code == 303


@pytest.mark.parametrize(
    ("setting", "claims", "status"),
    [
        ({}, {}, 403),
        ({"match_email": True}, {}, 303),
        ({"match_email": True}, {"email": EMAIL.upper()}, 303),
        ({"match_email": True}, {"email_verified": False}, 403),
        ({"match_email": True}, {"email": "nobody@lampang.go.th", "name": "นายสมมติ ใจดี"}, 403),
    ],
)
def test_an_address_counts_where_it_is_verified_and_allowed_and_a_name_never(
    site: Site, setting: dict[str, Any], claims: dict[str, Any], status: int
) -> None:
    site.configure(setting)
    site.provider.person |= claims

    assert come(site.visitor()).status_code == status


def test_an_address_that_was_passed_on_opens_nothing_of_its_former_holder(site: Site) -> None:
    site.configure({"match_email": True})
    assert come(site.visitor()).status_code == 303

    site.provider.person["sub"] = "the successor"

    assert come(site.visitor()).status_code == 403


@pytest.mark.parametrize(
    "changes",
    [
        {"nonce": "of another sign-in"},
        {"aud": "another site"},
        {"iss": "https://another.example.go.th"},
        {"exp": 1_700_000_000},
        {"sub": None},
        "signed by somebody else",
    ],
    ids=str,
)
def test_a_token_that_is_not_right_opens_nothing(site: Site, changes: dict[str, Any] | str) -> None:
    site.tie(site.open_account())
    if isinstance(changes, str):
        site.provider.signs_with = ECKey.generate_key("P-256", {"kid": "1"})
    else:
        site.provider.changes = changes
    browser = site.visitor()

    assert come(browser).status_code == 422
    assert not is_in(browser)


def test_an_answer_to_another_browser_opens_nothing(site: Site) -> None:
    site.tie(site.open_account())
    browser, other = site.visitor(), site.visitor()
    back = at_provider(browser.post("/sign-in/with/office"))

    assert other.get(back).status_code == 422
    assert browser.get(back).status_code == 303
    assert other.get(back).status_code == 422


@pytest.mark.parametrize("how", ["disabled", "left"])
def test_who_has_left_is_not_let_in(site: Site, how: str) -> None:
    account = site.open_account()
    site.tie(account)
    with site.engine.unit_of_work(SYSTEM) as uow:
        if how == "disabled":
            service.disable_account(uow.session, uow.session.get_one(service.Account, account), now=uow.now)
        else:
            uow.session.get_one(Person, "somchai").left_at = uow.now
    browser = site.visitor()

    assert come(browser).status_code == 403
    assert not is_in(browser)


@pytest.mark.parametrize(
    ("trust", "claims", "asked"),
    [
        ("here", {"amr": ["pwd", "mfa"]}, True),
        ("provider", {}, False),
        (("mfa",), {"amr": ["pwd", "mfa"]}, False),
        (("mfa",), {"amr": ["pwd"]}, True),
        (("gold",), {"acr": "gold"}, False),
    ],
)
def test_the_second_step_is_asked_for_here_unless_the_provider_is_trusted_with_it(
    site: Site, trust: str | tuple[str, ...], claims: dict[str, Any], asked: bool
) -> None:
    account = site.open_account()
    site.tie(account)
    with site.engine.unit_of_work(SYSTEM) as uow:
        two_factor.enable(uow.session, account, "sealed", step=0, now=uow.now)
    site.configure({"second_factor": trust})
    site.provider.person |= claims
    browser = site.visitor()

    assert come(browser).location.startswith("/sign-in/code") is asked
    assert is_in(browser) is not asked


def test_a_provider_that_is_down_or_refuses_is_told_in_words(site: Site) -> None:
    site.provider.is_down = True
    answer = site.visitor().post("/sign-in/with/office", {"next": "/plans"})
    assert answer.status_code == 503
    assert "บัญชีจังหวัดลำปาง" in answer.text
    assert 'value="/plans"' in answer.text

    assert "รหัสผ่านของระบบนี้" in answer.text
    site.configure(emergency_account="admin")
    assert "โปรดติดต่อ: นางวนิดา ดูแลดี" in site.visitor().post("/sign-in/with/office").text

    site.provider.is_down = False
    site.clock.advance(seconds=CACHE_DURATION.seconds)
    site.provider.refuses = "access_denied"
    assert come(site.visitor()).status_code == 422


@pytest.mark.parametrize("endpoint", ["/.well-known/openid-configuration", "/token", "/jwks"])
def test_a_silent_provider_is_given_up_on_and_works_again_later(site, monkeypatch, endpoint):
    site.tie(site.open_account())
    browser = site.visitor()
    site.provider.silent_endpoint = endpoint
    monkeypatch.setattr(provider_status, "_TIMEOUT", 1)
    monkeypatch.setattr(openid_client, "TIMEOUT_SECONDS", 1)

    answer = come(browser) if endpoint in {"/token", "/jwks"} else browser.post("/sign-in/with/office")

    assert answer.status_code == 503
    assert 'name="password"' in answer.text
    assert not is_in(browser)
    site.provider.silent_endpoint = ""
    site.clock.advance(seconds=CACHE_DURATION.seconds)
    assert come(browser).status_code == 303
    assert is_in(browser)


def test_nobody_is_sent_to_a_provider_that_went_down_after_a_good_sign_in(site: Site) -> None:
    """The browser would show its own error page, which knows no way back."""
    site.tie(site.open_account())
    browser = site.visitor()
    assert come(browser).status_code == 303
    left = browser.post("/sign-out").location

    site.provider.server.shutdown()
    site.provider.server.server_close()
    site.clock.advance(seconds=CACHE_DURATION.seconds)

    answer = browser.post("/sign-in/with/office")
    assert answer.status_code == 503
    assert "Refresh" not in answer.headers
    assert 'name="password"' in answer.text
    assert "/sign-in/out-of/office" in browser.get(left).text
    assert browser.get("/sign-in/out-of/office").location == "/sign-in"


def test_without_passwords_only_the_emergency_account_has_one(site: Site) -> None:
    account = site.open_account()
    site.tie(account)
    site.configure(emergency_account="admin")
    browser = site.visitor()

    assert browser.post("/sign-in", {"login": "somchai", "password": PASSWORD}).status_code == 422
    code = site.invitation(account)
    browser.post("/begin", {"code": code, "new_password": PASSWORD[::-1], "again": PASSWORD[::-1]})
    assert browser.post("/sign-in", {"login": "somchai", "password": PASSWORD[::-1]}).status_code == 422
    assert come(browser).status_code == 303
    assert "/forgotten" not in browser.get("/account/password").text
    assert site.admin().get("/users").status_code == 200


def test_what_protects_the_account_is_confirmed_with_the_provider(site: Site) -> None:
    site.tie(site.open_account(password=None))
    browser = site.visitor()
    come(browser)
    site.clock.advance(minutes=11)
    assert "/account/confirm/office" in browser.post("/sessions/end", {"which": "others"}).text

    site.provider.changes = {"auth_time": 1_700_000_000}  # it has not asked anew
    browser.get(at_provider(browser.post("/account/confirm/office")))
    assert "/account/confirm/office" in browser.post("/sessions/end", {"which": "others"}).text

    site.provider.changes = {}
    browser.get(at_provider(browser.post("/account/confirm/office")))
    assert site.provider.asked["prompt"] == "login"
    assert "ยังไม่ได้ดำเนินการ" in browser.get("/sessions").text
    assert browser.post("/sessions/end", {"which": "others"}).location == "/sessions"


def test_an_account_is_taken_off_by_its_owner_unless_it_is_the_last_way_in_and_by_administrators(site: Site) -> None:
    account = site.open_account(password=None)
    site.tie(account)
    browser = site.visitor()
    come(browser)
    with site.engine.reading() as read:
        (identity,) = identities.linked_identities(read.session, account)
        number = str(identity.id)

    browser.post("/account/office-accounts/take-off", {"identity": number})
    assert is_in(browser)
    assert come(site.visitor()).status_code == 303

    admin = site.admin()
    assert EMAIL in admin.get(f"/users/{account}").text
    admin.post(f"/users/{account}/office-accounts/take-off", {"identity": number})
    assert not is_in(browser)
    assert come(site.visitor()).status_code == 403


def test_the_doctor_reads_the_discovery_document_and_tries_the_emergency_account(site: Site) -> None:
    site.configure(emergency_account="admin")
    settings = site.app.extensions["saanphaen"].settings

    (finding,) = doctor.check_providers(settings)
    assert (finding.status, finding.facts["back"]) == (Status.GOOD, f"{SITE}/sign-in/back/office")
    with site.engine.reading() as read:
        assert doctor.emergency_account(read.session, settings).status is Status.GOOD
        nobody = dataclasses.replace(settings, emergency_account="nobody")
        assert doctor.emergency_account(read.session, nobody).status is Status.FAILING

    site.provider.is_down = True
    elsewhere = dataclasses.replace(settings.sign_in_providers[0], issuer=f"{site.provider.issuer}/")
    (finding,) = doctor.check_providers(dataclasses.replace(settings, sign_in_providers=(elsewhere,)))
    assert finding.status is Status.FAILING

    site.provider.is_down = False
    (finding,) = doctor.check_providers(dataclasses.replace(settings, sign_in_providers=(elsewhere,)))
    assert finding.status is Status.FAILING  # it calls itself otherwise, so that no token of it would count
    assert site.provider.issuer in str(finding.message)


def test_without_passwords_no_page_promises_one_or_misses_it(site: Site) -> None:
    site.open_account(password=None)
    admin = site.admin()
    site.configure(emergency_account="admin", smtp_url="smtp://127.0.0.1:1", mail_from="plans@lampang.go.th")

    users, steps = admin.get("/users").text, admin.get("/first-steps").text

    assert ("ยังไม่เคยเข้าสู่ระบบ" in users, "ยังไม่มีรหัสผ่าน" in users) == (True, False)
    assert ("เข้าสู่ระบบด้วยบัญชีของหน่วยงาน" in steps, "ตั้งรหัสผ่าน" in steps) == (True, False)


def test_who_is_told_names_alone_hears_how_to_reach_them(site: Site) -> None:
    before = site.visitor().get("/forgotten").text
    site.configure(help_contact="โทร. 054 000 000")

    after = site.visitor().get("/forgotten").text

    assert ["หากไม่ทราบช่องทางติดต่อ" in page for page in (before, after)] == [True, False]


def test_unlinking_an_account_twice_does_not_claim_that_other_devices_are_signed_out(site: Site) -> None:
    site.tie(site.open_account())
    browser = site.visitor()
    come(browser)

    page = "/account/office-accounts"
    assert_confirms_once(browser, page, "/take-off", button(browser, page, "identity"))


NEW_PASSWORD = {"new_password": PASSWORD[::-1], "again": PASSWORD[::-1]}


def link_for(site: Site, account: int, purpose: Purpose, *, is_slip: bool = False) -> str:
    with site.engine.unit_of_work(SYSTEM) as uow:
        if is_slip:
            log_account_action(uow, ["somchai"], AccountChangeKind.SLIP, by="admin")
        return new_link(uow.session, account_id=account, purpose=purpose, now=uow.now)


def test_a_changed_password_unlinks_the_work_account_that_somebody_added(site: Site) -> None:
    site.tie(site.open_account())
    owner = site.visitor()
    owner.post("/sign-in", {"login": "somchai", "password": PASSWORD})
    assert "ระบบจะยกเลิกการเชื่อมบัญชีของหน่วยงาน" in owner.get("/account/password").text

    owner.post("/account/password", {"password": PASSWORD, **NEW_PASSWORD})

    assert come(site.visitor()).status_code == 403
    assert is_in(owner)


@pytest.mark.parametrize("is_slip", [False, True])
def test_every_reset_unlinks_work_accounts_but_only_a_slip_removes_the_authenticator(site: Site, is_slip: bool) -> None:
    account = site.open_account()
    site.tie(account)
    with site.engine.unit_of_work(SYSTEM) as uow:
        two_factor.enable(uow.session, account, "sealed", step=0, now=uow.now)
    code, owner = link_for(site, account, Purpose.NEW_PASSWORD, is_slip=is_slip), site.visitor()
    assert ("<li>การยืนยันขั้นที่สอง</li>" in owner.post("/begin", {"code": code}).text) is is_slip

    answer = owner.post("/begin", {"code": code, **NEW_PASSWORD})

    assert come(site.visitor()).status_code == 403
    assert (is_in(owner), answer.location.startswith("/sign-in/code")) == (is_slip, not is_slip)


def test_a_first_password_keeps_the_work_account_and_its_link_adds_no_other(site: Site) -> None:
    account = site.open_account(password=None)
    site.tie(account)
    code, own_subject = link_for(site, account, Purpose.NEW_PASSWORD), site.provider.person["sub"]
    assert "/sign-in/with/office" not in site.visitor().post("/begin", {"code": code}).text
    site.provider.person["sub"] = "somebody else"
    assert come(site.visitor(), code=code).status_code == 403

    assert site.visitor().post("/begin", {"code": code, **NEW_PASSWORD}).status_code == 303

    site.provider.person["sub"] = own_subject
    assert come(site.visitor()).status_code == 303


def test_a_slip_that_is_accepted_with_a_work_account_ends_every_other_way_in(site: Site) -> None:
    account = site.open_account()
    site.tie(account)
    site.configure(emergency_account="admin")
    other, owner = site.visitor(), site.visitor()
    come(other)
    with site.engine.unit_of_work(SYSTEM) as uow:
        elsewhere = {"issuer": "https://other.example.go.th", "subject": "somebody else", "shown": ""}
        uow.session.add(Identity(account_id=account, linked_at=uow.now, used_at=uow.now, **elsewhere))
        two_factor.enable(uow.session, account, "sealed", step=0, now=uow.now)
    site.provider.person["sub"] = "the owner"

    come(owner, code=link_for(site, account, Purpose.INVITATION, is_slip=True))

    assert (is_in(owner), is_in(other)) == (True, False)
    with site.engine.reading() as read:
        assert [identity.subject for identity in identities.linked_identities(read.session, account)] == ["the owner"]
        assert read.session.get_one(service.Account, account).password_hash is None


def test_a_first_sign_in_by_address_ends_the_invitation(site: Site) -> None:
    code = site.invitation(site.open_account(password=None))
    site.configure({"match_email": True})

    assert come(site.visitor()).status_code == 303

    assert site.visitor().post("/begin", {"code": code, **NEW_PASSWORD}).status_code == 422


@pytest.mark.parametrize(("second_factor", "status"), [("here", 303), ("provider", 403)])
def test_an_address_gets_nobody_past_the_authenticator_after_a_reset(
    site: Site, second_factor: str, status: int
) -> None:
    account, browser = site.open_account(), site.visitor()
    site.tie(account)
    with site.engine.unit_of_work(SYSTEM) as uow:
        two_factor.enable(uow.session, account, "sealed", step=0, now=uow.now)
    site.configure({"match_email": True, "second_factor": second_factor})
    site.visitor().post("/begin", {"code": link_for(site, account, Purpose.NEW_PASSWORD), **NEW_PASSWORD})
    site.provider.person["sub"] = "somebody else"

    assert (come(browser).status_code, is_in(browser)) == (status, False)
