"""Releasing a measure and reading it on the public site, in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.data.open_data import EMAIL, record
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.browser import assert_accessible, flaws, sign_in
from tests.support.pages.drafting_site import product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


@pytest.mark.parametrize("screen", ["desk", "phone"])
def test_an_owner_releases_a_measure_and_a_citizen_reads_it(site, product, screen, request):
    page = request.getfixturevalue(screen)
    for area, start in {"TH-52": 900, "5201": 500, "5202": 300, "5203": 97, "5204": 3}.items():
        measure = record(product, {str(2012 + at): start * (at + 1) for at in range(11)}, area=area)

    def check(name):
        assert_accessible(page, f"open-data-{name}-{screen}")
        assert flaws(page) == []

    sign_in(page, site, person=PLANNER)
    page.goto(f"{site}/data/measures/{measure}")
    page.locator("main").get_by_role("link", name="ข้อมูลเปิด").click()
    page.get_by_label("อีเมลสำหรับประชาชนติดต่อ").fill(EMAIL)
    page.locator("main .btn-primary").click()
    page.locator("button[name=back]").click()
    page.locator("main .btn-primary").click()
    page.locator("button[name=page]").click()
    expect(page.locator("[data-value]")).to_have_count(5)
    check("preview")
    page.locator("button[name=seen]").click()
    expect(page.locator("[data-released]")).to_be_visible()
    check("form")
    page.locator("[data-released] a").click()
    page.locator("a[href$='series=5']").click()
    expect(page.locator(".turn")).to_contain_text("33 คน")
    check("public")
    page.locator(".crumbs a").click()
    check("list")
