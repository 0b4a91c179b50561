"""In a decision on several plans, the fields for remarks appear when an outcome is selected."""

import pytest
from lxml import html
from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.pages.form_users import text_at_xpath
from tests.support.plans.reviewing_bodies import ReviewStory

pytestmark = pytest.mark.browser


def test_remarks_appear_with_the_outcome_of_one_plan_or_of_all(product, phone, tmp_path):
    bodies, units = ReviewStory(product, tmp_path / "files"), ("TH-50", "TH-52")
    bodies.open_cycle(*units)
    for unit in units:
        bodies.to_review(unit)
    bodies.do("screen", {}, "approve", plan=units[0])
    closing = html.fromstring(bodies.page(bodies.task("close_intake")).text)
    assert "ยังไม่ผ่านการกลั่นกรอง 1 จาก 2 แผน" in text_at_xpath(closing, "//form[@data-draft]//p")
    bodies.do("screen", {}, "approve", plan=units[1])
    task, texts = bodies.task("regional_review"), phone.locator("[data-list-row] textarea:visible")
    with served(product.app) as address:
        sign_in(phone, address, person=bodies.actor(task).id)
        phone.goto(f"{address}/tasks/{task.id}")
        expect(texts).to_have_count(0)

        phone.select_option("[name='v:outcomes:s0:decision']", "return")
        expect(texts).to_have_count(2)

        phone.select_option("[name='v:outcomes:all']", "agree")
        with phone.expect_navigation():
            phone.click("[name='v:outcomes:set-all']")
        expect(texts).to_have_count(4)
        expect(phone.locator(".for-all a[href$='-end']")).to_be_visible()
        assert_accessible(phone, "outcome-fields")
