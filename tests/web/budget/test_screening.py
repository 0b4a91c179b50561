"""Screening results, ministries' answers and objections, from the forms to the budget year."""

import io
from contextlib import closing

import pytest
from lxml import html
from openpyxl import load_workbook
from sqlalchemy import delete
from sqlalchemy.exc import DBAPIError

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.budget.action_plans.ministries.answers import answers_for_project
from saanphaen.workflows.budget.action_plans.ministries.errors import EntryMissing
from saanphaen.workflows.budget.action_plans.ministries.models import AgencyPlan, MinistryAnswer, Objection
from saanphaen.workflows.budget.action_plans.ministries.objections import (
    AddAgencyPlan,
    RaiseObjection,
    RecordObjectionReply,
    RecordObjectionWithdrawal,
)
from saanphaen.workflows.budget.action_plans.screening.commands import record_results
from saanphaen.workflows.budget.action_plans.screening.models import ScreeningEntry
from saanphaen.workflows.budget.action_plans.screening.results import ScreeningResult
from saanphaen.workflows.budget.evaluation.queries import evaluation_figures
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.approvals.requests import AlreadyRequested
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.screening import MILLION, screened, submit_projects
from tests.support.imports.list_files import workbook_bytes
from tests.support.pages.flashed import refusal_keeps
from tests.support.plans.paper_records import A_PDF, ADOPTED, ago, decided

SOURCE = {"source": "นร 1112/ว 9"}


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        office.url = f"/action-plans/{office.document_id}"
        yield office


def send(browser, page, typed=()):
    """Submit the last form of a page with some entries changed."""
    form = html.fromstring(page.text).xpath("//main//form[@method='post']")[-1]
    return browser.post(form.action or page.request.path, dict(form.form_values()) | dict(typed))


def invalid(page):
    return html.fromstring(page.text).xpath("//*[@aria-invalid='true']/@name")


def letter(number="คค 0601/55"):
    return {
        "v:letter": number,
        "v:dated:day": ADOPTED.day,
        "v:dated:month": ADOPTED.month,
        "v:dated:year": ADOPTED.year + 543,
    }


@pytest.mark.both_databases
def test_the_grid_takes_a_range_with_exceptions_and_keeps_corrections(office):
    submit_projects(office)
    planner, url = office.browser("planner"), f"{office.url}/screening"
    assert url in planner.get(f"/tasks/{office.task('record_letter').id}").text
    page = send(planner, planner.get(url), {"last": "๒", "amount-weir": "5 ล้าน", "outcome-fair": "Y2"})
    assert (invalid(page), screened(office)) == (["amount-weir"], {})
    page = send(planner, page, {"amount-weir": "3,500,000.25", "reason-weir": "สอบถาม 081-234-5678"})
    assert invalid(page) == ["source"]
    send(planner, page, SOURCE)
    rest = {"weir": ("Y1", 3_500_000_25), "fair": ("Y2", MILLION)}
    assert screened(office) == rest | {"paving": ("Y1", 6 * MILLION), "lights": ("Y1", 2 * MILLION)}

    assert refusal_keeps(send(planner, planner.get(url), {"source": "นร 1112/ว 10"}), "นร 1112/ว 10")

    stale = planner.get(url)
    send(planner, stale, {"outcome-road": "unsupported", "last": "3"})
    assert screened(office) == rest | dict.fromkeys(("paving", "lights"), ("unsupported", 0))
    conflict = send(planner, stale, {"outcome-lights": "Y2"})
    assert (conflict.status_code, invalid(conflict)) == (409, ["outcome-lights"])
    send(planner, conflict)
    assert screened(office) == rest | {"paving": ("unsupported", 0), "lights": ("Y2", 2 * MILLION)}
    assert planner.get(f"{url}/history").text.count(SOURCE["source"]) == 7
    seen = office.browser("agency").get(url).text
    assert "3,500,000.25" in seen
    assert "234-5678" not in seen
    with pytest.raises(DBAPIError), office.engine.unit_of_work() as uow:
        uow.session.execute(delete(ScreeningEntry))


