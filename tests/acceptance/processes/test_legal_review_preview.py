"""The migration preview correctly predicts which plans will reach a newly added legal review."""

from __future__ import annotations

import pytest

from tests.acceptance.story import LETTER, MEETING
from tests.support.processes.changed_plans import JOIN, MERGE, PLAN, REVIEW, UNIT, deploy_with


def _run(story):
    return str(story.document(UNIT).process_instance_id)


def _preview(story, target=2):
    plan = story.engine.plan_migration(PLAN, 1, target).edited(approvals={"new": "skip"})
    verdict = story.engine.try_migration(plan, _run(story))
    assert verdict.moves, verdict.obstacles
    (change,) = verdict.changes
    assert (change.element_id, change.is_new) == ("new", True)
    return change.outlook


@pytest.mark.both_databases
def test_the_preview_follows_a_plan_through_its_loops(story):
    story.open_cycle(UNIT, "NU1")
    engine = story.engine
    deploy_with(engine, REVIEW, before="sign_submission")
    deploy_with(engine, REVIEW, before="sign_submission", bypass='=kind = "revision"')
    deploy_with(engine, REVIEW, before="survey")

    assert _preview(story) == "may"  # the committee may leave the plan unchanged
    story.to_draft(UNIT)
    assert [_preview(story, version) for version in (2, 3, 4)] == ["will", "off_route", "passed"]
    story.do("draft", {"edition": story.upload(UNIT), "substance_changed": True}, unit=UNIT)
    assert _preview(story) == "will"  # in the called consultation
    story.consult(UNIT)
    assert _preview(story) == "will"
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    assert _preview(story) == "if_returned"
    story.do("sign_submission", {}, "return", unit=UNIT, comment="แก้ไข")
    assert _preview(story) == "will"

    engine.migrate(engine.plan_migration(PLAN, 1, 2), _run(story))
    (lost,) = engine.try_migration(engine.plan_migration(PLAN, 2, 1), _run(story)).changes
    assert (lost.element_id, lost.outlook) == ("new", "lost")
    story.do("amend", {"edition": story.upload(UNIT), "substance_changed": False}, unit=UNIT)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    assert story.open(UNIT) == ["cluster_input", "new"]


def test_a_submitted_plan_has_the_review_only_if_it_is_returned(story):
    story.open_cycle(UNIT)
    story.to_review(UNIT)
    deploy_with(story.engine, REVIEW, before="sign_submission")

    assert _preview(story) == "if_returned"


@pytest.mark.parametrize(("fix", "resumes"), [(MERGE, "new"), (REVIEW, "new"), ("", "sign_submission")], ids=range(3))
def test_a_plan_that_is_deadlocked_before_the_signature_is_rescued(story, fix, resumes):
    engine = story.engine
    deploy_with(engine, JOIN, before="sign_submission")
    story.open_cycle(UNIT, "NU1")
    story.to_committee(UNIT)
    story.do("committee_resolution", MEETING, "approve", unit=UNIT)
    (incident,) = engine.incidents()
    if fix:
        deploy_with(engine, fix, before="sign_submission")

    verdict = engine.migrate(engine.plan_migration(PLAN, 2, 3 if fix else 1), _run(story))

    assert (verdict.obstacles, verdict.resumes_at) == ((), (resumes,))
    assert [one.outlook for one in verdict.changes] == (["will"] if fix == REVIEW else [])
    engine.retry_incident(incident.id)
    if fix == REVIEW:
        story.do("new", {"summary": "ถูกต้อง"}, unit=UNIT)
    story.do("sign_submission", LETTER, "sign", unit=UNIT)
    assert (story.document(UNIT).state, engine.incidents()) == ("submitted", [])
