"""A lone planner takes a change from the project's page to the transfer, and a colleague confirms the resolution."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.project_changes.models import ProjectChange
from tests.acceptance.story import A_PDF
from tests.support.budget.ledger import MILLION
from tests.support.budget.project_changes import ChangeOffice
from tests.support.pages.browser import flaws, served, submit_task
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def press(page, selector="main .btn-primary:visible"):
    with page.expect_navigation():
        page.locator(selector).first.click()


def fill_letter(page, number):
    expect(page.locator("[name='v:document_number']")).to_have_value("")
    page.fill("[name='v:document_number']", number)
    page.fill("[name='v:document_date:day']", "24")
    page.select_option("[name='v:document_date:month']", "11")
    page.fill("[name='v:document_date:year']", "2569")


def test_a_saving_funds_the_first_y2_project(desk, sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as office, served(office.app) as address:
        open_as(desk, office, "planner", f"{address}/budget/{office.year_id}/projects/{office.year.projects['road']}")
        desk.locator("[data-more-actions] > summary").click()
        press(desk, "[data-more-actions] a[href*='/changes/new']")
        desk.fill("[name='v:budget_0']", "4,500,000")
        desk.click("[data-group=target] summary")
        desk.select_option("[name='v:target']", index=1)
        desk.fill("[name='v:reason']", "ลดระยะทางที่ซ้ำกับงานของท้องถิ่น")
        assert flaws(desk) == []
        press(desk)
        assert flaws(desk) == []
        press(desk)
        url = desk.url
        press(desk)
        fill_letter(desk, "นร 0729/15")
        desk.fill("[name='v:comment']", "วงเงินเหมาะสม")
        assert flaws(desk) == []
        submit_task(desk, desk.locator("button[value=approve]"))
        desk.set_viewport_size({"width": 360, "height": 740})
        desk.goto(f"{address}/tasks/{office.task_of(office.rows(ProjectChange)[0]).id}")
        button = desk.locator("[data-main-action]").bounding_box()
        assert button["y"] + button["height"] <= desk.locator(".rail").bounding_box()["y"]
        desk.set_viewport_size({"width": 1280, "height": 800})
        desk.goto(url)
        assert flaws(desk) == []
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
        assert flaws(desk) == []
        assert (office.money()["fair"], office.money()[None]) == (MILLION, MILLION // 2)
