"""A planner writes a lesson and uses it in the next plan."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.evaluation import PLAN, YEAR, register_old_plan, reported_year
from tests.support.pages.browser import assert_accessible, served
from tests.support.plans.paper_records import PASSWORD, LoneOffice

pytestmark = pytest.mark.browser


def test_a_lesson_reaches_the_next_plan(sqlite_url, tmp_path, desk, phone):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        register_old_plan(office)
        reported_year(office)
        for page, scope in ((desk, YEAR), (phone, PLAN)):
            page.goto(f"{address}/evaluations/{scope.key}")
            page.locator("[name=login]").fill("planner")
            page.locator("[name=password]").fill(PASSWORD)
            page.keyboard.press("Enter")
            page.get_by_role("link", name="เพิ่มบทเรียน").click()
            page.locator("#about").select_option("road")
            page.locator("#text").fill("ขออนุญาตใช้ที่ดินก่อนเสนอโครงการ")
            assert_accessible(page, "evaluation")
            page.get_by_role("button", name="บันทึก", exact=True).click()
            page.get_by_role("button", name="สรุปผลการประเมิน").click()
            expect(page.locator("[data-evaluation-state]")).to_contain_text("สรุปผลแล้ว")
            page.goto(f"{address}/tasks/{office.task('work_plan').id}")
            page.get_by_role("link", name="ผลและบทเรียนที่ผ่านมา").click()
            assert_accessible(page, "evaluation-next")
            page.get_by_role("button", name="นำบทเรียนไปใช้", exact=True).click()
            expect(page.locator("[data-answer] .chip").last).to_have_text("นำไปใช้")
            page.get_by_role("link", name="ดูผลของทุกโครงการ").click()
            assert_accessible(page, "evaluation-projects")
