"""A planner releases leftover money, records the year end and asks for a compensation."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.project_changes import CUT
from tests.support.budget.year_end import YearEndOffice
from tests.support.pages.browser import choose_action, flaws, served
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def press(page):
    with page.expect_navigation():
        page.locator("main .btn-primary:visible").first.click()


def test_a_planner_records_the_year_end(sqlite_url, tmp_path, desk):
    with closing(YearEndOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        office.spend()
        office.year_id = office.later.id
        office.approve(office.send(CUT))
        open_as(desk, office, "planner", f"{address}/budget/1/projects/1")
        choose_action(desk, "แจ้งเงินเหลือจ่าย")
        desk.fill("[name='v:released_1']", "1,500,000")
        desk.fill("[name='v:reason']", "ราคาตามสัญญาต่ำกว่างบประมาณ")
        assert flaws(desk) == []
        press(desk)
        expect(desk.locator("#history")).to_contain_text("1,500,000")
        desk.goto(f"{address}/budget/1/changes/new?fund=market")
        expect(desk.locator("[name='v:target']")).to_have_value("y2:market")
        desk.goto(f"{address}/budget/1/year-end")
        desk.click("[data-row='3'] summary")
        desk.fill("#carry-3", "2,000,000")
        press(desk)
        expect(desk.locator("#reason-3-error")).to_be_visible()
        assert flaws(desk) == []
        desk.fill("#reason-3", "กันเงินงวดสุดท้ายไม่ทัน")
        press(desk)
        expect(desk.locator("[data-amount=lapsed]")).to_have_text("4,000,000")
        choose_action(desk, "ขยายเวลาเบิกจ่ายเงินกัน")
        desk.fill("[name='v:reason']", "กค 0402.5/ว 45")
        press(desk)
        expect(desk.locator("[data-year-state]")).to_contain_text("กันยายน 2570")
        assert flaws(desk) == []
        desk.click("[data-compensate]")
        desk.fill("[name='v:reason']", "ต้องจ่ายตามสัญญา")
        press(desk)
        expect(desk.locator("[data-compensation]")).to_contain_text("1,000,000")
        press(desk)
        expect(desk.locator("main")).to_contain_text("กรณีที่ 6")
