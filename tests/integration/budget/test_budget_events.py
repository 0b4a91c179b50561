"""Offices hear what happens to their money, and no such event discards a report that they are typing."""

import json
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.workflows.budget.ledger.notifications import announcing_screening
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.years import amend_project, set_screening
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.notifications.models import Notification
from tests.support.budget.ledger import DAY, MILLION, project_rows
from tests.support.budget.progress import ReportOffice

ROAD, WATER = (replace(row, owner="TH-55-A1") for row in project_rows()[:2])
PAVING, LIGHTS, WEIR = 1, 2, 3
ANSWERS = {
    f"v:progress:{project}:{name}": value
    for project in (1, 2)
    for name, value in {"answer": "changed", "milestone": "half", "expected_end": "8/2571"}.items()
} | {f"v:progress:2:paid-{WEIR}": "1,234,000"}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path, [ROAD, WATER])) as opened:
        yield opened


def run(office, command, *arguments, **options):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return command(uow, office.year.id, *arguments, **options)


def record(office, kind, millions):
    lines = [NewLine(str(key), amount * MILLION, shares={key: amount * MILLION}) for key, amount in millions.items()]
    return run(office, record_statement, NewStatement(kind, DAY, lines)).statement.id


def events(office, person):
    rows = sorted(office.rows(Notification, Notification.kind == "budget_event"), key=lambda row: row.id)
    return [json.loads(row.facts)["how"] for row in rows if row.person_id == office.actor(person).id]


def send_and_confirm(office, task):
    """Send the report, confirm the form that comes back, and return that page."""
    agency, path = office.browser("agency"), f"/tasks/{task.id}/complete"
    page = html.fromstring(agency.post(path, ANSWERS).text)
    (form,) = page.xpath("//form[.//*[@name='sure']]")
    assert agency.post(path, dict(form.form_values()) | {"sure": form.inputs["sure"].get("value")}).status_code == 303
    return page


def test_an_office_is_told_once_of_each_event(office):
    for uid in ("lights", "weir"):
        with office.engine.unit_of_work() as uow, announcing_screening(uow, 1):
            set_screening(uow, 1, {uid: ("unsupported", 0)}, on=DAY)
    record(office, "act", {PAVING: 6})
    assert events(office, "agency") == ["screening"]
    assert ROAD.name in office.browser("agency").get("/notifications").text
    record(office, "act", {PAVING: 5})
    run(office, withdraw_statement, record(office, "allotment", {PAVING: 5}), "ผิดปี")
    office.report("road", milestone="half", spending={PAVING: Spending(4 * MILLION, MILLION)})
    office.asked("2027-10-04")
    for _repeat in range(2):
        run(office, settle_year)
    office.asked("2027-11-04")
    office.report("road", by="agency", spending={PAVING: Spending(4 * MILLION, 2 * MILLION)})
    assert events(office, "agency") == ["screening", "act", "allotment", "corrected", "year_end"]
    assert events(office, "planner") == []
    assert "3,000,000 บาทได้ถึงวันที่ 31 มีนาคม 2571" in office.browser("agency").get("/notifications").text


@pytest.mark.parametrize("saves", [[("lights", "weir")], [("lights",), ("weir",)]], ids=["together", "separately"])
def test_a_screening_notice_counts_the_projects(office, saves):
    for uids in saves:
        with office.engine.unit_of_work() as uow, announcing_screening(uow, 1):
            set_screening(uow, 1, dict.fromkeys(uids, ("unsupported", 0)), on=DAY)
    assert events(office, "agency") == ["screening"]
    assert "ที่เกี่ยวข้องรวม 2 โครงการ" in office.browser("agency").get("/notifications").text


def test_lapsed_projects_stay_in_the_report_and_the_planner_hears_of_their_payments(office):
    task = office.asked("2027-10-04")["agency"]
    run(office, settle_year, unknown_is_zero=True)
    assert office.asked()["agency"].id == task.id
    planner = office.browser("planner")
    assert "ยอดที่บันทึกไว้จึงอาจเปลี่ยนแปลง" in planner.get("/budget/1/year-end").text
    send_and_confirm(office, task)
    assert events(office, "agency") == ["year_end", "corrected"]
    assert "10,766,000" in office.browser("agency").get("/notifications").text
    assert events(office, "planner") == ["late_figures"]
    assert "จาก 12,000,000 เป็น 10,766,000 บาท" in planner.get("/notifications").text
    later = office.asked("2028-01-04")["agency"]
    assert "v:progress:1:" not in office.browser("agency").get(f"/tasks/{later.id}").text


def test_an_answer_is_recorded_after_its_project_has_left_the_list(office):
    office.report("road", milestone="half", spending={PAVING: Spending(4 * MILLION, MILLION)})
    task = office.asked("2028-01-04")["agency"]
    run(office, settle_year, unknown_is_zero=True)
    assert "v:progress:2:" not in office.browser("agency").get(f"/tasks/{task.id}").text
    send_and_confirm(office, task)
    assert office.status(2).milestone == "half"


@pytest.mark.parametrize("change", ["cancelled", "other owner", "no budget"])
def test_entries_that_cannot_be_recorded_are_shown_before_they_are_left_out(office, change):
    task = office.asked("2027-04-01")["agency"]
    if change == "cancelled":
        run(office, amend_project, WATER, state="cancelled")
    elif change == "other owner":
        run(office, amend_project, replace(WATER, owner=""))
    else:
        record(office, "act", {PAVING: 6, LIGHTS: 2})
    shown = send_and_confirm(office, task).find(".//main").text_content()
    assert "1,234,000" in shown
    assert (WATER.name in shown) == (change != "other owner")
    assert [report.project_id for report in office.rows(ProgressReport)] == [1]
    alone = {name: value for name, value in ANSWERS.items() if ":2:" in name} | {"v:progress:2:total-3": "มาก"}
    refused = office.browser("agency").post("/budget/1/progress/reports", alone)
    assert (refused.status_code, "1,234,000" in refused.text) == (422, True)


def test_a_lapse_is_asked_about_once_and_a_late_statement_corrects_its_notice(office):
    office.asked("2027-10-04")
    run(office, settle_year, unknown_is_zero=True)
    amounts = ANSWERS | {f"v:progress:2:total-{WEIR}": "3,500,000"}
    page = html.fromstring(office.browser("agency").post("/budget/1/progress/reports", amounts).text)
    assert len(page.xpath("//*[@class='field-question']")) == 2
    assert len(page.xpath("//a[starts-with(@href, '#report-2-')]")) == 1
    line = NewLine("ลาดยาง", 6 * MILLION, paid=5 * MILLION, shares={PAVING: 6 * MILLION})
    run(office, record_statement, NewStatement("spending", DAY, [line]))
    assert events(office, "agency") == ["year_end", "corrected"]


def test_an_office_that_loses_its_projects_gets_back_what_it_typed(office):
    agency = office.browser("agency")
    for project, query in ((WATER, "?project=2"), (ROAD, "")):
        run(office, amend_project, replace(project, owner=""))
        page = agency.post(f"/budget/1/progress/reports{query}", ANSWERS)
        assert (page.status_code, "1,234,000" in page.text, project.name in page.text) == (422, True, False)
    assert agency.post("/budget/1/progress/reports", {}).status_code == 404
    assert not office.rows(ProgressReport)
