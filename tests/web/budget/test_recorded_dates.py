"""An impossible date gets a message at its field, and the form is saved once its remedy is followed."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.api.v2.form_answers import read_submission
from saanphaen.workflows.budget.action_plans.ministries.models import MinistryAnswer
from saanphaen.workflows.budget.contracts.commands import amend_contract, record_contract
from saanphaen.workflows.budget.ledger.contracts.values import Terms
from saanphaen.workflows.budget.ledger.models import ContractVersion
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.visits.commands import NewVisit, record_visit
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.project_changes.models import ChangeDecision
from saanphaen.workflows.budget.project_changes.values import ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import DateOutOfOrder
from saanphaen.workflows.plans.models import Decision
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_pages import planner_with_year, send, total
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice
from tests.support.budget.project_changes import CUT, ChangeOffice
from tests.support.budget.screening import submit_projects
from tests.support.core.task_forms import date_fields
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.recorded_dates import message_at, question_at, tick_and_send
from tests.support.plans.paper_records import ADOPTED, ago

PROJECT = "/budget/1/projects/1"
YEAR_START = dt.date(2026, 10, 1)
DAY = dt.timedelta(days=1)


@pytest.fixture
def office(sqlite_url, tmp_path):
    road = ProjectRow("road", "ขยายทางหลวง", [ActivityRow("paving", "งานทาง", 15 * MILLION)], owner="TH-55-A1")
    with closing(ReportOffice(sqlite_url, tmp_path, [road])) as office:
        yield office


def run(office, command, *arguments, **options):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return command(uow, *arguments, **options)


def signed(day):
    return date_fields("signed_on", day, prefix="")


def test_a_contract_is_signed_between_the_start_of_its_year_and_today(office):
    planner = office.browser("planner")
    today = run(office, lambda uow: day_of(uow.now))
    form = OpenForm(planner, f"{PROJECT}/contracts/new", "signed_on:day")

    future = form.send({"value": "1,000,000", "contractor": "หจก. สมมติ", **signed(today + DAY)})
    assert "หลังวันนี้" in message_at(future, "signed_on:day")
    early = OpenForm(planner, future, "signed_on:day").send(signed(YEAR_START - DAY))
    assert "ก่อนวันเริ่มปีงบประมาณ" in message_at(early, "signed_on:day")
    assert "1 ตุลาคม 2569" in message_at(early, "signed_on:day")

    assert OpenForm(planner, early, "signed_on:day").send(signed(YEAR_START)).status_code == 303
    assert [(row.signed_on, row.contractor) for row in office.rows(ContractVersion)] == [(YEAR_START, "หจก. สมมติ")]


def test_a_contract_from_before_the_ledger_is_recorded_once_its_work_has_a_planned_end(office):
    planner = office.browser("planner")
    on_paper = dt.date(2025, 1, 15)
    with pytest.raises(DateOutOfOrder):
        run(office, record_contract, 1, Terms(MILLION, on_paper))
    form = OpenForm(planner, f"{PROJECT}/contracts/new", "signed_on:day")
    refused = form.send({"value": "1,000,000", **signed(on_paper)})
    assert "“ปีที่ดำเนินการและกำหนดแล้วเสร็จ”" in message_at(refused, "signed_on:day")

    (link,) = html.fromstring(planner.get(PROJECT).text).xpath("//a[contains(., 'ปีที่ดำเนินการและกำหนดแล้วเสร็จ')]/@href")
    schedule = OpenForm(planner, link)
    prefix = "v:" if "v:planned_end:day" in schedule.values else ""
    assert schedule.send(date_fields("planned_end", dt.date(2027, 6, 30), prefix=prefix)).status_code == 303
    asked = OpenForm(planner, refused, "signed_on:day").send()
    assert "ก่อนวันเริ่มปีงบประมาณ ถูกต้องหรือไม่" in question_at(asked, "signed_on:day")

    assert tick_and_send(planner, asked).status_code == 303
    assert [row.signed_on for row in office.rows(ContractVersion)] == [on_paper]


def test_a_contracts_dates_stay_in_order(office):
    planner = office.browser("planner")
    terms = Terms(MILLION, dt.date(2026, 11, 2))
    run(office, record_contract, 1, terms)
    run(office, amend_contract, 1, 1, terms, "เพิ่มงาน", on=dt.date(2026, 12, 1))

    late = OpenForm(planner, f"{PROJECT}/contracts/1").send({"reason": "พิมพ์ผิด", **signed(dt.date(2026, 12, 2))})
    assert "หลังวันที่แก้ไขสัญญาครั้งแรก" in message_at(late, "signed_on:day")
    ends = date_fields("ends_on", dt.date(2026, 11, 30), prefix="")
    early = OpenForm(planner, late).send(signed(dt.date(2026, 12, 1)) | ends)
    assert "1 ธันวาคม 2569" in message_at(early, "ends_on:day")

    planned_end = date_fields("ends_on", dt.date(2027, 9, 30), prefix="")
    assert OpenForm(planner, early).send(planned_end).status_code == 303


def test_a_stored_date_out_of_bounds_stays_valid_until_it_is_changed(office):
    planner = office.browser("planner")
    stored = dt.date(2020, 1, 15)
    run(office, record_visit, 1, 1, NewVisit(YEAR_START, "คณะติดตาม", "ทรุด"))
    run(office, lambda uow: setattr(uow.session.get(Visit, 1), "visited_on", stored))
    page = "/budget/1/visits/1?edit=1"

    assert OpenForm(planner, page).send({"v:finding": "ซ่อมแล้ว"}).status_code == 303
    assert [(visit.visited_on, visit.finding) for visit in office.rows(Visit)] == [(stored, "ซ่อมแล้ว")]

    refused = OpenForm(planner, page).send(date_fields("visited_on", stored + DAY))
    assert "1 ตุลาคม 2569" in message_at(refused, "v:visited_on:day")
    assert OpenForm(planner, refused).send(date_fields("visited_on", YEAR_START)).status_code == 303


def test_a_decision_on_a_change_is_not_before_its_year_and_is_confirmed_if_before_its_request(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as office:
        change = office.send(CUT)
        planner = office.browser("planner")
        form = OpenForm(planner, f"/tasks/{office.task_of(change).id}", "v:document_date:day")
        letter = {"v:document_number": "นร 0712/15", "v:outcome": "approve", "v:comment": "เห็นควร"}

        refused = form.send(letter | date_fields("document_date", YEAR_START - DAY))
        assert "1 ตุลาคม 2569" in message_at(refused, "v:document_date:day")
        again = OpenForm(planner, refused, "v:document_date:day")
        asked = again.send({"v:outcome": "approve", **date_fields("document_date", YEAR_START)})
        assert "ก่อนวันที่บันทึกเรื่องนี้เข้าระบบ ถูกต้องหรือไม่" in question_at(asked, "v:document_date:day")
        assert office.rows(ChangeDecision) == []

        variables = {"document_number": "1", "outcome": "approve", "comment": "x", "document_date": str(YEAR_START)}
        with office.app.test_request_context(), pytest.raises(ApiProblem, match="confirm it on the task's page"):
            run(office, read_submission, office.task_of(change), variables, None)

        assert tick_and_send(planner, asked, {"v:outcome": "approve"}).status_code == 303
        (decision,) = office.rows(ChangeDecision)
        assert (decision.dated, decision.reference, decision.comment) == (YEAR_START, "นร 0712/15", "เห็นควร")


def test_a_date_before_a_changes_year_is_refused_together_with_the_other_errors(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as office:
        change = office.send(CUT)
        form = OpenForm(office.browser("planner"), f"/tasks/{office.task_of(change).id}", "v:document_date:day")
        letter = {"v:document_number": "นร 0712/15", "v:outcome": "approve"}

        refused = form.send(letter | date_fields("document_date", dt.date(2026, 1, 4)))

        assert "ก่อนวันเริ่มปีงบประมาณ" in message_at(refused, "v:document_date:day")
        assert "ถูกต้องหรือไม่" not in refused.text
        assert "มี 2 รายการที่ต้องแก้ไข" in refused.text


def test_a_paper_resolution_out_of_order_is_refused_before_a_colleague_is_asked(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as office:
        change = office.send(CUT)
        office.approve(change, ProjectChangeStep.COMMITTEE)
        record = office.on_paper(office.task_of(change), "reject")

        with pytest.raises(DateOutOfOrder):
            office.submit(replace(record, letter=replace(record.letter, dated=YEAR_START - DAY)))


@pytest.mark.parametrize(("time", "year"), [("00:30", 2570), ("23:30", 2027)])
def test_today_is_the_day_in_thailand_in_either_era(office, time, year):
    today = dt.date(2027, 2, 10)
    office.clock.set(f"{today}T{time}:00+07:00")
    planner = office.browser("planner")
    form = OpenForm(planner, f"{PROJECT}/contracts/new", "signed_on:day")

    refused = form.send({"value": "1,000,000", **signed(today + DAY), "signed_on:year": year})
    assert "10 กุมภาพันธ์ 2570" in message_at(refused, "signed_on:day")

    assert OpenForm(planner, refused, "signed_on:day").send({"signed_on:day": 10}).status_code == 303
    assert [row.signed_on for row in office.rows(ContractVersion)] == [today]


def test_a_letter_of_allotment_with_a_wrong_year_is_refused_or_asked_about(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office:
        planner = planner_with_year(office)

        refused = send(planner, "1,000", reference="1", **{"as_of:year": 2567})
        assert "1 ตุลาคม 2568" in message_at(refused, "v:as_of:day")
        asked = OpenForm(planner, refused, "v:as_of:day").send(date_fields("as_of", dt.date(2025, 10, 1)))
        assert "ถูกต้องหรือไม่" in question_at(asked, "v:as_of:day")

        assert tick_and_send(planner, asked).status_code == 303
        assert total(office).allotted == 1_000_00


def test_a_ministrys_answer_is_not_in_the_future_and_is_asked_about_before_the_submission(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        submit_projects(office)
        planner = office.browser("planner")
        form = OpenForm(planner, f"/action-plans/{office.document_id}/answers/bridge")

        refused = form.send({"v:answer": "accepted", "v:letter": "คค 1/5", **date_fields("dated", ADOPTED + DAY)})
        assert "24 พฤศจิกายน 2569" in message_at(refused, "v:dated:day")
        asked = OpenForm(planner, refused).send(date_fields("dated", ago(365)))
        assert "ก่อนวันที่ส่งแผน" in question_at(asked, "v:dated:day")

        assert OpenForm(planner, asked).send(date_fields("dated", ADOPTED)).status_code == 303
        assert [answer.dated for answer in office.rows(MinistryAnswer)] == [ADOPTED]


def test_an_actual_end_before_the_fiscal_year_is_asked_about(office):
    agency = office.browser("agency")
    form = OpenForm(agency, "/budget/1/progress/report?project=1", "v:progress:1:expected_end")
    entries = {"answer": "changed", "milestone": "finished", "percent": "100", "expected_end": "11/2568"}

    asked = form.send({f"v:progress:1:{name}": text for name, text in entries.items()})

    assert "ก่อนเริ่มปีงบประมาณ" in asked.text
    assert tick_and_send(agency, asked).status_code == 303


def test_an_action_plans_resolution_from_before_the_adoption_can_be_recorded(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        office.play_to("committee_resolution")
        office.clock.advance(hours=1)
        secretary, task = office.browser("secretary"), office.task("committee_resolution")
        form = OpenForm(secretary, f"/tasks/{task.id}", "v:meeting_date:day")
        approve = {"v:outcome": "approve"}
        resolution = {"v:meeting_no": "3/2569", "v:comment": "ตามที่เสนอ", "v:meeting_time:time": "23:00", **approve}

        refused = form.send(resolution | date_fields("meeting_date", ADOPTED))
        assert "ยังมาไม่ถึง" in message_at(refused, "v:meeting_time:time")
        asked = OpenForm(secretary, refused, "v:meeting_date:day").send(approve | date_fields("meeting_date", ago(91)))
        assert "60 วัน" in question_at(asked, "v:meeting_date:day")
        done = tick_and_send(secretary, asked, approve)
        if done.status_code == 200:
            done = OpenForm(secretary, done, "effects").send()

        assert done.status_code == 303
        assert [decision.meeting_date for decision in office.rows(Decision)] == [ago(91)]
