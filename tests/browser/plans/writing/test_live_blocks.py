"""A planner inserts a map from the catalogue and changes it into a table."""

from __future__ import annotations

from dataclasses import replace

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.content.live.task_answers import SWOT, _analysis_blocks, _survey_blocks
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project, Section
from saanphaen.workflows.plans.content.objects.values import Money
from tests.support.data.catalogue import NAME
from tests.support.pages.browser import assert_accessible, flaws, served, sign_in
from tests.support.participation.opinions import publish_draft
from tests.support.plans.drafting import open_drafting
from tests.support.plans.live_blocks import live, recorded
from tests.support.plans.working_copy import FINDINGS
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of, save
from tests.support.plans.writing_pages import PUBLIC

pytestmark = pytest.mark.browser


def test_a_picked_block_is_saved_as_a_query_and_follows_the_data(prepared, tmp_path, desk):
    product = open_drafting(prepared, tmp_path)
    for area, number in {"TH-52": 9000, "5201": 4321, "5205": 2000, "5208": 900}.items():
        measure = recorded(product.engine, {"2024": number - 100, "2025": number}, area=area, released=False)
    uid = add_content_object(product, Section(name="สภาพทั่วไปของจังหวัด"))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.goto(f"{address}{DESK}/{uid}")
        desk.locator("details:has([data-tool=live]) > summary").click()
        desk.locator("[data-tool=live]").click()
        desk.locator("#live-measure").select_option(str(measure))
        desk.locator("#live-query").select_option("districts")
        expect(desk.locator("#live-view")).to_have_value("map")
        assert flaws(desk) == []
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
        assert flaws(desk) == []
    product.engine.close()


def test_data_is_released_from_the_finding_and_read_on_a_phone(prepared, tmp_path, desk, phone):
    product = open_drafting(prepared, tmp_path)
    for at in range(1, 14):
        homes = recorded(product.engine, {"2025": 3100 * at}, area=f"52{at:02}", name="HH", unit="", released=False)
    visitors = recorded(product.engine, {"2024": 8000, "2025": 9000}, released=False)
    money = (Money(year=content_of(product).frame.years[0], satang=24_969_699_000),)
    add_content_object(
        product, Activity(name="ก่อสร้าง", money=money), parent=add_content_object(product, Project(name="ฝาย"))
    )
    answers = dict.fromkeys(SWOT, "แหล่งท่องเที่ยวทางวัฒนธรรมและธรรมชาติ\nโครงสร้างพื้นฐานด้านคมนาคม")
    survey = {"respondents": 1200, "summary": "- ต้องการแหล่งน้ำเพื่อการเกษตร\n- ลดฝุ่นควัน"}
    texts = (replace(one, id=f"t{at}") for at, one in enumerate((*_analysis_blocks(answers), *_survey_blocks(survey))))
    blocks = (live("districts", "map", measure=homes), *texts, live(measure=visitors), live("money_by_issue"))
    uid = add_content_object(product, Section(name="ข้อมูลเพื่อการพัฒนา", blocks=blocks))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.goto(address + FINDINGS)
        desk.locator("[data-fix][href^='/data/releases']").click()
        typed = {"contact_email": "data@example.org", f"name_{homes}": "จำนวนครัวเรือน", f"unit_{homes}": "ครัวเรือน"}
        for key, value in typed.items():
            desk.locator(f"[name='v:{key}']").fill(value)
        assert_accessible(desk, "release-together")
        desk.locator("main .btn-primary").click()
        expect(desk.locator("button[name=seen]")).to_be_visible()
        assert_accessible(desk, "release-preview")
        desk.locator("button[name=seen]").click()
        expect(desk.locator("main")).to_contain_text("ไม่มีรายการที่รอเผยแพร่")
        publish_draft(product)
        phone.goto(f"{address}{PUBLIC}/draft?topic={uid}")
        assert_accessible(phone, "public-live")
        expect(phone.locator("main")).to_contain_text("จำนวนครัวเรือน รายอำเภอ")
        expect(phone.locator("[data-column='รวม']").last).to_have_text("249,696,990")
        hidden = phone.locator(".rich-table").evaluate_all("all => all.map(it => it.scrollWidth - it.clientWidth)")
        assert hidden == [0, 0, 0]
    product.engine.close()
