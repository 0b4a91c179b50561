"""Owners and planners report on projects, period after period."""

import datetime as dt
from contextlib import closing

import lxml.html
import pytest

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.ledger.corrections import ProjectDetails, correct_project
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.ledger.years import amend_project
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.tasks import IncompleteReport
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from tests.support.budget.ledger import project_rows
from tests.support.budget.progress import ReportOffice

PLANNERS = "province_strategy"
AUGUST = dt.date(2027, 8, 31)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path)) as made:
        yield made


def answer(project=1, **values):
    values = {"answer": "changed", "milestone": "half", "expected_end": "ส.ค. 70", **values}
    return {f"v:progress:{project}:{name}": value for name, value in values.items()}


def find(response, path):
    return lxml.html.fromstring(response.text).xpath(path)


def test_each_quarter_has_one_task_per_office_until_all_is_finished(office):
    assert office.asked("2027-03-31") == {}
    first = office.asked("2027-04-01")
    assert first.keys() == {"agency", PLANNERS}
    assert day_of(first["agency"].due_at) == dt.date(2027, 4, 21)  # after Chakri Day and Songkran
    assert office.asked("2027-05-03")["agency"].id == first["agency"].id
    agency, path = office.browser("agency"), f"/tasks/{first['agency'].id}"
    assert office.rows(TaskDeadline, TaskDeadline.task_id == int(first["agency"].id))[0].climbed > 1
    assert find(agency.get("/budget/1/progress"), "//main//a[contains(@class, 'btn-primary')]/@href") == [path]
    assert agency.post(f"{path}/complete", answer() | answer(2)).status_code == 422
    for _ in range(2):
        sent = agency.post(f"{path}/complete", answer(outputs="ลาดยาง 2 กม.") | {"once": "a"})
        assert sent.status_code == 303
    rows = [(one.project_id, one.expected_end, one.after_due, one.recorded_by) for one in office.rows(ProgressReport)]
    assert rows == [(1, AUGUST, True, office.actor("agency").id)]
    assert "ลาดยาง 2 กม." in agency.get(path).text
    assert "รายงานหลังกำหนด" in agency.get("/budget/1/projects/1").text
    assert office.asked().keys() == {PLANNERS}
    planners_task = f"/tasks/{first[PLANNERS].id}"
    (name,) = find(office.browser("planner").get(planners_task), "//*[@class='report-project']/legend/a/text()")
    awaited = agency.get(f"{planners_task}?detail=all")
    assert (awaited.status_code, name in awaited.text) == (200, False)
    refused = agency.post(f"{planners_task}/complete", answer(2, expected_end="?"))
    assert (refused.status_code, name in refused.text) == (403, False)
    assert office.asked("2027-07-01")[PLANNERS].id != first[PLANNERS].id
    too_late = office.browser("planner").post(f"/tasks/{first[PLANNERS].id}/complete", answer(2, risks="น้ำหลาก"))
    assert (too_late.status_code, too_late.location) == (307, "/budget/1/progress/reports")
    office.report("water", milestone="finished")
    assert not office.rows(ProgressReport, ProgressReport.project_id == 2)[0].after_due
    assert office.asked("2028-01-04").keys() == {"agency"}
    office.report("road", percent=100)
    assert office.asked("2028-04-03") == {}
    assert office.engine.instance(str(office.rows(BudgetYear)[0].process_instance_id)).variables["next_check"] is None


@pytest.mark.both_databases
def test_monthly_tasks_follow_owners_and_cancellations(office):
    office.browser("planner").post("/budget/1/progress/frequency", {"every": "month"})
    assert office.asked("2027-03-01").keys() == {"agency", PLANNERS}
    with office.engine.unit_of_work() as uow:
        correct_project(uow, 1, 2, ProjectDetails("TH-55-A1", "", "", {}))
    (task,) = office.asked().values()
    assert len(find(office.browser("agency").get(f"/tasks/{task.id}"), "//*[@class='report-project']")) == 2
    road, water, *_ = project_rows("TH-55-A-without-account")
    with office.engine.unit_of_work() as uow:
        amend_project(uow, 1, road)
        amend_project(uow, 1, water, state=ProjectState.CANCELLED)
    (task,) = office.asked().values()
    assert find(office.browser("planner").get(f"/tasks/{task.id}"), "//*[@class='report-project']/legend/a/text()") == [
        road.name
    ]


