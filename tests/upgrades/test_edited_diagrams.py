"""Cases on an office's own diagrams, which a release accepted but could not run, finish or get an incident."""

import pytest

from saanphaen.engine import RepairAct, RepairPlan, RepairStep
from saanphaen.workflows.budget.project_changes.errors import DecisionMissing
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.install import deploy_definitions
from saanphaen.workflows.participation.committees.errors import WrongStage
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.partnerships.errors import PartnershipChanged
from saanphaen.workflows.participation.partnerships.models import Partnership
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.budget.ledger import MILLION
from tests.upgrades import office as work
from tests.upgrades.conftest import WITH_CASES
from tests.upgrades.office import COMMENT, MEETING_STEPS, PARTNERSHIP_STEPS, play

pytestmark = pytest.mark.parametrize("release", WITH_CASES, indirect=True)


@pytest.fixture
def office(released):
    with released.office("edited") as opened:
        deploy_definitions(opened.engine)
        yield opened


def finish_partnership(office, case):
    play(office, PARTNERSHIP_STEPS, case.ids["partnership"], "record_agreement")
    partnership = office.record(Partnership, case.ids["partnership"])
    assert (partnership.state, partnership.signed_on, partnership.result) == ("closed", office.today, COMMENT)


def test_a_partnership_without_the_committee_is_signed(released, office):
    (case,) = released.cases("edited", edit="without-committee")

    finish_partnership(office, case)


def test_a_partnership_is_signed_only_after_the_inserted_approval(released, office):
    at_committee, at_approval = released.cases("edited", edit="approval-before-signature")
    work.decide_partnership(office, at_committee.ids["partnership"])
    assert office.record(Partnership, at_committee.ids["partnership"]).state == "proposed"

    for case in (at_committee, at_approval):
        with pytest.raises(PartnershipChanged):
            work.sign_partnership(office, case.ids["partnership"])
        office.complete_task(case.instance_id, "approve")
        finish_partnership(office, case)


def test_a_meeting_without_the_signature_ends_with_final_minutes(released, office):
    (case,) = released.cases("edited", edit="without-signature")

    work.hold_meeting(office, case.ids["meeting"])

    meeting = office.record(Meeting, case.ids["meeting"])
    assert (meeting.stage, meeting.signed_by) == ("concluded", "")
    (entry,) = (entry for entry in office.engine.history(case.instance_id) if entry.kind == "minutes_concluded")
    assert entry.details == {"sha256": meeting.sha256}


def test_a_meeting_is_held_only_after_the_inserted_approval(released, office):
    at_notice, at_approval = released.cases("edited", edit="approval-after-notice")
    work.call_meeting(office, at_notice.ids["meeting"])

    for case in (at_notice, at_approval):
        for command in (work.call_meeting, work.hold_meeting):
            with pytest.raises(WrongStage):
                command(office, case.ids["meeting"])
        office.complete_task(case.instance_id, "approve")
        play(office, MEETING_STEPS, case.ids["meeting"], "record_committee_meeting")
        assert office.record(Meeting, case.ids["meeting"]).stage == "signed"


def test_a_change_that_skips_a_body_gets_an_incident_and_can_be_put_right(released, office):
    before_condition, stranded = released.cases("edited", edit="condition-skips-regional")
    engine, office.year_id = office.engine, stranded.ids["year"]
    assert [incident.instance_id for incident in engine.incidents()] == [stranded.instance_id]
    deploy_definitions(engine)
    office.decide(office.record(ProjectChange, before_condition.ids["change"]))
    assert len(engine.incidents()) == 2

    for case in (before_condition, stranded):
        change = office.record(ProjectChange, case.ids["change"])
        (incident,) = (incident for incident in engine.incidents() if incident.instance_id == case.instance_id)
        assert (incident.code, incident.element_id) == ("step_missing", "record_transfer")
        assert "“บันทึกมติ อ.ก.น.บ. ภาค ต่อคำขอเปลี่ยนแปลง”" in incident.message
        with pytest.raises(DecisionMissing):
            office.decide(change)
        (token,) = engine.tokens(case.instance_id)
        move = RepairStep(RepairAct.MOVE, (token.id,), to="regional_decision")
        plan = RepairPlan(case.instance_id, (move,), times={"regional_decision": "restart"})
        with engine.unit_of_work() as uow:
            uow.repairs.carry_out(plan, reason="ข้ามขั้นตอน")
        assert office.approve(change) == ["regional_decision", "record_transfer"]
        assert (office.state(change), office.money()[case.ids["activity"]]) == ("applied", MILLION)
    assert engine.incidents() == []


def test_an_old_case_reaches_a_step_that_is_inserted_after_the_upgrade(released, office):
    (case,) = released.cases("edited", process="committee-meeting", edit="")
    approval = NewStep("ให้ความเห็นชอบ", role="governor", approval=True)
    edited = insert_step(bundle("committee-meeting"), "committee-meeting.bpmn", approval, after="call_meeting")
    (definition,) = office.engine.deploy(edited.files).definitions
    with office.engine.unit_of_work() as uow:
        plan = uow.migrations.between("committee-meeting", case.version, definition.version)
        plan, _verdict = uow.migrations.try_with_default_times(plan, case.instance_id)
        assert uow.migrations.migrate(plan, case.instance_id, reason="รุ่นใหม่").obstacles == ()

    work.call_meeting(office, case.ids["meeting"])

    (task,) = office.engine.tasks(instance_id=case.instance_id)
    assert (task.element_id, task.candidate_groups) == (edited.step, ("governor@TH-55",))
