"""From a number in the plan to its source in one click."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.content.objects.kinds import Indicator
from tests.support.data.catalogue import NAME, SOURCE
from tests.support.pages.browser import flaws, served, sign_in
from tests.support.plans.drafting import open_drafting
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import DESK, WRITERS, add_content_object, save
from tests.support.plans.writing_pages import record

pytestmark = pytest.mark.browser


def test_a_planner_picks_a_baseline_follows_it_to_its_source_and_types_over_it(prepared, tmp_path, desk):
    product = open_drafting(prepared, tmp_path)
    record(product, {"2024": 4000, "2025": 4321})
    record(product, {"2020": 12}, name="พื้นที่ป่า", unit="ไร่")
    uid = add_content_object(product, Indicator(name=NAME, unit="คน"))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.goto(f"{address}{DESK}/{uid}")
        desk.locator("#measure a[href*='/baseline']").click()
        assert flaws(desk) == []
        desk.get_by_role("button", name="ใช้เป็นค่าฐาน").first.click()
        expect(desk.locator("#baseline_year")).to_have_value("2568")

        desk.get_by_role("link", name="4,321").click()
        desk.wait_for_url("**/data/measures/*")
        expect(desk.locator("main").get_by_text(SOURCE).first).to_be_in_viewport()
        expect(desk.locator("main").get_by_text("4,321").first).to_be_in_viewport()

        record(product, {"2025": 4567})
        desk.goto(f"{address}{FINDINGS}?about={uid}")
        assert flaws(desk) == []
        desk.goto(f"{address}{DESK}/{uid}")
        assert flaws(desk) == []
        desk.get_by_role("button", name="ปรับค่าฐาน").click()
        expect(desk.locator("#baseline")).to_have_value("4,567")

        desk.locator("#baseline").fill("5000")
        save(desk)
        expect(desk.locator("#source")).to_have_value("")
        expect(desk.locator("[data-suggestion]")).to_contain_text("4,567")
    product.engine.close()
