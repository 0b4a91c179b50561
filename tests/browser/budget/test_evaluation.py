"""A planner writes a lesson and uses it in the next plan."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.evaluation import PLAN, YEAR, register_old_plan, reported_year
from tests.support.pages.browser import flaws, served
from tests.support.pages.session_cookie import open_as
from tests.support.plans.paper_records import LoneOffice

pytestmark = pytest.mark.browser


def test_a_lesson_reaches_the_next_plan(sqlite_url, tmp_path, phone):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        register_old_plan(office)
        reported_year(office)
        open_as(phone, office, "planner", f"{address}/evaluations/{YEAR.key}")
        assert flaws(phone) == []
        phone.goto(f"{address}/evaluations/{PLAN.key}")
        phone.get_by_role("link", name="เพิ่มบทเรียน").click()
        phone.locator("#about").select_option("road")
        phone.locator("#text").fill("ขออนุญาตใช้ที่ดินก่อนเสนอโครงการ")
        assert flaws(phone) == []
        phone.get_by_role("button", name="บันทึก", exact=True).click()
        phone.get_by_role("button", name="สรุปผลการประเมิน").click()
        expect(phone.locator("[data-evaluation-state]")).to_contain_text("สรุปผลแล้ว")
        phone.goto(f"{address}/tasks/{office.task('work_plan').id}")
        phone.get_by_role("link", name="ผลและบทเรียนที่ผ่านมา").click()
        assert flaws(phone) == []
        phone.get_by_role("button", name="นำบทเรียนไปใช้", exact=True).click()
        expect(phone.locator("[data-answer] .chip").last).to_have_text("นำไปใช้")
        phone.get_by_role("link", name="ดูผลของทุกโครงการ").click()
        assert flaws(phone) == []
