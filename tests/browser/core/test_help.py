"""The user guide works on a phone and on paper."""

import pytest
from playwright.sync_api import expect

from saanphaen.web.core.help import guide
from tests.support.pages.browser import overflow, violations

pytestmark = pytest.mark.browser


def test_a_visitor_finds_a_how_to_from_the_sign_in_page(office, address, phone):
    phone.goto(f"{address}/sign-in")
    phone.get_by_role("link", name="คู่มือ", exact=True).click()
    phone.get_by_label("ค้นหาในคู่มือ").fill("ลืมรหัสผ่าน")
    assert (violations(phone), overflow(phone)) == ([], 0)

    phone.get_by_role("button", name="ค้นหา").click()
    expect(phone.get_by_role("heading", name="ผลการค้นหา")).to_be_visible()
    phone.locator(".places a").first.click()

    expect(phone.get_by_role("heading", name="หากลืมรหัสผ่าน")).to_be_visible()
    assert (violations(phone), overflow(phone)) == ([], 0)


def test_each_role_prints_on_one_sheet(office, address, desk):
    sheets = {}
    for page in guide.pages("th").values():
        if page.section == "roles":
            desk.goto(f"{address}/help/{page.slug}")
            sheets[page.slug] = desk.pdf(prefer_css_page_size=True).count(b"/Type /Page\n")

    assert set(sheets.values()) == {1}, sheets
