"""The process of an annual action plan, for a lone unit and for the nation."""

from __future__ import annotations

from contextlib import closing

import pytest

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.workflows.budget.action_plans.process.opening import add_to_cycle, set_envelope
from saanphaen.workflows.budget.action_plans.ranking.commands import move_project
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.install import deploy_definitions, units_for_cycle
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order
from saanphaen.workflows.plans.content.annual.requests import basis_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.handover.ranked_list_sealing import NoProjects
from saanphaen.workflows.plans.models import Cycle, Decision, Document, Edition, PlanFile
from saanphaen.workflows.plans.process.join_open_cycle import proposed_dates
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.processes.definitions import bundle
from tests.support.budget.action_plans import ENVELOPE, MEETING, ActionOffice
from tests.support.plans.paper_records import ADOPTED, AGENCY, decided


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path)) as opened:
        yield opened


def decisions(office):
    return [(one.body, one.outcome, one.edition_number) for one in office.rows(Decision)]


def put_first(office, uid, by="secretary"):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        move_project(uow, office.key, uid, 1)


@pytest.mark.parametrize(
    ("unit", "committee", "signer"),
    [("TH-55", "province_committee", "governor"), ("NU2", "cluster_committee", "cluster_head")],
)
def test_a_lone_unit_reaches_the_end_and_gets_a_budget_year(database_url, tmp_path, unit, committee, signer):
    with closing(ActionOffice(database_url, tmp_path, unit)) as office:
        office.play_to("propose")
        assert list(office.task("propose").candidate_groups) == [AGENCY]
        office.do("agency", "propose")
        assert office.open() == ["rank"]
        office.play_to("record_letter")
        office.engine.run_due()
        (year,) = office.rows(BudgetYear)
        assert (year.unit, year.fiscal_year) == (unit, 2571)
        assert office.engine.instance(str(year.process_instance_id)).process_id == "follow-up-year"
        office.play_to("end")
        assert decisions(office) == [(committee, "approve", 1), (signer, "sign", 1), ("cabinet", "approve", 1)]
        assert office.rows(Cycle)[0].state == "closed"


def test_the_planner_can_skip_the_agencies_but_not_send_an_empty_list(office):
    office.do("planner", "call", asks_agencies=False)
    assert office.open() == ["rank"]
    with pytest.raises(NoProjects):
        office.do("planner", "rank")


def test_the_secretary_reorders_only_during_the_meeting_and_that_order_is_submitted(office):
    road, weir = office.add_project("ถนน"), office.add_project("ฝาย")
    with pytest.raises(NotAuthorized):
        put_first(office, weir)
    office.play_to("committee_resolution")
    put_first(office, weir)
    office.play_to("sign_submission")
    with pytest.raises(NotAuthorized):
        put_first(office, road)
    office.add_project("เพิ่มหลังมติ")
    office.skip_printing()
    office.sign_on_paper()
    assert {one.uid: one.rank for one in office.rows(YearProject)} == {weir: 1, road: 2}


def test_each_return_leads_to_a_new_resolution(office):
    office.play_to("committee_resolution")
    office.do("secretary", "committee_resolution", "defer", comment="ไม่ครบองค์ประชุม", **MEETING)
    office.add_project("ถนน", by="secretary")
    office.do("secretary", "committee_resolution", "return", comment="เพิ่มฝาย", **MEETING)
    office.add_project("ฝาย")
    office.play_to("sign_submission")
    office.do("governor", "sign_submission", "return", comment="เพิ่มตลาด")
    office.add_project("ตลาด")
    office.play_to("record_letter")
    office.receive(decided("central_team", "return", reason="เพิ่มสะพาน"), number="นร 1112/1")
    office.add_project("สะพาน")
    office.play_to("end")
    resolutions = [one[1:] for one in decisions(office) if one[0] == "province_committee"]
    assert resolutions == [("defer", 1), ("return", 2), ("approve", 3), ("approve", 4), ("approve", 5)]
    assert decisions(office)[-1] == ("cabinet", "approve", 5)
    assert len(office.rows(YearProject)) == 5


