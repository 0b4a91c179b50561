"""A case under an unusual diagram, or one that today's rule would refuse, ends properly or gets an incident."""

from contextlib import closing

import pytest

from saanphaen.engine import DiagramSteps, IncidentStopsInstance
from saanphaen.workflows.participation.committees import meetings
from saanphaen.workflows.participation.committees.errors import NotHeld
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.partnerships.errors import RecordMissing
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.repairs import closing_incidents
from saanphaen.workflows.simulation.replay.participation.committees import plan_today
from tests.support.budget.project_changes import ANSWERS, CUT, ChangeOffice
from tests.support.core.conversions import run_conversion
from tests.support.participation import partnerships
from tests.support.processes.customising import without_contracts
from tests.support.processes.diagram_edits import DiagramEdit
from tests.upgrades.office import COMMENT


@pytest.fixture
def office(database_url, tmp_path, monkeypatch):
    without_contracts(monkeypatch)
    with closing(ChangeOffice(database_url, tmp_path)) as opened:
        yield opened


def remove(office, process_id, step):
    office.engine.deploy(DiagramEdit(process_id, "remove", step).files())


def reported(office):
    """Return the step of the only incident, and the name that it reports as missing."""
    office.engine.run_due()
    (incident,) = office.engine.incidents()
    assert incident.code == "step_missing"
    return incident.element_id, incident.message.split("“")[1].split("”")[0]


def test_minutes_cannot_be_signed_without_the_meeting(office):
    office.engine.deploy(DiagramEdit("committee-meeting", "skip", "record_committee_meeting").files())
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        meeting_id = plan_today(uow, office.unit).id
        meetings.call(uow, meeting_id)

    assert reported(office) == ("sign_minutes", "บันทึกการประชุมคณะกรรมการ")
    with pytest.raises(NotHeld):
        office.do("governor", "sign_minutes", "sign")
    admin = office.browser("admin")
    admin.post("/preferences/language", {"language": "en"})
    assert "has not passed the step “Record the committee" in admin.get("/operations").text
    office.engine.cancel(office.rows(Meeting)[0].instance_id, reason="เริ่มใหม่")
    assert office.engine.incidents() == []


def test_an_agreement_cannot_be_closed_without_its_signature(office):
    remove(office, "partnership", "record_agreement")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        partnerships.proposed(uow, office.unit)
    office.do("secretary", "committee_decision", "approve", **ANSWERS)

    assert reported(office) == ("close_partnership", "บันทึกการลงนามข้อตกลง")
    with pytest.raises(RecordMissing):
        office.do("planner", "close_partnership", result=COMMENT)


def test_a_blocked_case_keeps_its_incident_and_gets_back_one_that_an_earlier_release_closed(office, monkeypatch):
    remove(office, "partnership", "record_agreement")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        partnerships.proposed(uow, office.unit)
    office.do("secretary", "committee_decision", "approve", **ANSWERS)
    blocked = reported(office)
    (incident,) = office.engine.incidents()

    with pytest.raises(IncidentStopsInstance):
        office.engine.resolve_incident(incident.id)
    assert "/resolve" not in office.browser("admin").get(f"/operations/{incident.id}").text

    with monkeypatch.context() as earlier_release:
        earlier_release.setattr(closing_incidents, "blocks_task", lambda *_arguments: False)
        office.engine.resolve_incident(incident.id)
    run_conversion(office.engine, "blocked_cases")
    assert reported(office) == blocked


def test_an_approved_change_that_ends_without_its_transfer_is_reported(office):
    remove(office, "project-change", "record_transfer")
    refused = office.send(CUT)
    office.decide(refused, "return")
    office.do("planner", "revise_request")
    assert office.engine.incidents() == []

    approved = office.send(CUT)
    office.approve(approved)

    assert reported(office) == (None, "บันทึกการโอนเปลี่ยนแปลง")
    assert (office.state(refused), office.state(approved), office.money("reserved")) == ("returned", "stopped", {})
    admin, (incident,) = office.browser("admin"), office.engine.incidents()
    assert "บันทึกการโอนเปลี่ยนแปลง" in admin.get("/operations").text
    office.engine.resolve_incident(incident.id)
    assert office.engine.incidents() == []


def test_a_case_that_ends_as_it_starts_is_reported(office):
    remove(office, "support-offer", "review_offer")
    with office.engine.unit_of_work() as uow:
        partnerships.offered(uow, office.unit)

    assert reported(office) == (None, "พิจารณาข้อเสนอร่วมสนับสนุน")


def test_a_task_with_another_id_performs_the_action_that_it_names(office):
    files = bundle("project-change")
    renamed = files["project-change.bpmn"].replace(b"record_transfer", b"move_the_money")
    assert "move_the_money" in {step.id for step in DiagramSteps(renamed).steps()}
    office.engine.deploy(files | {"project-change.bpmn": renamed})
    change = office.send(CUT)

    assert office.approve(change)[-1] == "move_the_money"
    assert (office.state(change), office.engine.incidents()) == ("applied", [])


def test_a_change_that_a_timer_returns_asks_for_no_further_decision(office):
    files = bundle("project-change")
    timer = b"""<bpmn:boundaryEvent id="late" attachedToRef="bureau_opinion" cancelActivity="false">
<bpmn:timerEventDefinition><bpmn:timeDuration>P1D</bpmn:timeDuration></bpmn:timerEventDefinition></bpmn:boundaryEvent>
<bpmn:sequenceFlow id="back" sourceRef="late" targetRef="revise_request"/></bpmn:process>"""
    office.engine.deploy(
        files | {"project-change.bpmn": files["project-change.bpmn"].replace(b"</bpmn:process>", timer)}
    )
    change = office.send(CUT)

    office.clock.set("2026-11-26T10:00:00+07:00")
    office.engine.run_due()

    assert (office.state(change), office.money("reserved"), office.task_of(change)) == ("returned", {}, None)


def test_a_delivery_during_an_inserted_wait_is_not_lost(office):
    files = bundle("partnership")
    pause = b"""<bpmn:intermediateCatchEvent id="pause"><bpmn:timerEventDefinition>
<bpmn:timeDuration>P1D</bpmn:timeDuration></bpmn:timerEventDefinition></bpmn:intermediateCatchEvent></bpmn:process>"""
    diagram = DiagramSteps(files["partnership.bpmn"].replace(b"</bpmn:process>", pause))
    diagram.redirect(["is_signed_to_settled"], "pause")
    diagram.connect("pause", "settled")
    office.engine.deploy(files | {"partnership.bpmn": diagram.written()})
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        partnerships.deliver(uow, partnerships.recorded(uow, office.unit))

    office.clock.set("2026-11-26T10:00:00+07:00")
    office.engine.run_due()

    assert [task.element_id for task in office.engine.tasks(process_id="partnership")] == ["close_partnership"]


def test_a_colleague_takes_over_a_claimed_step_in_their_own_name(office):
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        meeting_id = plan_today(uow, office.unit).id
    task = office.task("call_meeting")
    office.engine.claim(task.id, office.actor("secretary"))

    with office.engine.unit_of_work(office.actor("planner")) as uow:
        meetings.call(uow, meeting_id)

    assert office.engine.task(task.id).completed_by == "planner"
