"""A planner fixes a cause on a phone."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.browser.test_plan_page import PLANNER, product, site  # noqa: F401
from tests.support.browser import flaws, look, sign_in
from tests.web.test_bulk_fixes import FINDINGS, fill, projects

pytestmark = pytest.mark.browser


def test_selected_rows_get_one_value(product, site: str, phone: Page) -> None:  # noqa: F811
    fill(product, projects(3, stated_total=10**8))
    sign_in(phone, site, PLANNER)
    phone.goto(site + FINDINGS)
    look(phone, "causes")
    found = flaws(phone)

    phone.locator("[data-cause=no_place] [data-fix]").click()
    phone.locator("[name='shared:place']").select_option("5205")
    phone.get_by_role("checkbox", name="งาน 1").check()
    look(phone, "bulk-fix")
    found += flaws(phone)
    phone.get_by_role("button", name="บันทึก").first.click()

    expect(phone.locator("[data-cause=no_place] [data-count]")).to_have_text("(2)")
    assert found == []
