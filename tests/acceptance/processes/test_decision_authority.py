"""A statutory decision needs a person with that authority, whatever the entry point or the diagram."""

import pytest
from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, DecidedByOthers, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.plans.models import Decision
from saanphaen.workflows.processes.definitions import bundle
from tests.acceptance.story import MEETING, Story
from tests.support.engine.unchecked import deploy_unchecked

UNIT = "TH-52"
APPROVED = MEETING | {"outcome": "approve"}


def decisions(story, body="province_committee"):
    with story.engine.reading() as read:
        return list(read.session.scalars(select(Decision.outcome).filter_by(body=body, subject="plan")))


def at_committee(story, *edits):
    files = bundle("provincial-plan")
    text = files["provincial-plan.bpmn"].decode()
    for old, new in edits:
        assert old in text
        text = new.join(text.rsplit(old, 1)) if "@" in old else text.replace(old, new)
    deploy_unchecked(story.engine, files | {"provincial-plan.bpmn": text.encode()})
    story.open_cycle(UNIT)
    story.to_committee(UNIT)


def test_the_default_actor_is_refused_at_decisions_only(story):
    refused = []

    class WithoutActor(Story):
        def actor(self, task):
            with self.engine.reading() as read:
                if read.tasks.refusal("complete", task, SYSTEM) is None:
                    return SYSTEM
            with pytest.raises(DecidedByOthers):
                self.engine.complete(task.id, APPROVED)
            with pytest.raises(DecidedByOthers), self.engine.unit_of_work(Actor("ann")) as uow, uow.as_system():
                uow.tasks.complete(task.id, APPROVED)
            refused.append(task.element_id)
            return super().actor(task)

    played = WithoutActor(story.engine, story.clock, story.files)
    played.open_cycle(UNIT)
    played.to_review(UNIT)
    played.do("screen", {}, "approve")

    assert refused == [
        "criteria_resolution",
        "cabinet_criteria",
        "circular",
        "decide_review",
        "committee_resolution",
        "sign_submission",
        "screen",
    ]


def test_offering_a_decision_to_others_gives_them_no_authority(story):
    at_committee(story)
    task = story.task("committee_resolution", UNIT)
    with story.engine.unit_of_work() as uow:
        uow.tasks.offer(task.id, ["province_committee@TH-50"])

    with pytest.raises(DecidedByOthers):
        story.engine.complete(task.id, APPROVED, Actor("ann", "province_committee@TH-50"))
    with pytest.raises(DecidedByOthers), story.engine.unit_of_work() as uow:
        uow.tasks.escalate(task.id, "late", {"committee": APPROVED})

    assert (story.open(UNIT), decisions(story)) == (["committee_resolution"], [])


RENAMED, TO_PLANNERS = ("committee_resolution", "vote"), ("province_committee@", "province_strategy@")
CONSTANT = ('source="=committee" target="decision"', """source='={"outcome": "approve"}' target="decision\"""")


@pytest.mark.parametrize(
    ("edits", "outcome"), [([TO_PLANNERS], "approve"), ([TO_PLANNERS, CONSTANT], "approve"), ([CONSTANT], "return")]
)
def test_an_edited_diagram_records_no_approval_that_the_committee_did_not_give(story, edits, outcome):
    at_committee(story, RENAMED, *edits)

    story.do("vote", MEETING, outcome, unit=UNIT, comment="ตามที่ประชุม")
    for _attempt in range(3):
        story.clock.advance(minutes=30)
        story.engine.run_due()

    assert (decisions(story), [one.element_id for one in story.engine.incidents()]) == ([], ["record_committee"])


def test_no_message_approves_a_plan(story):
    story.open_cycle(UNIT)
    story.to_review(UNIT)
    message = ("review-outcome", story.key(UNIT), {"review": {"body": "cabinet", "outcome": "approve", "final": True}})

    with pytest.raises(DecidedByOthers):
        story.engine.correlate(*message)
    with story.engine.unit_of_work() as uow, uow.as_system():
        uow.messages.correlate(*message)
    story.engine.run_due()

    assert (story.document(UNIT).state, story.open(UNIT)) == ("submitted", [])


def restore_roles(story):
    restored = deploy_unchecked(story.engine, bundle("provincial-plan")).definitions[0].version
    plan = story.engine.plan_migration("provincial-plan", restored - 1, restored)
    run = str(story.document(UNIT).process_instance_id)
    with story.engine.unit_of_work() as uow:
        assert uow.migrations.migrate(plan, run).moves


def test_a_plan_continues_once_the_role_is_restored(story):
    at_committee(story, TO_PLANNERS)
    with pytest.raises(DecidedByOthers, match="restore the role and migrate"):
        story.do("committee_resolution", MEETING, "approve", unit=UNIT)

    restore_roles(story)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)

    assert decisions(story) == ["approve"]


def test_a_consultation_with_the_wrong_signer_can_be_repeated(story):
    files = bundle("provincial-plan")
    files["provincial-plan.bpmn"] = files["provincial-plan.bpmn"].replace(b'"governor@', b'"province_strategy@')
    deploy_unchecked(story.engine, files)
    story.open_cycle(UNIT)
    story.to_draft(UNIT)
    story.do("draft", {"edition": story.upload(UNIT), "substance_changed": True}, unit=UNIT)
    with pytest.raises(DecidedByOthers):
        story.consult(UNIT)

    run = str(story.document(UNIT).process_instance_id)
    with story.engine.unit_of_work() as uow:
        (token,) = (one for one in uow.instances.tokens(run) if one.element_id == "consult")
        repeat = RepairStep(RepairAct.REPEAT, (token.id,), "draft")
        uow.repairs.carry_out(RepairPlan(run, (repeat,), {"draft": TimeChoice.RESTART}), reason="แก้ผู้ลงนาม")
    restore_roles(story)
    story.do("draft", {"edition": story.upload(UNIT), "substance_changed": True}, unit=UNIT)
    story.consult(UNIT)

    assert "committee_resolution" in story.open(UNIT)