def test_a_refused_resolution_seals_nothing(office):
    office.play_to("committee_resolution")
    office.add_project("")
    with pytest.raises(DomainError, match="no_name"):
        office.complete("committee_resolution")
    assert ([one.state for one in office.rows(Edition)], decisions(office)) == (["draft"], [])


@pytest.mark.parametrize(("step", "outcome"), [("committee_resolution", "approve"), ("sign_submission", "sign")])
def test_a_planner_who_also_holds_the_deciding_position_cannot_decide(office, step, outcome):
    office.play_to(step)
    position = office.task(step).candidate_groups[0]
    with office.engine.unit_of_work(SYSTEM) as uow:
        order = {"kind": ActingKind.ON_BEHALF, "number": "1/2569", "dated": ADOPTED, "start": uow.now, "end": None}
        issue_acting_order(uow.session, "planner", position, **order, actor=SYSTEM, now=uow.now)
    with pytest.raises(NotAuthorized, match=r"writ|wrote"):
        office.engine.complete(office.task(step).id, {"outcome": outcome}, "planner", outcome=outcome)


@pytest.mark.both_databases
def test_a_sealed_edition_keeps_its_envelope(office):
    office.play_to("sign_submission")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        set_envelope(uow, office.key, 1_01, provisional=False)
    files = office.rows(PlanFile)
    with office.engine.reading() as read:
        assert [basis_of(content_from_file(read_content_bytes(read.session, one))).envelope for one in files] == [
            ENVELOPE,
            1_01,
        ]


@pytest.mark.both_databases
def test_national_bodies_review_online_with_customised_diagrams_and_a_late_unit(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False, serves="TH")) as office:
        for process in ("planning-cycle", "national-review"):
            files = bundle(process)
            files[f"{process}.bpmn"] = files[f"{process}.bpmn"].replace(b"</bpmn:doc", b" (ours)</bpmn:doc")
            office.engine.deploy(files)
        deploy_definitions(office.engine)
        office.open_action_plan()
        with office.engine.unit_of_work(office.actor("admin")) as uow:
            dates = proposed_dates(uow.session, get_cycle(uow.session, office.cycle), uow.now)
            add_to_cycle(uow, office.cycle, units_for_cycle(uow.session, ["NU2"], uow.now), dates)
        assert office.open().count("call") == 2
        office.play_to("sign_submission")
        office.complete("sign_submission")
        for step, outcome, decision in (
            ("screen", "approve", None),
            ("close_intake", "close", None),
            ("regional_review", None, "agree"),
            ("policy_resolution", None, "agree"),
            ("cabinet_resolution", None, "approve"),
            ("circulate", None, None),
        ):
            office.employ(step, office.task(step).candidate_groups[0])
            rows = [{"plan_key": office.key, "decision": decision}] if decision else []
            office.do(step, step, outcome, outcomes=rows, comment="ตามเสนอ", **MEETING)
        office.play_to("end")
        assert [one.state for one in office.rows(Document)] == ["announced", "drafting"]


def test_an_added_step_after_the_meeting_does_not_change_which_list_was_approved(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as office:
        files, flow = bundle("action-plan"), b'sourceRef="committee_resolution" targetRef="record_committee"/>'
        added = (
            b'sourceRef="committee_resolution" targetRef="check"/><bpmn:userTask id="check"><bpmn:extensionElements>'
            b'<zeebe:formDefinition formId="action-rank"/><zeebe:assignmentDefinition candidateGroups="=secretariat"/>'
            b"</bpmn:extensionElements></bpmn:userTask>"
            b'<bpmn:sequenceFlow id="checked" sourceRef="check" targetRef="record_committee"/>'
        )
        office.engine.deploy(files | {"action-plan.bpmn": files["action-plan.bpmn"].replace(flow, added)})
        office.open_action_plan()
        office.play_to("check")
        office.add_project("เพิ่มหลังมติ")
        office.do("planner", "check")
        office.play_to("record_letter")
        assert decisions(office) == [("province_committee", "approve", 1), ("governor", "sign", 1)]
