"""A planner inserts a map from the catalogue and changes it into a table."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.browser.test_baselines import look_at_both_widths
from tests.support.browser import served, sign_in
from tests.support.data import NAME
from tests.support.drafting import open_drafting
from tests.support.live_blocks import recorded
from tests.support.writing import DESK, WRITERS, added, content_of, save
from workflows.content.kinds import Section

pytestmark = pytest.mark.browser


def test_a_picked_block_is_saved_as_a_query_and_follows_the_data(prepared, tmp_path, desk):
    product = open_drafting(prepared, tmp_path)
    for area, number in {"TH-52": 9000, "5201": 4321, "5205": 2000, "5208": 900}.items():
        measure = recorded(product.engine, {"2024": number - 100, "2025": number}, area=area, released=False)
    uid = added(product, Section(name="สภาพทั่วไปของจังหวัด"))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.goto(f"{address}{DESK}/{uid}")
        desk.locator("details:has([data-tool=live]) > summary").click()
        desk.locator("[data-tool=live]").click()
        desk.locator("#live-measure").select_option(str(measure))
        desk.locator("#live-query").select_option("districts")
        expect(desk.locator("#live-view")).to_have_value("map")
        look_at_both_widths(desk, "live-picker")
        desk.get_by_role("button", name="ใช้ในบทนี้").click()
        expect(desk.locator("#blocks")).to_contain_text(f"{NAME} รายอำเภอ พ.ศ. 2568")

        desk.locator(".editor-live > button").click()
        desk.locator("#live-view").select_option("table")
        desk.locator("#live-caption").fill("นักท่องเที่ยว")
        desk.get_by_role("button", name="ใช้ในบทนี้").click()
        expect(desk.locator(".editor-live")).to_contain_text("4,221")
        save(desk)
        (block,) = (one for one in content_of(product).items[uid].body.blocks if one.live)
        assert (block.live.query, block.caption, block.table) == ("districts", "นักท่องเที่ยว", None)

        recorded(product.engine, {"2025": 4567}, area="5201", released=False)
        desk.reload()
        expect(desk.locator(".editor-live")).to_contain_text("4,567")
        look_at_both_widths(desk, "live-chapter")
    product.engine.close()
