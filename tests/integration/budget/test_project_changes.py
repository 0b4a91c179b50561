"""Project changes, from the request to the plan in force."""

from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.engine import SYSTEM, EngineError, InvalidArgument, NotAuthorized, RepairAct, RepairPlan, RepairStep
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InsufficientFunds
from saanphaen.workflows.budget.ledger.projects_from_plan import load_project_brief
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import open_year
from saanphaen.workflows.budget.project_changes import errors
from saanphaen.workflows.budget.project_changes.approval_routes import position_for_change_step
from saanphaen.workflows.budget.project_changes.contract import ACTIONS_BY_STEP
from saanphaen.workflows.budget.project_changes.projects import find_project
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from saanphaen.workflows.budget.project_changes.queries import report_entries
from saanphaen.workflows.budget.project_changes.values import BODIES, ProjectChangeStep
from saanphaen.workflows.core.calendar.recorded_dates import DateOutOfOrder
from saanphaen.workflows.plans.errors import LetterRequired
from saanphaen.workflows.plans.paper_records.errors import BodyNotExternal
from saanphaen.workflows.processes.definitions import bundle
from tests.support.budget.ledger import DAY, MILLION, project_rows
from tests.support.budget.project_changes import ANSWERS, CUT, ChangeOffice
from tests.support.plans.paper_records import ago

FUNDED = {"paving": 6 * MILLION, "lights": 2 * MILLION, "weir": 4 * MILLION}
CUT_FLAGSHIP = ProjectEdit("water", budgets={"weir": 3 * MILLION})
MARKET = ProjectEdit("market", budgets={"fair": MILLION})
OUTSIDE = ProjectEdit(texts={"name": "ซ่อมสะพาน"}, added=[("ซ่อมสะพาน", MILLION)])


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ChangeOffice(database_url, tmp_path)) as opened:
        yield opened


def deploy_edited(office, name, old, new):
    files = bundle("project-change")
    assert old in files[name]
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.deployments.deploy(files | {name: files[name].replace(old, new)})


def test_the_difference_decides_the_case_and_the_bodies(office):
    for edits, case, bodies in (
        ([CUT, MARKET], 1, 1),
        ([ProjectEdit("road", cancel=True)], 2, 2),
        ([ProjectEdit("road", budgets={"paving": 0, "lights": 0})], 2, 2),
        ([CUT, OUTSIDE], 2, 2),
        ([CUT_FLAGSHIP, MARKET], 3, 2),
        ([CUT_FLAGSHIP, OUTSIDE], 4, 3),
        ([ProjectEdit("water", cancel=True)], 4, 3),
    ):
        change = office.send(*edits)
        assert change.proposal.case == case
        assert office.approve(change, ProjectChangeStep.TRANSFER) == [ProjectChangeStep.OPINION, *BODIES[:bodies]]
        office.withdraw(change)
    assert (office.money(), office.money("reserved")) == (FUNDED, {})


@pytest.mark.parametrize("unit", ["TH-55", "NU2"])
def test_an_approved_change_updates_the_plan_in_force(sqlite_url, tmp_path, unit):
    with closing(ChangeOffice(sqlite_url, tmp_path, unit)) as office:
        texts = {"place": "บ้านดู่", "district": "5502", "owner": "TH-55-A1", "output": "ฝาย 1 แห่ง"}
        change = office.send(replace(CUT_FLAGSHIP, texts=texts), OUTSIDE)
        assert (office.money(), office.money("reserved")) == (FUNDED, {"weir": MILLION})
        office.approve(change)
        added = change.proposal.projects[1].after.activities[0].uid
        assert office.money() == FUNDED | {"weir": 3 * MILLION, added: MILLION}
        with office.engine.reading() as read:
            water = find_project(read.session, office.year_id, "water")
            brief = load_project_brief(water)
            (entry,) = report_entries(read.session, office.year_id)
        body = brief.items["water"].body
        assert (water.district, water.owner_name) == ("5502", "สำนักงานเกษตรจังหวัดน่าน")
        assert (body.output, body.places[0].text, brief.money()) == ("ฝาย 1 แห่ง", "บ้านดู่", {2025: 3 * MILLION})
        assert (entry.change.state, list(entry.decisions)) == ("applied", list(ProjectChangeStep))


