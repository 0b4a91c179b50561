"""A planner releases a year, and a citizen finds a project of their district."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.delivery import SHEET, register_sheet
from tests.support.pages.browser import flaws, served

pytestmark = pytest.mark.browser


def test_from_the_release_to_a_project(sqlite_url, tmp_path, phone):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office, served(office.app) as address:
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            register_sheet(uow, "TH-55", 2569, SHEET)
        cookies = office.browser("planner").get("/budget").request.cookies
        phone.context.add_cookies([{"name": key, "value": value, "url": address} for key, value in cookies.items()])
        phone.goto(f"{address}/budget/1/public")
        assert flaws(phone) == []
        phone.get_by_role("button", name="เผยแพร่ข้อมูลชุดนี้").click()
        expect(phone.locator("[data-release=current]")).to_be_visible()
        phone.goto(f"{address}/p/TH-55")
        phone.get_by_role("link", name="ผลงานและการใช้จ่าย").click()
        assert flaws(phone) == []
        phone.get_by_role("link", name="อ.ปัว").click()
        phone.get_by_role("link", name="พัฒนาแหล่งน้ำ").click()
        expect(phone.locator("[data-total] [data-amount=paid]")).to_have_text("900,000.25")
        assert flaws(phone) == []
