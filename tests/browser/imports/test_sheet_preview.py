"""The sheet preview in Chromium: accessible on a phone, and usable by keyboard without scripts."""

import pytest
from playwright.sync_api import expect

from tests.support.imports.project_lists import UNITLESS
from tests.support.pages.browser import ConsoleErrors, flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site
from tests.support.plans.drafting import LAMPANG

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def open_preview(page, url):
    sign_in(page, url, PLANNER)
    page.goto(f"{url}/plans/{LAMPANG}/import")
    page.locator("#file").set_input_files({"name": "list.xlsx", "mimeType": "application/zip", "buffer": UNITLESS})
    page.locator("main .btn-primary").click()
    expect(page.locator("[data-account-question]")).to_be_visible()


def test_the_question_the_controls_and_an_error_are_accessible_on_a_phone(site, phone):
    complaints = ConsoleErrors(phone)
    open_preview(phone, site)
    assert (flaws(phone), complaints.serious()) == ([], [])

    phone.locator("#all-rows > summary").click()
    phone.locator("#sheet").get_by_role("link", name="แก้ไขวิธีอ่านไฟล์").click()
    phone.locator("[name='choice:range@S']").fill("บน")
    phone.keyboard.press("Enter")
    phone.locator("[data-error-summary] a").click()
    expect(phone.locator("input:focus")).to_have_value("บน")
    assert flaws(phone) == []


def test_a_file_is_corrected_by_keyboard_without_scripts(site, own_page):
    page = own_page("desk", java_script_enabled=False)
    open_preview(page, site)

    page.locator("#all-rows > summary").press("Enter")
    page.get_by_role("link", name="แก้ไขวิธีอ่านไฟล์").press("Enter")
    page.locator("[name='choice:row:3@S']").press("End")
    page.get_by_role("button", name="อ่านไฟล์อีกครั้ง").last.press("Enter")
    page.locator("[name^='account:money_unit']").press("End")
    page.locator("#take .btn-primary").press("Enter")

    expect(page.locator("[data-total]")).to_contain_text("1 โครงการ รวม 2,500,000 บาท")
    expect(page.locator("#take")).to_have_count(0)
