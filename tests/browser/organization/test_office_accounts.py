"""Single sign-on and sign-out in Chromium, through an intermediate page that leads to the provider."""

from __future__ import annotations

import dataclasses
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.organization.staffed_installation import StaffedInstallation
from tests.support.pages.browser import ConsoleErrors, overflow, served, violations
from tests.support.servers.openid_provider import open_provider

pytestmark = pytest.mark.browser


def test_one_comes_in_with_the_account_of_the_office_and_goes_out_of_both(
    sqlite_url: str, tmp_path: Path, phone: Page
) -> None:
    staffed = StaffedInstallation(sqlite_url, tmp_path)
    staffed.employ("somchai", "นายสมมติ ใจดี", email="somchai@lampang.go.th")
    complaints, findings, wide = ConsoleErrors(phone), {}, {}

    def look(name: str) -> None:
        phone.wait_for_load_state()
        findings[name], wide[name] = violations(phone), overflow(phone)

    with open_provider() as provider, served(staffed.app) as address:
        parts = staffed.app.extensions["saanphaen"]
        named = (provider.as_setting(match_email=True),)
        settings = dataclasses.replace(staffed.settings, site_url=address, sign_in_providers=named)
        staffed.app.extensions["saanphaen"] = dataclasses.replace(parts, settings=settings)

        phone.goto(f"{address}/account/office-accounts")
        look("signing in")
        phone.get_by_role("button", name="เข้าสู่ระบบด้วย บัญชีจังหวัดลำปาง").click()
        expect(phone.get_by_text("somchai@lampang.go.th")).to_be_visible()
        look("own accounts")
        phone.goto(f"{address}/account/confirm")
        look("confirming")
        phone.goto(f"{address}/sign-out")
        look("signing out")
        phone.go_back()
        phone.locator(".topbar details.menu > summary").last.click()
        phone.get_by_role("button", name="ออกจากระบบ").click()
        look("signed out")
        phone.get_by_role("link", name="ออกจากระบบที่นั่นด้วย").click()
        phone.wait_for_url(f"{provider.issuer}/logout?**")
        provider.person["sub"] = "somebody else"
        phone.goto(f"{address}/sign-in")
        phone.get_by_role("button", name="เข้าสู่ระบบด้วย บัญชีจังหวัดลำปาง").click()
        expect(phone.get_by_role("heading", name="ระบบยังไม่รู้จักบัญชีนี้")).to_be_visible()
        look("not known yet")
        provider.is_down = True
        staffed.clock.advance(minutes=1)
        phone.goto(f"{address}/sign-in")
        phone.get_by_role("button", name="เข้าสู่ระบบด้วย บัญชีจังหวัดลำปาง").click()
        expect(phone.get_by_text("ไม่ตอบรับในขณะนี้")).to_be_visible()
        look("provider away")

    staffed.engine.close()
    assert {name: found for name, found in findings.items() if found} == {}
    assert set(wide.values()) == {0}, wide
    assert complaints.serious() == []