def test_problems_stand_at_their_fields_and_record_nothing(office):
    office.report("road", milestone="half", expected_end=dt.date(2027, 3, 31))
    task = office.asked("2027-04-01")["agency"]
    agency, path = office.browser("agency"), f"/tasks/{task.id}/complete"
    for field, values in (
        ("answer", {"answer": ""}),
        ("answer", {"answer": "same"}),
        ("milestone", {"milestone": "soon"}),
        ("note", {"milestone": "procuring"}),
        ("note", {"milestone": "stopped"}),
        ("expected_end", {"milestone": "finished"}),
        *(("expected_end", {"expected_end": end}) for end in ("", "31/3/2570", "31/9/2570", "12/9999", "2570", "5/8")),
        ("risks", {"risks": "ก" * 1001}),
    ):
        page = agency.post(path, answer(obstacles="<b>ฝน", **values))
        assert page.status_code == 422, values
        assert find(page, "//*[@aria-invalid]/@id") == [f"report-1-{field}"], values
        assert find(page, "//*[@id='report-1-obstacles']/text()") == ["<b>ฝน"]
    with pytest.raises(IncompleteReport):
        office.engine.complete(task.id, {}, office.actor("agency"))
    assert len(office.rows(ProgressReport)) == 1
    agency.post(path, answer(milestone="procuring", note="ผู้รับจ้างทิ้งงาน", expected_end="8/2570"))
    status = office.status()
    assert (status.milestone, status.postponements, status.days_late) == ("procuring", 1, 153)


def test_sheets_add_to_reports_and_can_be_withdrawn(office):
    office.report("road", milestone="contracted", expected_end=AUGUST, obstacles="ฝน")
    office.report("road", on=dt.date(2027, 1, 5), milestone="procuring")
    office.asked("2027-04-01")
    (imported,) = office.report("road", percent=100, source="sheet")
    assert office.report("road", percent=100, source="sheet") == []
    assert (office.status().finished_on, office.status().obstacles) == (dt.date(2027, 4, 1), "ฝน")
    assert "agency" not in office.asked()
    office.browser("planner").post(f"/withdraw/report/{imported}", {"reason": "บันทึกผิด"})
    assert (office.status().milestone, office.status().finished_on) == ("contracted", None)
    assert "agency" in office.asked()


def test_planners_record_for_anybody_and_offices_see_their_own(office):
    planner, agency = office.browser("planner"), office.browser("agency")
    for _ in range(2):
        assert planner.post("/budget/1/progress/reports", answer(2, expected_end="ธ.ค. 70")).status_code == 303
    assert agency.post("/budget/1/progress/reports", answer(2)).status_code == 422
    assert agency.get("/budget/1/progress/report?project=2").status_code == 404
    with pytest.raises(NotAuthorized):
        office.report("water", by="agency", percent=5)
    assert len(office.rows(ProgressReport)) == 1
    road, water, *_ = (row.name for row in project_rows())
    for browser, show, name, other in (
        (planner, "late", water, road),
        (planner, "unreported", road, water),
        (agency, "", road, water),
    ):
        text = browser.get(f"/budget/1/progress.csv?show={show}").text
        assert (name in text, other in text) == (True, False)
    assert planner.get("/budget/1/progress?show=late").location == "/budget/1/projects?status=late"
    office.report("water", obstacles="น้ำหลาก")
    assert ["น้ำหลาก" in browser.get("/budget/1/progress").text for browser in (planner, agency)] == [True, False]


def test_a_missed_expected_end_does_not_become_the_actual_end(office):
    missed = dt.date(2027, 1, 15)
    for uid in ("road", "water"):
        office.report(uid, percent=60, expected_end=missed, source="sheet")
    office.report("water", percent=100, expected_end=missed, source="sheet")
    assert office.status(2).finished_on == dt.date(2027, 2, 10)
    agency, path = office.browser("agency"), "/budget/1/progress/reports"
    assert find(agency.get("/budget/1/progress/report"), "//*[@id='report-1-expected_end']/@value") == [""]
    finished = {"milestone": "finished", "expected_end": "15/1/2570"}
    assert find(agency.post(path, answer(**finished)), "//*[@aria-invalid]/@id") == ["report-1-expected_end"]
    agency.post(path, answer(**finished, note="ตารางเป็นข้อมูลเก่า"))
    assert office.status().finished_on == missed
