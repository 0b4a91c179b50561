"""A chapter opens as a document, with every kind of content in view beside it."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.plans.drafting import open_drafting
from tests.support.plans.live_blocks import recorded
from tests.support.plans.writing import DESK, WRITERS, add_content_object, chapter

pytestmark = pytest.mark.browser


def test_the_text_starts_at_the_top_with_its_chart_drawn(prepared, tmp_path, desk):
    product = open_drafting(prepared, tmp_path)
    recorded(product.engine, {"2023": 7000, "2024": 8000, "2025": 9500}, released=False)
    add_content_object(product, chapter("สภาพทั่วไปของจังหวัด", "จังหวัดมีผู้เยี่ยมเยือนเพิ่มขึ้นทุกปี"))
    for _number in range(20):
        add_content_object(product, chapter("ผลการพัฒนาในช่วงที่ผ่านมา"))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.set_viewport_size({"width": 1280, "height": 800})
        desk.goto(address + DESK)
        desk.click("[data-more-actions] > summary")
        desk.locator("form:has([name=from][value=data]) button").click()

        expect(desk.locator(".editor-live svg:visible").first).to_be_in_viewport()
        text = desk.locator(".editor-text").bounding_box()
        message = desk.locator(".writing-notices").bounding_box()
        assert message["height"] <= 50
        assert text["y"] - message["height"] <= 330
        expect(desk.locator(".frame > .rail")).to_be_visible()
        assert text["width"] >= 720
        expect(desk.locator("#messages .notice")).to_be_in_viewport()
        assert desk.locator("#findings").bounding_box()["y"] >= text["y"] + text["height"]
        for group in desk.locator("#outline .is-group").all():
            expect(group).to_be_in_viewport(ratio=0.95)
        assert_accessible(desk, "chapter-as-document")
    product.engine.close()