@pytest.mark.both_databases
def test_every_ending_frees_the_reservation(office):
    for state, end in {
        "returned": lambda change: office.decide(change, "return"),
        "rejected": lambda change: office.confirm(office.submit(office.on_paper(office.task_of(change), "reject"))),
        "withdrawn": lambda change: office.withdraw(change, "agency"),
        "stopped": lambda change: office.engine.cancel(change.instance_id, reason="ส่งผิด"),
    }.items():
        change = office.send(CUT, by="agency")
        office.decide(change)
        end(change)
        assert (office.state(change), office.money("reserved"), office.money()) == (state, {}, FUNDED)


@pytest.mark.both_databases
def test_undoing_a_return_reserves_the_funds_again(office):
    change = office.send(CUT)
    task = office.task_of(change)
    with office.engine.unit_of_work(office.actor("planner")) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, ANSWERS | {"outcome": "return"}, outcome="return")
    assert office.money("reserved") == {}
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        uow.reopenings.reopen(task.id, reason="กดผิด")
    assert (office.state(change), office.money("reserved")) == ("pending", {"paving": MILLION})
    office.approve(change)
    assert office.money()[None] == MILLION


def test_y2_projects_are_funded_in_rank_order_and_only_once_from_the_same_money(office):
    office.approve(office.send(CUT))
    craft = ProjectEdit("craft", budgets={"course": MILLION})
    with pytest.raises(errors.SkipUnexplained):
        office.send(craft)
    assert office.send(craft, skip_reason="ตลาดยังไม่พร้อม").proposal.skipped == (3,)
    with pytest.raises(InsufficientFunds):
        office.send(MARKET)


def test_a_change_overwrites_neither_another_change_nor_a_later_list(office):
    change = office.send(ProjectEdit("road", {"name": "ชื่อใหม่"}))
    with pytest.raises(errors.ChangePending):
        office.send(CUT)
    with office.engine.unit_of_work(SYSTEM) as uow:
        open_year(uow, "TH-55", 2568, [replace(row, name="ชื่อจากบัญชี") for row in project_rows()])
    with pytest.raises(errors.ChangeOutdated):
        office.approve(change)


def test_a_cancelled_project_keeps_what_it_has_committed_and_paid(office):
    line = NewLine("ฝาย", 4 * MILLION, committed=7, paid=MILLION, shares={office.year.activities["weir"]: 4 * MILLION})
    with office.engine.unit_of_work(SYSTEM) as uow:
        record_statement(uow, office.year_id, NewStatement(StatementKind.SPENDING, DAY, [line]))
    office.approve(office.send(ProjectEdit("water", cancel=True)))
    assert office.money() == FUNDED | {"weir": MILLION + 7, None: 3 * MILLION - 7}


def test_only_the_right_people_request_and_decide(office):
    with pytest.raises(BudgetNotFound):
        office.send(CUT_FLAGSHIP, by="agency")
    with pytest.raises(NotAuthorized):
        office.send(CUT, by="governor")
    change = office.send(CUT, OUTSIDE)
    with pytest.raises(NotAuthorized):
        office.withdraw(change, "agency")
    office.approve(change, ProjectChangeStep.REGIONAL)
    with pytest.raises(LetterRequired):
        office.answer(office.task_of(change), "planner")


def test_a_body_that_works_here_decides_online(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, serves="TH", fiscal_year=2570)) as office:
        office.employ("region", position_for_change_step(ProjectChangeStep.REGIONAL, "TH-55"))
        change = office.send(CUT_FLAGSHIP)
        office.approve(change, ProjectChangeStep.REGIONAL)
        with pytest.raises(BodyNotExternal):
            office.decide(change)
        with pytest.raises(DateOutOfOrder):
            office.answer(office.task_of(change), "region", document_date=ago(1))
        office.answer(office.task_of(change), "region")
        assert office.approve(change) == [ProjectChangeStep.TRANSFER]


