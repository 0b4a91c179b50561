"""Back, a reload and a double tap count once in a real browser, and a form that is opened anew counts again."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.participation.surveys.models import Survey, SurveyReply
from tests.support.pages.browser import served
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
