"""Opening an action plan, and the pages that it shares with development plans."""

from __future__ import annotations

from contextlib import closing

import pytest
from lxml import html
from werkzeug.datastructures import MultiDict

from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.models import Decision, Document, Edition
from saanphaen.workflows.plans.tracking.plan_status import pending_steps_by_plan
from tests.support.budget.action_plans import ActionOffice
from tests.support.pages.edit_forms import send_edit_form
from tests.support.plans.reviewing_bodies import fields_of

NEW = "/action-plans/new"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as opened:
        yield opened


def test_one_form_opens_the_plan_and_keeps_refused_input(office):
    planner = office.browser("planner")
    form = fields_of(planner.get(NEW), NEW)
    refused = planner.post(NEW, form | {"v:envelope_TH55": "ยังไม่ทราบ"})
    assert (refused.status_code, fields_of(refused, NEW)["v:envelope_TH55"]) == (422, "ยังไม่ทราบ")
    opened = planner.post(NEW, form | {"v:envelope_TH55": "๒๕๐,๐๐๐,๐๐๐.๐๑"})
    assert (opened.location, office.open()) == ("/plans/FY2571-ACT/TH-55", ["call"])
    assert "กรอบวงเงินชั่วคราว 250,000,000.01 บาท" in planner.get(opened.location).text
    assert planner.post(NEW, form).status_code == 422
    send_edit_form(
        planner, f"/action-plans/{office.rows(Document)[0].id}/envelope", {"v:envelope": "260 ล้านบาท", "v:final": "on"}
    )
    assert "กรอบวงเงิน 260,000,000 บาท" in planner.get(opened.location).text


def test_an_older_form_shows_a_colleagues_envelope_and_keeps_it(office):
    planner = office.browser("planner")
    plan = planner.post(NEW, fields_of(planner.get(NEW), NEW) | {"v:envelope_TH55": "250,000,000"}).location
    url = f"/action-plans/{office.rows(Document)[0].id}/envelope"
    form = fields_of(planner.get(url), url)
    assert planner.post(url, form | {"v:envelope": "260,000,000"}).status_code == 303
    refused = planner.post(url, form | {"v:final": "1"})
    assert (refused.status_code, "“260,000,000”" in refused.text) == (409, True)
    assert "กรอบวงเงินชั่วคราว 260,000,000 บาท" in planner.get(plan).text
    assert html.fromstring(refused.text).xpath("//input[@name='v:final'][@checked]")
    assert planner.post(url, fields_of(refused, url) | {"v:final": "1"}).status_code == 303
    assert "กรอบวงเงิน 260,000,000 บาท" in planner.get(plan).text


def test_an_implausible_envelope_is_saved_only_after_confirmation(office):
    planner = office.browser("planner")
    plan = planner.post(NEW, fields_of(planner.get(NEW), NEW) | {"v:envelope_TH55": "250,000,000"}).location
    url = f"/action-plans/{office.rows(Document)[0].id}/envelope"

    tenth = planner.post(url, fields_of(planner.get(url), url) | {"v:envelope": "25,000,000"})
    assert "25,000,000" in html.fromstring(tenth.text).xpath("string(//*[@data-questions])")
    asked = planner.post(url, fields_of(planner.get(url), url) | {"v:envelope": "250,000,000,000"})

    assert "250,000,000,000" in html.fromstring(asked.text).xpath("string(//*[@data-questions])")
    assert "กรอบวงเงินชั่วคราว 250,000,000 บาท" in planner.get(plan).text
    (confirmation,) = html.fromstring(asked.text).xpath("//main//form")
    assert planner.post(url, dict(confirmation.form_values())).status_code == 303
    assert "กรอบวงเงินชั่วคราว 250,000,000,000 บาท" in planner.get(plan).text