def test_only_a_wholly_rejected_project_stops_awaiting_its_budget(office):
    submit_projects(office)
    planner = office.browser("planner")
    url = f"{office.url}/screening"
    outcomes = {"outcome-lights": "unsupported", "outcome-weir": "unsupported", "outcome-fair": "Y2"}
    send(planner, planner.get(url), SOURCE | outcomes | {"reason-weir": "ซ้ำกับงานของกรม"})
    unfunded = html.fromstring(planner.get("/budget/1/projects?status=not_funded").text)
    (project,) = unfunded.xpath("//a[@data-row-link]/@href")
    assert url in planner.get(project).text
    assert "ซ้ำกับงานของกรม" in office.browser("agency").get(url).text
    with office.engine.reading() as read:  # The next plan publishes these counts.
        year = read.session.get_one(BudgetYear, 1)
        scope = EvaluationScope(year.unit, year.fiscal_year, year.fiscal_year)
        assert "not_funded" not in evaluation_figures(read.session, scope, day_of(read.now)).counts


@pytest.mark.both_databases
def test_only_screeners_enter_results_where_they_work_online(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as office:
        office.serve("TH")
        office.employ("screener", "central_team@TH")
        submit_projects(office, until="end")
        screener, url = office.browser("screener"), f"/action-plans/{office.document_id}/screening"
        assert url in screener.get(f"/tasks/{office.task('screen').id}").text
        send(screener, screener.get(url), {"outcome-fair": "Y1"})
        with pytest.raises(NotAuthorized), office.engine.unit_of_work(office.actor("planner")) as uow:
            record_results(uow, office.document_id, {"fair": ScreeningResult()}, **SOURCE)
        assert screened(office) == {"fair": ("Y1", MILLION)}


def test_a_resubmitted_edition_starts_without_results_and_can_reuse_them(office):
    submit_projects(office)
    planner, url = office.browser("planner"), f"{office.url}/screening"
    old = planner.get(url)
    send(planner, old, SOURCE | {"last": "3"})
    before = screened(office)
    office.receive(decided("central_team", "return", reason="เพิ่มโครงการ"), fix_by=ago(-10))
    office.add_project()
    office.do("planner", "correct", comment="เพิ่มแล้ว")
    office.play_to("record_letter")
    assert send(planner, old, SOURCE | {"last": "1"}).status_code == 422
    assert screened(office) == {}
    send(planner, planner.get(url), SOURCE | {"reuse": "on"})
    assert screened(office) == before


def test_the_downloaded_sheet_is_imported_and_undone(office):
    submit_projects(office)
    planner, url = office.browser("planner"), f"{office.url}/screening"
    book = load_workbook(io.BytesIO(planner.get(f"{url}/results.xlsx").data))
    book.active["E2"], book.active["E4"], book.active["F4"] = "Y1", "Y2", 1_000_000.10
    preview = planner.post(f"{url}/import", {"file": (io.BytesIO(workbook_bytes(book)), "ผล.xlsx")}).location
    stale = planner.get(preview)
    send(planner, planner.get(url), SOURCE | {"outcome-weir": "Y1"})
    send(planner, stale)
    assert screened(office) == {"weir": ("Y1", 4 * MILLION)}
    send(planner, planner.get(preview))
    assert screened(office) == {"paving": ("Y1", 6 * MILLION), "weir": ("Y2", 1_000_000_10)}

    undo = planner.get(html.fromstring(planner.get(preview).text).xpath("//a[contains(@href, 'undo')]/@href")[0])
    send(planner, planner.get(url), {"outcome-paving": "Y2"})
    send(planner, undo, {"reason": "ผิดไฟล์"})
    assert screened(office)["paving"] == ("Y2", 6 * MILLION)
    send(planner, planner.get(url), {"outcome-paving": "Y1"})
    send(planner, undo, {"reason": "ผิดไฟล์"})
    assert screened(office) == {"weir": ("Y1", 4 * MILLION)}


@pytest.mark.both_databases
def test_a_ministrys_later_answer_counts_even_after_the_announcement(office):
    submit_projects(office, until="end")
    planner, url = office.browser("planner"), f"{office.url}/answers/bridge"
    assert planner.get(f"{office.url}/answers/road").status_code == 404
    assert invalid(send(planner, planner.get(url), letter() | {"v:answer": "declined"})) == ["v:reason"]
    for name, typed in (("v:amount", "มาก"), ("v:amount", "-5"), ("v:year", "2560")):
        assert invalid(send(planner, planner.get(url), letter() | {"v:answer": "accepted", name: typed})) == [name]
    send(planner, planner.get(url), letter() | {"v:answer": "accepted"})
    send(planner, planner.get(url), letter() | {"v:answer": "accepted", "v:amount": "45 ล้านบาท", "v:year": "๒๕๗๒"})
    rows = office.rows(MinistryAnswer)
    assert [(one.fiscal_year, one.satang) for one in rows] == [(2571, 90 * MILLION), (2572, 45 * MILLION)]
    with office.engine.reading() as read:
        unit = office.key.partition("/")[2]
        assert [answer.id for answer in answers_for_project(read.session, unit, "bridge")] == [rows[1].id]
    assert "45,000,000" in planner.get(f"{office.url}/answers").text
    assert "คค 0601/55" in planner.get(f"/confirmations/{rows[1].request_id}").text
    asked = send(planner, planner.get(url), letter() | {"v:answer": "accepted", "v:amount": "900,000,000"})
    assert "data-questions" in asked.text
    assert len(office.rows(MinistryAnswer)) == 2


def test_an_answer_does_not_replace_a_colleagues_unseen(office):
    submit_projects(office, until="end")
    planner, url = office.browser("planner"), f"{office.url}/answers/bridge"
    older = planner.get(url)
    send(planner, planner.get(url), letter("คค 0601/56") | {"v:answer": "accepted"})
    refused = send(planner, older, letter() | {"v:answer": "considering"})
    assert (refused.status_code, "คค 0601/56" in refused.text, len(office.rows(MinistryAnswer))) == (409, True, 1)
    assert send(planner, refused).status_code == 303
    assert [row.answer for row in office.rows(MinistryAnswer)] == ["accepted", "considering"]


@pytest.mark.both_databases
def test_the_governors_objection_gives_the_agency_a_task(office):
    agency, governor, url = office.browser("agency"), office.browser("governor"), f"{office.url}/agency-plans"
    assert invalid(send(agency, agency.get(f"{url}/new"))) == ["v:reference"]
    send(agency, agency.get(f"{url}/new"), {"file": (io.BytesIO(A_PDF), "แผนเกษตร.pdf")})
    (plan,) = office.rows(AgencyPlan)
    with pytest.raises(NotAuthorized):
        office.submit(RaiseObjection(agency_plan_id=plan.id, reason="ซ้ำซ้อน", due_on=ago(-5)))
    form = governor.get(f"{url}/{plan.id}/objection")
    assert [send(governor, form, {"v:reason": "ซ้ำกับฝายของจังหวัด"}).status_code for _ in range(2)] == [303, 303]
    task = office.task("answer_objection")
    assert (task.candidate_groups, day_of(task.due_at)) == (("agency@TH-55-A1",), ago(-15))
    assert "ซ้ำกับฝายของจังหวัด" in agency.get(f"/tasks/{task.id}").text
    withdrawal = {"agency_plan_id": plan.id, "outcome": "withdrawn", "letter": "นน 1", "dated": ADOPTED}
    withdrawal["reply"] = "ผู้ว่าฯ ขอถอน"
    with pytest.raises(EntryMissing):
        office.submit(RecordObjectionReply(**withdrawal))
    planner = office.browser("planner")
    stale_form = planner.get(f"{url}/{plan.id}/reply")
    office.submit(RecordObjectionWithdrawal(**withdrawal, file=office.file()))
    office.do("agency", "answer_objection", "adjusted", comment="ย้ายพื้นที่แล้ว")
    with pytest.raises(AlreadyRequested):
        office.submit(RaiseObjection(agency_plan_id=plan.id, reason="ซ้ำซ้อน", due_on=ago(-5)), by="governor")
    assert "ผู้ว่าฯ ขอถอน" not in governor.get(url).text
    office.confirm(office.rows(ApprovalRequest)[-1].id)
    page = governor.get(url).text
    assert ("ย้ายพื้นที่แล้ว" in page, "ผู้ว่าฯ ขอถอน" in page) == (True, True)
    again = letter() | {"v:result": "withdrawn", "v:reason": "ขอถอนอีก", "file": (io.BytesIO(A_PDF), "scan.pdf")}
    refused = send(planner, stale_form, again)
    assert (refused.status_code, "แผนมีการเปลี่ยนแปลง" in refused.text, "ขอถอนอีก" in refused.text) == (422, True, True)
    assert not any(request.is_waiting for request in office.rows(ApprovalRequest))
    office.employ("outsider", "central_team@TH")
    assert "แผนเกษตร" not in office.browser("outsider").get(url).text
    with office.engine.unit_of_work(office.actor("admin")) as uow:
        add_unit(uow.session, "TH-55-A2", kind=UnitKind.AGENCY, parent="TH-55", name_th="แขวงทางหลวง", name_en="")
    office.submit(AddAgencyPlan(document_id=office.document_id, office="TH-55-A2", reference="แผนทางหลวง"))
    (other_plan,) = office.rows(AgencyPlan, AgencyPlan.office == "TH-55-A2")
    office.submit(RaiseObjection(agency_plan_id=other_plan.id, reason="ซ้ำกับถนนสายเดิม", due_on=ago(-5)), by="governor")
    awaited = agency.get(f"/tasks/{office.task('answer_objection').id}?detail=all")
    assert (awaited.status_code, "ซ้ำกับถนนสายเดิม" in awaited.text) == (200, False)


@pytest.mark.parametrize("result", ["explained", "withdrawn"])
def test_planners_record_an_objection_and_its_reply_from_paper(office, result):
    office.submit(AddAgencyPlan(document_id=office.document_id, office="TH-55-A1", reference="แผนเกษตร"))
    planner, url = office.browser("planner"), f"{office.url}/agency-plans/1"
    typed = letter() | {"v:reason": "ซ้ำซ้อน", "file": (io.BytesIO(A_PDF), "scan.pdf")}
    request = send(planner, planner.get(f"{url}/objection"), typed).location
    assert "ซ้ำซ้อน" in planner.get(request).text
    assert "answer_objection" not in office.open()
    page = planner.get(f"{office.url}/agency-plans").text
    assert (f'href="{request}"' in page, f"{url}/objection" in page) == (True, False)
    office.confirm(int(request.rpartition("/")[2]))
    assert "answer_objection" in office.open()
    reply = letter() | {"v:result": result, "v:reason": "คนละพื้นที่"}
    response = planner.post(f"{url}/reply", reply)
    if result == "withdrawn":
        assert "answer_objection" in office.open()
        assert invalid(response) == ["file"]
        first = planner.post(f"{url}/reply", reply | {"file": (io.BytesIO(A_PDF), "scan.pdf")}).location
        planner.post(f"{first}/withdraw")
        assert "คนละพื้นที่" in planner.get(f"{url}/reply?again={first.rpartition('/')[2]}").text
        request = planner.post(f"{url}/reply", reply | {"file": (io.BytesIO(A_PDF), "scan.pdf")}).location
        number = int(request.rpartition("/")[2])
        assert "คนละพื้นที่" in planner.get(request).text
        assert planner.get(f"{url}/reply").location == request
        assert "answer_objection" in office.open()
        page = planner.get(f"{office.url}/agency-plans").text
        assert (f'href="{request}"' in page, f"{url}/reply" in page) == (True, False)
        office.confirm(number)
        assert office.rows(ApprovalRequest)[-1].state == "approved"
        office.engine.run_due()
        notices = office.rows(Notification, Notification.kind == MessageKind.TAKEN_BACK)
        assert [notice.person_id for notice in notices] == [office.actor("agency").id]
    assert planner.get(f"{url}/reply").location == f"{office.url}/agency-plans"
    assert "คนละพื้นที่" in planner.get(f"{office.url}/agency-plans").text
    assert [(one.outcome, one.reply) for one in office.rows(Objection)] == [(result, "คนละพื้นที่")]
    assert "answer_objection" not in office.open()


def test_a_clusters_planners_get_the_task_of_an_agency_without_staff(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, "NU2")) as office:
        with office.engine.unit_of_work(office.actor("admin")) as uow:
            add_unit(uow.session, "TH-55-A2", kind=UnitKind.AGENCY, parent="TH-55", name_th="แขวงทางหลวง", name_en="")
        office.submit(AddAgencyPlan(document_id=office.document_id, office="TH-55-A2", reference="แผนทางหลวง"))
        office.submit(RaiseObjection(agency_plan_id=1, reason="ซ้ำซ้อน", due_on=ago(-5)), by="governor")
        assert office.task("answer_objection").candidate_groups == (office.positions["planner"],)


def test_the_grid_shows_a_correction_of_the_signature(office):
    submit_projects(office, until="sign_submission")
    link = f"/corrections/completed_task/{office.task('sign_submission').id}"
    office.play_to("record_letter")
    assert office.browser("governor").post(link, {"correction": "ยอดรวมคลาดเคลื่อน"}).status_code == 303

    assert "ยอดรวมคลาดเคลื่อน" in office.browser("planner").get(f"{office.url}/screening").text
