"""An administrator reads the provincial process by stage, on a desktop, on a phone and on paper."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from tests.support.deadlines.slow_steps import product_with_history
from tests.support.pages.browser import assert_accessible, overflow, served, sign_in

pytestmark = pytest.mark.browser


def page_count(page):
    return len(re.findall(rb"/Type /Page\b", page.pdf(prefer_css_page_size=True)))


def test_the_whole_process_leads_to_a_stage_as_bpmn_and_each_prints_on_one_page(sqlite_url, tmp_path, desk, phone):
    with product_with_history(sqlite_url, tmp_path) as product, served(product.app) as address:
        for page in (desk, phone):
            sign_in(page, address, person=product.holder("system_admin@TH").actor.id)
            page.goto(f"{address}/processes")
            page.locator("[data-row-link]").first.click()
            signature = page.get_by_role("link", name="ลงนามส่งแผน").last
            if page is phone:
                expect(page.locator("[data-map-step=sign_submission]")).to_be_hidden()
                page.locator("[data-map-stage=submission] [data-fold-stage]").click()
            else:
                assert page_count(page) == 1
            assert_accessible(page, "whole-process")
            signature.click()
            expect(page.locator(".stage-path > li")).to_have_count(8)
            for stage, step in (("data_returns", "return_data"), ("consultation", "plan_meeting")):
                page.locator(f"#stage-{stage}").click()
                page.wait_for_url(f"**stage={stage}")
                page.locator("[data-diagram]").evaluate("diagram => diagram.scrollIntoView({block: 'center'})")
                expect(page.locator(f"[data-element-id={step}]:not(.is-outside) > .djs-visual")).to_be_in_viewport()
                assert overflow(page) <= 0
            page.evaluate("scrollTo({top: 0, behavior: 'instant'})")
        assert_accessible(phone, "stage")

        desk.set_viewport_size({"width": 1280, "height": 800})
        desk.locator("#worker-watch").evaluate("notice => notice.remove()")
        expect(desk.locator("[data-diagram]")).to_be_in_viewport(ratio=1)
        desk.locator("#show-report").click()
        expect(desk.locator(".is-outside[data-element-id=plan_meeting]")).to_be_attached()
        assert page_count(desk) == 1