def test_an_edited_table_changes_the_route_of_later_requests_only(office):
    earlier = office.send(CUT)
    deploy_edited(office, "saanphaen-change-authority.dmn", b'<text>"committee"</text>', b'<text>"national"</text>')
    assert len(office.approve(earlier)) == 3
    later = office.send(CUT_FLAGSHIP, MARKET)
    assert (later.proposal.case, office.approve(later)) == (1, list(ProjectChangeStep))


def test_an_outcome_that_the_diagram_would_not_see_is_refused(office):
    change = office.send(CUT)
    with pytest.raises(InvalidArgument):
        office.engine.complete(office.task_of(change).id, ANSWERS, office.actor("planner"), outcome="return")
    assert (office.task_of(change).element_id, office.state(change)) == (ProjectChangeStep.OPINION, "pending")


def test_a_case_that_a_repair_leads_past_a_body_moves_no_money_and_gets_an_incident(office):
    change = office.send(CUT_FLAGSHIP)
    office.approve(change, ProjectChangeStep.REGIONAL)

    def move_to(step):
        tokens = tuple(token.id for token in office.engine.tokens(change.instance_id))
        move = RepairStep(RepairAct.MOVE, tokens, to=step)
        with office.engine.unit_of_work(SYSTEM) as uow:
            uow.repairs.carry_out(RepairPlan(change.instance_id, (move,), times={step: "restart"}), reason="ค้าง")

    move_to("record_transfer")
    (incident,) = office.engine.incidents()
    assert (incident.code, incident.element_id) == ("step_missing", "record_transfer")
    assert "บันทึกมติ อ.ก.น.บ. ภาค" in incident.message
    with pytest.raises(errors.DecisionMissing):
        office.approve(change)
    assert (office.task_of(change).element_id, office.money()) == (ProjectChangeStep.TRANSFER, FUNDED)
    move_to("regional_decision")
    assert office.engine.incidents() == []
    office.approve(change)
    assert office.state(change) == "applied"


def test_an_edited_diagram_cannot_skip_a_required_body(office):
    with pytest.raises(EngineError) as refused:
        deploy_edited(office, "project-change.bpmn", b'authority != "committee"', b'authority = "national"')
    problems = [(problem.rule, problem.element_id) for problem in refused.value.problems]
    assert problems == [("needed_step_skipped", "regional_decision")]


def test_a_repair_that_skips_the_transfer_frees_the_funds_and_applies_nothing(office):
    change = office.send(CUT)
    office.approve(change, ProjectChangeStep.TRANSFER)
    tokens = tuple(one.id for one in office.engine.tokens(change.instance_id))
    with office.engine.unit_of_work(SYSTEM) as uow:
        uow.repairs.carry_out(RepairPlan(change.instance_id, (RepairStep(RepairAct.SKIP, tokens),)), reason="ค้าง")
    assert (office.state(change), office.money("reserved"), office.money()) == ("stopped", {}, FUNDED)


@pytest.mark.parametrize(
    "skipped", [ProjectChangeStep.COMMITTEE, ProjectChangeStep.REGIONAL, ProjectChangeStep.NATIONAL]
)
def test_a_diagram_that_skips_a_body_is_refused(office, skipped):
    old, new, rule = f'action="{ACTIONS_BY_STEP[skipped].name}"', 'action=""', "needed_step_missing"
    if skipped == ProjectChangeStep.COMMITTEE:
        old, rule = "</bpmn:process>", "needed_step_skipped"
        new = '<bpmn:sequenceFlow id="shortcut" sourceRef="bureau_opinion" targetRef="record_transfer"/>' + old
    with pytest.raises(EngineError) as refused:
        deploy_edited(office, "project-change.bpmn", old.encode(), new.encode())
    assert rule in {one.rule for one in refused.value.problems}
