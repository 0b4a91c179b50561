"""A governor follows the heatmap from the slowest step to the plan."""

from __future__ import annotations

from itertools import pairwise

import pytest
from playwright.sync_api import expect

from tests.support.deadlines.slow_steps import product_with_history
from tests.support.pages.browser import assert_accessible, overflow, served, sign_in

pytestmark = pytest.mark.browser

TEXT_BOXES = """cells => cells.map(cell => {
    const range = new Range();
    range.selectNodeContents(cell);
    return range.getBoundingClientRect().toJSON();
})"""


def test_the_heatmap_opens_at_the_slowest_step_and_leads_to_the_plan(sqlite_url, tmp_path, desk, phone):
    with product_with_history(sqlite_url, tmp_path) as product, served(product.app) as address:
        for page in (desk, phone):
            sign_in(page, address, person=product.holder("governor@TH-52").actor.id)
            page.goto(f"{address}/analytics")
            page.locator("[data-diagram]").evaluate("diagram => diagram.scrollIntoView({block: 'center'})")
            shape = page.locator("[data-element-id=work_plan] > .djs-visual > rect")
            expect(shape).to_be_in_viewport(ratio=0.99)
            expect(shape).to_have_css("fill", "rgb(239, 127, 90)")
            assert shape.bounding_box()["width"] >= 75
            assert overflow(page) <= 0
        assert_accessible(phone, "slow-steps")

        desk.locator("[data-step=work_plan] button").evaluate("name => name.append(' long name'.repeat(9))")
        headings = desk.locator(".slow-table thead .num").evaluate_all(TEXT_BOXES)
        assert min(second["left"] - first["right"] for first, second in pairwise(headings)) >= 20

        desk.locator("[data-step=return_data] button").click()
        expect(desk.locator("g.path-focus")).to_have_attribute("data-element-id", "return_data")
        expect(desk.locator("g.path-focus")).to_be_in_viewport(ratio=0.99)
        desk.get_by_role("link", name="เส้นทางที่พบบ่อย").click()
        flow = desk.locator(".djs-connection.path-critical > .djs-visual > path").first
        expect(flow).to_have_css("stroke-width", "4px")
        assert_accessible(desk, "slow-steps-paths")

        phone.locator("[data-container-id=work_plan] a").click()
        expect(phone.locator("h1")).to_have_text("วางแผนงาน")
        assert_accessible(phone, "slow-steps-cases")
        phone.locator("[data-row-link]").click()
        expect(phone.locator("h1")).to_contain_text("ลำปาง")
