"""The undo of an import in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.imports.import_cases import CASES
from tests.support.pages.browser import flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_an_import_is_undone_on_a_phone(site, phone):
    case = CASES["projects"]
    sign_in(phone, site, PLANNER)
    phone.goto(site + case.url)
    phone.locator("#file").set_input_files({"name": "list.xlsx", "mimeType": "application/zip", "buffer": case.file()})
    phone.locator("main .btn-primary").click()
    phone.locator("button[value=all]").first.click()
    phone.get_by_role("link", name="ถอนการนำเข้าครั้งนี้").click()
    expect(phone.locator("tbody th")).to_have_text([row[0] for row in case.rows])
    assert flaws(phone) == []

    phone.get_by_label("เหตุผล").fill("ผิดไฟล์")
    phone.get_by_role("button", name="ถอนการนำเข้าครั้งนี้").click()
    expect(phone.locator("main")).to_contain_text("ถอนเมื่อ")