def test_a_year_with_an_implausible_envelope_is_opened_only_after_confirmation(office):
    planner = office.browser("planner")
    asked = planner.post(NEW, fields_of(planner.get(NEW), NEW) | {"v:envelope_TH55": "250,000,000,000"})

    assert "250,000,000,000" in html.fromstring(asked.text).xpath("string(//*[@data-questions])")
    (confirmation,) = html.fromstring(asked.text).xpath("//main//form")
    answers = MultiDict(confirmation.form_values()).to_dict(flat=False)
    back = planner.post(NEW, answers | {"effects_leave": "1"})
    assert (fields_of(back, NEW)["v:envelope_TH55"], office.rows(Document)) == ("250,000,000,000", [])
    plan = planner.post(NEW, answers).location
    assert "กรอบวงเงินชั่วคราว 250,000,000,000 บาท" in planner.get(plan).text


def test_an_older_letterhead_form_keeps_a_colleagues_changes(office):
    planner = office.browser("planner")
    plan = planner.post(NEW, fields_of(planner.get(NEW), NEW)).location
    url = f"{plan}/letterhead"
    form = fields_of(planner.get(f"{plan}/letterhead"), url)
    assert planner.post(url, form | {"prefix": "นน 0017.2/", "contact": "โทร 1"}).status_code == 303
    refused = planner.post(url, form | {"contact": "โทร 2"})
    assert (refused.status_code, "“โทร 1”" in refused.text) == (409, True)
    assert planner.post(url, fields_of(refused, url)).status_code == 303
    saved = fields_of(planner.get(f"{plan}/letterhead"), url)
    assert (saved["prefix"], saved["contact"].strip()) == ("นน 0017.2/", "โทร 2")


def test_the_nation_opens_several_units_with_their_envelopes(office):
    office.serve("TH")
    admin = office.browser("admin")
    form = fields_of(admin.get(NEW), NEW) | {"unit": ["TH-55", "NU2"], "v:envelope_NU2": "400,000,000"}
    assert "จัดลำดับโครงการ" in admin.get(admin.post(NEW, form).location).text
    documents = office.rows(Document)
    with office.engine.reading() as read:
        envelopes = {one.unit: basis_of(get_working_content(read.session, one)).envelope for one in documents}
        waits = pending_steps_by_plan(read.session, documents, read.now)
    assert envelopes == {"NU2": 400_000_000_00, "TH-55": None}
    assert {wait.stage for plan_waits in waits.values() for wait in plan_waits} == {"proposals"}, "no input is awaited"


def test_a_resolution_is_refused_when_the_list_changed_after_its_page_was_opened(office):
    office.open_action_plan()
    office.play_to("committee_resolution")
    secretary, task = office.browser("secretary"), f"/tasks/{office.task('committee_resolution').id}"
    answers = {"v:meeting_no": "3/2569", "v:outcome": "approve"}
    answers |= {"v:meeting_date:day": "24", "v:meeting_date:month": "11", "v:meeting_date:year": "2569"}

    def resolve(page):
        answer = secretary.post(f"{task}/complete", fields_of(page) | answers)
        return secretary.post(f"{task}/complete", fields_of(answer)) if answer.status_code == 200 else answer

    stale = secretary.get(task)
    office.add_project("ถนน")
    assert (resolve(stale).status_code, office.rows(Decision)) == (409, [])
    shown = office.rows(Edition)[0].hash
    assert resolve(secretary.get(task)).status_code == 303
    assert [one.edition_hash for one in office.rows(Decision)] == [shown]


def test_the_overview_links_only_to_pages_that_open(office):
    office.open_action_plan()
    for step, person in (("propose", "agency"), ("sign_submission", "governor"), ("end", "planner")):
        office.play_to(step)
        browser = office.browser(person)
        (main,) = html.fromstring(browser.get(f"/plans/{office.key}").text).xpath("//main")
        assert "รับฟังความคิดเห็น" not in main.text_content(), step
        links = {link.partition("#")[0] for link in main.xpath(".//a/@href") if link.startswith("/")}
        assert {link: status for link in links if (status := browser.get(link).status_code) >= 400} == {}, step
