"""Releasing a measure and reading it on the public site, in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.data.open_data import EMAIL, record
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.browser import choose_action, flaws, sign_in
from tests.support.pages.drafting_site import product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_an_owner_releases_a_measure_and_a_citizen_reads_it(site, product, phone):
    for area, start in {"TH-52": 900, "5201": 500, "5202": 300, "5203": 97, "5204": 3}.items():
        measure = record(product, {str(2012 + at): start * (at + 1) for at in range(11)}, area=area)

    sign_in(phone, site, person=PLANNER)
    phone.goto(f"{site}/data/measures/{measure}")
    choose_action(phone, "ข้อมูลเปิด")
    phone.get_by_label("อีเมลสำหรับประชาชนติดต่อ").fill(EMAIL)
    phone.locator("main .btn-primary").click()
    phone.locator("button[name=back]").click()
    phone.locator("main .btn-primary").click()
    phone.locator("button[name=page]").click()
    expect(phone.locator("[data-value]")).to_have_count(5)
    assert flaws(phone) == []
    phone.locator("button[name=seen]").click()
    expect(phone.locator("[data-released]")).to_be_visible()
    assert flaws(phone) == []
    phone.locator("[data-released] a").click()
    phone.locator("a[href$='series=5']").click()
    expect(phone.locator(".turn")).to_contain_text("33 คน")
    assert flaws(phone) == []
    phone.locator(".crumbs a").click()
    assert flaws(phone) == []
