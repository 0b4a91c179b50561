"""A lone planner takes a change from the project's page to the transfer, and a colleague confirms the resolution."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.acceptance.story import A_PDF
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_changes import ChangeOffice
from tests.support.pages.browser import assert_accessible, flaws, served, submit_task
from tests.support.web import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def press(page, selector="main .btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()


def inspect(page, name):
    for width in (360, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        assert_accessible(page, f"change-{name}")
    assert flaws(page) == []


def fill_letter(page, number):
    expect(page.locator("[name='v:document_number']")).to_have_value("")
    page.fill("[name='v:document_number']", number)
    page.fill("[name='v:document_date:day']", "24")
    page.select_option("[name='v:document_date:month']", "11")
    page.fill("[name='v:document_date:year']", "2569")


def test_a_saving_funds_the_first_y2_project(desk, sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        desk.goto(f"{address}/sign-in")
        desk.fill("[name=login]", "planner")
        desk.fill("[name=password]", PASSWORD)
        press(desk)
        desk.goto(f"{address}/budget/{office.year_id}/projects/{office.year.projects['road']}")
        press(desk, "[data-request-change]")
        desk.fill("[name='v:budget_0']", "4,500,000")
        desk.click("[data-group=target] summary")
        desk.select_option("[name='v:target']", index=1)
        desk.fill("[name='v:reason']", "ลดระยะทางที่ซ้ำกับงานของท้องถิ่น")
        inspect(desk, "form")
        press(desk)
        inspect(desk, "preview")
        press(desk)
        url = desk.url
        press(desk)
        fill_letter(desk, "นร 0729/15")
        desk.fill("[name='v:comment']", "วงเงินเหมาะสม")
        inspect(desk, "task")
        submit_task(desk, desk.locator("button[value=approve]"))
        desk.goto(url)
        inspect(desk, "page")
        press(desk)
        fill_letter(desk, "3/2569")
        desk.set_input_files("[name=scan]", {"name": "scan.pdf", "mimeType": "application/pdf", "buffer": A_PDF})
        desk.check("[value=approve]")
        press(desk)
        expect(desk.locator("main")).to_contain_text("โครงการส่งเสริมตลาดชุมชน")
        office.confirm(int(desk.url.rpartition("/")[2]))
        desk.goto(url)
        press(desk)
        fill_letter(desk, "นน 0017.2/88")
        submit_task(desk, desk.get_by_role("button", name="บันทึกการโอนเปลี่ยนแปลง"))
        desk.goto(f"{address}/budget/{office.year_id}/changes")
        inspect(desk, "list")
        assert (office.money()["fair"], office.money()[None]) == (MILLION, MILLION // 2)
