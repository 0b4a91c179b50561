"""An action plan's pages fill in what the system already knows, from the proposals to the announcement."""

from contextlib import closing
from unittest.mock import Mock

import pytest
from lxml import html

from saanphaen.workflows.budget.action_plans.proposals.copy_projects import list_candidate_projects
from saanphaen.workflows.budget.action_plans.screening.commands import record_results
from saanphaen.workflows.budget.action_plans.screening.results import Y1, ScreeningResult, result_for_full_request
from saanphaen.workflows.budget.action_plans.screening.submission import get_submission
from saanphaen.workflows.budget.ledger.models import YearActivity, YearProject
from saanphaen.workflows.budget.ledger.origins import find_project_origin
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.content.annual.ranked_list import ranked_list
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.project_names import infer_kind_of_work
from saanphaen.workflows.plans.content.objects.tree import Content, Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Party
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models.paper_record import PaperRecord
from saanphaen.workflows.plans.queries.names import subjects
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.proposals import WEIR, register_plan


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        register_plan(made)
        made.open_action_plan()
        made.complete("call")
        made.url = f"/action-plans/{made.document_id}"
        yield made


def found(browser, url, path):
    return html.fromstring(browser.get(url).text).xpath(path)


@pytest.mark.parametrize(
    "name",
    ["ยกระดับท่องเที่ยวชุมชน", "สร้างรายได้ให้ชุมชน", "ปรับปรุงพันธุ์ข้าว", "งบบริหารจัดการ"],
)
def test_an_unclear_name_suggests_no_kind_of_work(name):
    assert infer_kind_of_work(name) is None


def test_proposing_begins_with_picking_and_a_name_answers_no_question(office):
    agency = office.browser("agency")
    planner = office.browser("planner")
    task = f"/tasks/{office.task('propose').id}"
    assert found(agency, task, "//*[@data-main-action]/@href | //form/@data-draft") == [f"{office.url}/pick"]
    assert found(agency, f"{task}?empty=1", "//form/@data-draft")

    agency.post(f"{office.url}/pick", {"uid": "weir"})
    with office.engine.unit_of_work(office.actor("planner")) as uow, edit_working_copy(uow, office.key) as copy:
        copy.add(Item(uid="flats", body=Project(name="ก่อสร้างแฟลตข้าราชการ")))
    (form,) = found(planner, f"{office.url}/proposals", "//*[@data-add-administration]/form")
    planner.post(form.action, dict(form.form_values()))

    assert found(agency, f"{office.url}/proposals", "//main//a[contains(@class, 'btn-primary')]/@href") == [task]
    with office.engine.unit_of_work() as uow:
        ranking = ranked_list(working_copy(uow, office.key))
        assert subjects(uow.session, [office.cycle])[office.cycle].unit == "จังหวัดน่าน"
    assert [row.request.facts.works for row in ranking.rows] == [None, None]
    assert len(ranking.administration) == 1


@pytest.mark.both_databases
def test_a_submitted_plan_links_to_the_ledger_and_offers_the_screening_letter(office):
    planner = office.browser("planner")
    planner.post(f"{office.url}/pick", {"uid": "weir"})
    office.play_to("record_letter")
    (project,) = office.rows(YearProject)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        activity = get_submission(uow.session, get_document(uow.session, office.key)).activities["build"]
        results = {"build": result_for_full_request(activity, Y1)}
        record_results(uow, office.document_id, results, source="หนังสือที่ นร 1112/ว 501")
        plan, action_plan = find_project_origin(uow.session, project)

    editions = [f"/plans/{entry.cycle}/TH-55/files/{entry.file_id}/content" for entry in (plan, action_plan)]
    for url in (*editions, f"{office.url}/ranking", f"{office.url}/proposals"):
        (link,) = found(planner, url, "//*[@data-ledger-link]/@href")
        assert link.endswith(f"/{project.year_id}/projects/{project.id}")
    assert "297,999,999.75" in found(planner, f"{office.url}/ranking", "string(//*[@data-excess])")
    (record,) = found(planner, f"/tasks/{office.task('record_letter').id}", "//*[@data-main-action]/@href")
    assert found(planner, record, "//*[@name='v:document_number']/@value") == ["นร 1112/ว 501"]


def test_the_announcement_publishes_the_plan_at_the_offered_address(office):
    planner = office.browser("planner")
    planner.post(f"{office.url}/pick", {"uid": "weir"})
    office.play_to("announce")
    (letter,) = office.rows(PaperRecord)
    assert found(planner, f"{office.url}/screening", "//*[@name='source']/@value") == [letter.reference]
    path = f"/p/TH-55/{office.cycle}"
    (address,) = found(planner, f"/tasks/{office.task('announce').id}", "//*[@name='v:url']/@value")
    assert address.endswith(path)
    citizen = office.app.test_client()
    assert citizen.get(path).status_code == 404

    office.play_to("end")

    assert found(citizen, "/p/TH-55", "//*[@data-action-plans]//@href") == [path]
    assert WEIR in citizen.get(path).text

    (activity,) = office.rows(YearActivity)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        line = NewLine(WEIR, 2_000_000_00, shares={activity.id: 2_000_000_00})
        record_statement(uow, activity.year_id, NewStatement(StatementKind.ACT, day_of(uow.now), [line]))
        publish_year_progress(uow, activity.year_id)
    (link,) = found(citizen, path, "//*[@data-progress-link]/@href")
    assert link == f"/p/TH-55/delivery/2571/projects/{activity.project_id}"

    for url in ("/p/TH-55", path):
        assert "ประกาศเมื่อวันที่" in citizen.get(url).text
    with office.engine.unit_of_work() as uow:
        get_document(uow.session, office.key).announced_on = None
    assert "ประกาศเมื่อวันที่" not in found(citizen, "/p/TH-55", "string(//*[@data-action-plans])")
    assert "ประกาศเมื่อวันที่" not in citizen.get(path).text


@pytest.mark.parametrize(
    ("name", "lead", "is_open"),
    [
        (WEIR, "สำนักงานจังหวัดน่าน", False),
        (WEIR, "สำนักงานประมงจังหวัดน่าน", False),  # A lead that is missing from the register is another office.
        (WEIR, "", True),
        ("ค่าใช้จ่ายในการบริหารงานจังหวัดแบบบูรณาการ", "", False),
    ],
)
def test_only_planners_pick_for_the_provincial_office(name, lead, is_open):
    frame = PlanFrame(plan="", unit="TH-55", level="province", first_year=2028, last_year=2032, fiscal_year=2028)
    project = Item(uid="a", body=Project(name=name, parties=(Party(name=lead),) if lead else ()))
    (candidate,) = list_candidate_projects(Content(frame, [project]), Content(frame, []))
    assert candidate.is_open_to(None)
    assert candidate.is_open_to(Mock(office=Mock(unit="TH-55-A1"))) is is_open


def test_the_public_request_shows_the_supported_amount(office):
    office.browser("planner").post(f"{office.url}/pick", {"uid": "weir"})
    office.play_to("record_letter")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        record_results(uow, office.document_id, {"build": ScreeningResult(Y1, 500_000_00)}, source="นร 1112/ว 501")
    office.play_to("end")

    for part in ("amount", "total"):
        shown = found(office.app.test_client(), f"/p/TH-55/{office.cycle}", f"string(//*[@data-supported-{part}])")
        assert "500,000" in shown
