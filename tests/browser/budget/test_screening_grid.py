"""A planner enters screening results from a letter."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.action_plans.ministries.answers import RecordAnswer
from saanphaen.workflows.budget.action_plans.ministries.objections import AddAgencyPlan, RaiseObjection
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.screening import MILLION, screened, submit_projects
from tests.support.pages.browser import choose_action, flaws, served
from tests.support.pages.session_cookie import open_as
from tests.support.plans.paper_records import ADOPTED, ago

pytestmark = pytest.mark.browser


def test_a_planner_enters_a_range_and_corrects_a_cell(sqlite_url, tmp_path, desk):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        submit_projects(office)
        plan = office.document_id
        open_as(desk, office, "planner", f"{address}/action-plans/{plan}/screening")
        desk.fill("#source", "นร 1112/ว 9")
        desk.fill("#last", "2")
        desk.fill("#amount-weir", "30 ล้าน")
        desk.keyboard.press("Enter")
        expect(desk.locator("#amount-weir-error")).to_be_visible()
        assert flaws(desk) == []
        desk.fill("#amount-weir", "3 ล้าน")
        desk.keyboard.press("Enter")
        expect(desk.locator("#outcome-paving")).to_have_value("Y1")
        assert screened(office)["weir"] == ("Y1", 3 * MILLION)

        choose_action(desk, "นำเข้าผลการกลั่นกรอง")
        rows = "โครงการ,Y1,Y2\nตลาดเกษตรกร,,900000\nพัฒนาเส้นทางท่องเที่ยว,7000000,"
        desk.set_input_files("#file", {"name": "ผล.csv", "mimeType": "text/csv", "buffer": rows.encode()})
        desk.click("main .btn-primary")
        expect(desk.locator("li .field-error")).to_have_count(1)
        assert flaws(desk) == []

        office.submit(
            RecordAnswer(document_id=plan, project="bridge", answer="accepted", letter="คค 1/5", dated=ADOPTED)
        )
        office.submit(AddAgencyPlan(document_id=plan, office="TH-55-A1", file=office.file()))
        office.submit(RaiseObjection(agency_plan_id=1, reason="ซ้ำกับฝายของจังหวัด", due_on=ago(-5)), by="governor")
        for name in ("answers", "answers/bridge", "agency-plans"):
            desk.goto(f"{address}/action-plans/{plan}/{name}")
            assert flaws(desk) == []
