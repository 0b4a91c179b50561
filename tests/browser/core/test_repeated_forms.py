"""Back, a reload and a double tap count once in a real browser, and a form that is opened anew counts again."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.ledger.models import ContractVersion
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice
from tests.support.pages.browser import served
from tests.support.pages.session_cookie import open_as
from tests.support.participation.surveys import submit
from tests.support.plans.paper_records import LoneOffice

pytestmark = pytest.mark.browser

ALREADY_RECEIVED = "ระบบได้รับแบบฟอร์มนี้ไว้แล้ว"


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path)) as opened:
        yield opened


def test_a_survey_reply_counts_once_after_back_without_a_script(office, own_page):
    planner = office.browser("planner")
    submit(planner, planner.post("/participation/TH-55/surveys").location)
    tablet = own_page("phone", java_script_enabled=False)
    send = tablet.locator("main button[type=submit]")
    with served(office.app) as address:
        tablet.goto(f"{address}/p/survey/1")
        tablet.get_by_label("ถนนและการเดินทาง").first.check()
        send.click()
        expect(tablet.locator("[data-sent]")).to_be_visible()
        tablet.reload()
        tablet.go_back()
        send.click()
        expect(tablet.get_by_text(ALREADY_RECEIVED)).to_be_visible()
        assert len(office.rows(SurveyReply)) == 1

        tablet.locator("main .quiet-link").click()
        tablet.get_by_label("ถนนและการเดินทาง").first.check()
        send.dblclick(no_wait_after=True)
        expect(tablet.locator("[data-sent]")).to_be_visible()
        assert len(office.rows(SurveyReply)) == 2


def test_a_staff_form_counts_once_after_back_and_again_when_it_is_opened_anew(office, own_page):
    desk = own_page("desk")
    create = desk.locator("form[action$='/surveys'] button").first
    with served(office.app) as address:
        cookies = office.browser("planner").get("/tasks").request.cookies
        desk.context.add_cookies([{"name": key, "value": value, "url": address} for key, value in cookies.items()])
        desk.goto(f"{address}/participation/TH-55/surveys")
        create.click()
        desk.wait_for_url("**/surveys/1*")
        desk.go_back()
        create.click()
        expect(desk.get_by_text(ALREADY_RECEIVED)).to_be_visible()
        assert len(office.rows(Survey)) == 1

        desk.goto(f"{address}/participation/TH-55/surveys")
        create.click()
        desk.wait_for_url("**/surveys/2*")


def test_back_shows_the_sent_answers_of_an_entry_and_the_stored_values_of_an_edit(own_page, sqlite_url, tmp_path):
    road = ProjectRow("road", "ขยายทางหลวง", [ActivityRow("paving", "งานทาง", MILLION)], owner="TH-55-A1")
    desk = own_page("desk")

    def save():
        desk.locator("main form .btn-primary").click()
        desk.wait_for_url(lambda url: url.partition("#")[0].endswith("/projects/1"))

    def send_again_after_back(entries):
        desk.go_back()
        for name, text in entries.items():
            expect(desk.locator(f"[name='{name}']")).to_have_value(text)
        save()
        expect(desk.get_by_text(ALREADY_RECEIVED)).to_be_visible()

    def fill(entries):
        for name, text in entries.items():
            desk.fill(f"[name='{name}']", text)

    with closing(ReportOffice(sqlite_url, tmp_path, [road])) as office, served(office.app) as address:
        open_as(desk, office, "planner", f"{address}/budget/1/progress/report?project=1")
        answers = {"paid-1": "400000", "percent": "60", "expected_end": "9/2570"}
        report = {f"v:progress:1:{name}": text for name, text in answers.items()}
        desk.select_option("#report-1-milestone", "half")
        fill(report)
        save()
        send_again_after_back(report)
        assert len(office.rows(ProgressReport)) == 1

        desk.goto(f"{address}/budget/1/projects/1/contracts/new")
        contract = {"value": "500000", "number": "13/2570", "signed_on:day": "7", "signed_on:year": "2569"}
        desk.select_option("[name='signed_on:month']", "12")
        fill(contract)
        save()
        send_again_after_back(contract)
        assert len(office.rows(ContractVersion)) == 1

        desk.goto(f"{address}/budget/1/projects/1/contracts/1")
        fill({"value": "600000", "reason": "พิมพ์ผิด"})
        save()
        desk.go_back()
        expect(desk.locator("[name=value]")).to_have_value("600,000")
