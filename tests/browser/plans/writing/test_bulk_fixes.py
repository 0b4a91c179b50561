"""A planner fixes a cause on a phone."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.pages.browser import assert_accessible, flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site
from tests.support.pages.unsaved_warning import warns_on_reload
from tests.support.plans.working_copy import FINDINGS, fill, projects

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_selected_rows_get_one_value(product, site: str, phone: Page) -> None:
    fill(product, projects(3, stated_total=10**8))
    sign_in(phone, site, PLANNER)
    phone.goto(site + FINDINGS)
    found = flaws(phone)

    phone.locator("[data-cause=no_place] [data-fix]").click()
    phone.locator("[name='shared:place']").select_option("5205")
    phone.get_by_role("checkbox", name="งาน 1").check()
    found += flaws(phone)
    phone.get_by_role("button", name="บันทึก").first.click()

    expect(phone.locator("[data-cause=no_place] [data-count]")).to_have_text("(2)")
    assert found == []


@pytest.mark.parametrize(("other_pages", "left"), [(True, "(1)"), (False, "(3)")])
def test_select_all_allows_exceptions_and_input_is_not_lost(product, site, phone, other_pages, left):
    fill(product, projects(52, stated_total=10**8))
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}{FINDINGS}/fix?cause=no_place")
    assert not warns_on_reload(phone)
    phone.locator("[name='shared:place']").select_option("5205")
    assert warns_on_reload(phone)
    phone.get_by_role("button", name="บันทึก").first.click()
    phone.wait_for_url("**kept_page=*")
    assert warns_on_reload(phone)

    phone.check("[name=all]")
    expect(phone.locator("[name=row]:checked")).to_have_count(50)
    phone.locator("[name=row]").first.uncheck()
    phone.set_checked("[name=rest]", other_pages)
    if other_pages:
        assert_accessible(phone, "bulk-fix-exception")
    phone.get_by_role("button", name="บันทึก").first.click()

    expect(phone.locator("[data-cause=no_place] [data-count]")).to_have_text(left)
