"""Each common edit of a feature's process is refused with its reason, or its cases end with the right record."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES, SHIPPED
from saanphaen.workflows.plans.content import commands as content
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.processes.contracts import shipped_process
from tests.integration.processes.diagram_edits.feature_cases import CASES
from tests.support.budget.ledger import Year
from tests.support.budget.project_changes import ChangeOffice
from tests.support.plans.paper_records import ADOPTED, AGENCY, ROLES, LoneOffice
from tests.support.plans.writing import chapter
from tests.support.processes.approver_pages import ApproverPages, is_approval_after_task
from tests.support.processes.diagram_edits import DiagramEdit, edits_of, is_accepted
from tests.support.speedups.database_cache import fill_once
from tests.support.speedups.sampling import sample_cases
from tests.upgrades.office import ACTION_PLAN, PLAN, Office

EDITS = [
    edit
    for process_id in CASES
    for edit in sample_cases(edits_of(process_id), process_id, every=29 if process_id == "follow-up-year" else 7)
]
"""`TESTS_IN_FULL=1` tries every edit. A budget year takes several seconds to play, so its sample is the smallest."""


def prepare_year(url, folder, unit="TH-55"):
    with closing(ChangeOffice(url, folder, unit, fiscal_year=2570)) as office:
        office.engine.run_due()


def prepare_action_plan(url, folder):
    with closing(ChangeOffice(url, folder, fiscal_year=2570)) as office:
        office.open_action_plan()
        office.play_to("record_letter")


def prepare_consultation(url, folder):
    with closing(LoneOffice(url, folder)) as office:
        office.employ("agency", AGENCY)
        office.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
        office.do("planner", "close_collection", comment="ปิดรับตามกำหนด")
        office.do("planner", "analysis", summary="วิเคราะห์")
        office.do("planner", "survey", respondents=10, summary="สำรวจ")
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            content.add(uow, PLAN, chapter("สภาพทั่วไป", "จังหวัดมี 15 อำเภอ"))
        office.do("planner", "draft", edition=1)
        meeting = {"meeting_date": ADOPTED + dt.timedelta(days=7), "place": "หอประชุม", "channel": "onsite"}
        office.do("planner", "plan_meeting", **meeting, invitations=office.task("plan_meeting").variables["suggested"])
        ChangeOffice.skip_printing(office)
        office.do("governor", "sign_invitation", "sign")


PREPARE = {
    "year": prepare_year,
    "cluster": lambda url, folder: prepare_year(url, folder, "NU2"),
    "action plan": prepare_action_plan,
    "consultation": prepare_consultation,
}


@pytest.fixture
def open_office(database_url, tmp_path):
    def opened(kind):
        if database_url.startswith("sqlite"):
            fill_once(database_url, ("diagram edits", kind), lambda: PREPARE[kind](database_url, tmp_path))
        else:
            PREPARE[kind](database_url, tmp_path)
        office = Office(database_url, tmp_path, f"{ADOPTED}T10:00:00+07:00")
        if kind == "cluster":
            office.unit = "NU2"
            office.positions |= {person: f"{role}@NU2" for person, role in ROLES["NU2"].items()}
        if projects := office.rows(YearProject):
            office.year_id = projects[0].year_id
            office.year = Year(office.year_id, {project.uid: project.id for project in projects}, {}, None)
        if kind == "action plan":
            office.document_id = office.rows(Document, Document.plan_key == ACTION_PLAN)[0].id
        return closing(office)

    return opened


def play_all_routes(office, process_id, pages=None):
    cases = [CASES[process_id](office, route) for route in CASES[process_id].routes]
    for case in cases:
        case.pages = pages
        case.play()
    assert office.engine.verify_audit().verified
    return cases


@pytest.mark.parametrize("process_id", CASES)
def test_the_routes_pass_every_task_of_the_shipped_diagram(open_office, process_id):
    with open_office(CASES[process_id].office_kind) as office:
        cases = play_all_routes(office, process_id)

    tasks = {element.id for element in shipped_process(process_id).elements.values() if element.user_task}
    assert {step for case in cases for step in case.people} == tasks


@pytest.mark.parametrize("edit", EDITS, ids=str)
def test_an_edit_is_refused_or_obeyed(open_office, database_url, tmp_path, edit):
    with open_office(CASES[edit.process_id].office_kind) as office:
        if not is_accepted(office.engine, edit):
            return
        pages = ApproverPages(office.engine, database_url, tmp_path, edit) if is_approval_after_task(edit) else None
        cases = play_all_routes(office, edit.process_id, pages)

    def people_at(step):
        return {case.people[step] for case in cases if step in case.people}

    if edit.kind in {"remove", "skip"}:
        assert people_at(edit.step) == set()
    elif edit.kind == "role":
        assert people_at(edit.step) == {"planner" if edit.step == "sign_minutes" else "governor"}
    elif edit.kind == "swap":
        orders = [[step for step in case.people if step in {edit.step, edit.neighbour}] for case in cases]
        assert all(order[0] == edit.neighbour for order in orders if order)
    else:
        assert people_at("approval") == {"governor"}


@pytest.mark.both_databases
def test_a_role_of_provinces_falls_to_the_planners_of_a_cluster(open_office):
    with open_office("cluster") as office:
        assert is_accepted(office.engine, DiagramEdit("committee-meeting", "approve_after", "call_meeting"))
        cases = play_all_routes(office, "committee-meeting")

    assert [case.people["approval"] for case in cases] == ["planner", "planner"]


def test_a_signed_agreement_that_an_approver_returns_is_not_taken_for_its_own_duplicate(open_office):
    with open_office("year") as office:
        assert is_accepted(office.engine, DiagramEdit("partnership", "approve_before", "settled"))
        case = CASES["partnership"](office, "signed")
        case.play()

    assert case.done["record_agreement"] == 1


def test_every_feature_process_has_a_case():
    assert CASES.keys() == set(SHIPPED) - set(PLANNING_CYCLE_PROCESSES)
