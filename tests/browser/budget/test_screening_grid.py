"""A planner enters screening results from a letter."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.screening import MILLION, screened, submit_projects
from tests.support.pages.browser import assert_accessible, served
from tests.support.plans.paper_records import ADOPTED, ago
from tests.support.web import PASSWORD
from workflows.budget.action_plans.ministries.answers import RecordAnswer
from workflows.budget.action_plans.ministries.objections import AddAgencyPlan, RaiseObjection

pytestmark = pytest.mark.browser


def look_at_both_widths(page, name):
    for width in (360, 1280):
        page.set_viewport_size({"width": width, "height": 800})
        assert_accessible(page, name)


def test_a_planner_enters_a_range_and_corrects_a_cell(sqlite_url, tmp_path, own_page):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        submit_projects(office)
        page, plan = own_page("desk"), office.document_id
        page.goto(f"{address}/action-plans/{plan}/screening")
        page.fill("[name=login]", "planner")
        page.fill("[name=password]", PASSWORD)
        page.keyboard.press("Enter")
        page.fill("#source", "นร 1112/ว 9")
        page.fill("#last", "2")
        page.fill("#amount-weir", "30 ล้าน")
        page.keyboard.press("Enter")
        expect(page.locator("#amount-weir-error")).to_be_visible()
        look_at_both_widths(page, "screening-error")
        page.fill("#amount-weir", "3 ล้าน")
        page.keyboard.press("Enter")
        expect(page.locator("#outcome-paving")).to_have_value("Y1")
        assert screened(office)["weir"] == ("Y1", 3 * MILLION)
        assert_accessible(page, "screening")

        page.click("a[href$='screening/import']")
        rows = "โครงการ,Y1,Y2\nตลาดเกษตรกร,,900000\nพัฒนาเส้นทางท่องเที่ยว,7000000,"
        page.set_input_files("#file", {"name": "ผล.csv", "mimeType": "text/csv", "buffer": rows.encode()})
        page.click("main .btn-primary")
        expect(page.locator("li .field-error")).to_have_count(1)
        look_at_both_widths(page, "screening-import")

        office.submit(
            RecordAnswer(document_id=plan, project="bridge", answer="accepted", letter="คค 1/5", dated=ADOPTED)
        )
        office.submit(AddAgencyPlan(document_id=plan, office="TH-55-A1", file=office.file()))
        office.submit(RaiseObjection(agency_plan_id=1, reason="ซ้ำกับฝายของจังหวัด", due_on=ago(-5)), by="governor")
        for name in ("answers", "answers/bridge", "agency-plans"):
            page.goto(f"{address}/action-plans/{plan}/{name}")
            look_at_both_widths(page, name.replace("/", "-"))
