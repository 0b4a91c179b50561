"""The page of a change request is accessible and stays short on a phone."""

import pytest
from playwright.sync_api import expect

from tests.support.organization.approvals import LEVEL
from tests.support.organization.staff_list_pages import GOOD, HEAD, SECRETARY, officers, request_import
from tests.support.pages.browser import flaws, sign_in
from tests.support.pages.edit_forms import send_edit_form
from tests.web.organization.approvals.conftest import FIRST, SECOND

pytestmark = pytest.mark.browser


def test_a_long_import_and_an_outdated_request(product, address, desk, phone):
    product.for_two()
    first, second = product.browser(FIRST), product.browser(SECOND)
    second.post(request_import(first, GOOD[0]) + "/approved")
    staff = request_import(first, *officers(109), HEAD, SECRETARY, (*GOOD[0][:6], "30/9/2570"))
    outdated, other = (
        send_edit_form(first, "/escalation-policies/default", {**LEVEL, "v:title": title}).location for title in "กข"
    )
    second.post(f"{other}/approved")

    for page in (desk, phone):
        sign_in(page, address, person=SECOND)
        page.goto(address + staff)
        if page is phone:
            assert flaws(page) == []
        assert page.evaluate("document.documentElement.scrollHeight") < 3_000
        page.locator("main summary").last.click()
        expect(page.locator("tbody tr:visible")).to_have_count(112)
        page.goto(address + outdated)
        expect(page.get_by_role("button", name="ปิดคำขอและแจ้งผู้ขอ")).to_be_in_viewport()
    assert flaws(phone) == []
