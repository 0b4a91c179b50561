"""Which ID tokens sign a user in or confirm their identity, and what is kept of them."""

from __future__ import annotations

import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.organization.accounts.authentication.provider_client import _visitor
from tests.support.environment.captured_logs import capture_logs
from tests.support.organization.single_sign_on import at_provider, come, prepared, site
from tests.support.servers.openid_provider import CLIENT

__all__ = ["prepared", "site"]


NUMBER = "1101700230708"


def test_the_audience_must_name_this_client_and_malformed_claims_are_refused(site):
    site.tie(site.open_account())
    for status, site.provider.changes in (
        (303, {"aud": [CLIENT]}),
        (303, {"aud": [CLIENT, "other"], "azp": CLIENT}),
        (303, {"auth_time": None}),
        *((422, {"aud": aud, "azp": CLIENT}) for aud in ("other", ["other"], f"{CLIENT}-2", [], "", None)),
        (422, {"aud": [CLIENT, "other"]}),
        (422, {"azp": "other"}),
        (422, {"sub": ""}),
        (422, {"auth_time": 10**30}),
    ):
        assert come(site.visitor()).status_code == status, site.provider.changes


@pytest.mark.parametrize(
    ("required", "age", "confirms"),
    [(None, 0, True), (None, None, False), (False, None, True), (False, 300, False), (None, -3600, False)],
)
def test_confirming_needs_a_sign_in_after_the_request(site, required, age, confirms):
    site.configure({"require_auth_time": required})
    site.tie(site.open_account(password=None))
    come(browser := site.visitor())
    site.clock.advance(minutes=11)
    site.provider.changes = {"auth_time": None if age is None else int(SystemClock().now().timestamp()) - age}

    browser.get(at_provider(browser.post("/account/confirm/office")))

    assert site.provider.asked["max_age"] == "0"
    assert (browser.post("/sessions/end", {"which": "others"}).location == "/sessions") == confirms


def test_a_token_without_amr_signs_in_but_proves_no_second_factor(site):
    site.configure({"second_factor": ("mfa",)})
    site.tie(site.open_account())
    assert come(site.visitor()).status_code == 303

    provider, claims = site.provider.as_setting(second_factor=("mfa",)), {"sub": "a", "iat": 1}
    with site.app.test_request_context():
        proven = [_visitor(provider, claims | more).has_second_factor for more in ({}, {"acr": []}, {"amr": ["mfa"]})]
    assert proven == [False, False, True]


def test_user_denied_means_cancelled(site):
    for site.provider.refuses, cancelled in (("user_denied", True), ("access_denied", True), ("server_error", False)):
        assert ("ท่านยังไม่ได้เข้าสู่ระบบด้วย" in come(site.visitor()).text) == cancelled


def test_a_citizen_number_is_in_no_page_log_or_database_file(site, tmp_path):
    site.provider.person = {"sub": NUMBER, "preferred_username": NUMBER, "name": "นายทดสอบ"}
    account, browser = site.open_account(password=None), site.visitor()
    with capture_logs() as logs:
        pages = [come(browser).text]
        come(browser, code=site.invitation(account))
        assert come(site.visitor()).status_code == 303
    pages += [browser.get("/account/office-accounts").text, site.admin().get(f"/users/{account}").text]

    assert all("นายทดสอบ" in page and NUMBER not in page for page in pages)
    assert logs
    assert NUMBER not in str(logs)
    assert NUMBER.encode() not in b"".join(file.read_bytes() for file in tmp_path.glob("site.db*"))
