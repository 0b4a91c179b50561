"""The provincial plan process for plans that are approved directly, returned or left unchanged."""

from __future__ import annotations

import pytest

from saanphaen.workflows.plans.editions.required_files import Demand, SendingStep, change_rule
from saanphaen.workflows.plans.states import DocumentState, FileRole
from saanphaen.workflows.processes.definitions import bundle
from tests.acceptance.story import LETTER, MEETING, Story
from tests.support.engine.unchecked import deploy_unchecked


def test_a_revised_edition_goes_from_the_circular_to_its_announcement(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_draft("TH-52")
    story.do("draft", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")
    story.consult("TH-52", disposition="accepted")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    story.do("sign_submission", LETTER, "sign", unit="TH-52")

    story.do("screen", {}, "approve", plan="TH-52")
    story.body("regional_review", "agree")
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "approve")
    story.do("circulate", LETTER)
    assert story.document("TH-52").state == DocumentState.APPROVED
    story.do("announce", {"announced_on": "2026-09-01", "url": "https://example.go.th", "notified": True}, unit="TH-52")

    assert story.document("TH-52").state == DocumentState.ANNOUNCED
    assert {str(instance.state) for instance in story.engine.instances(limit=100)} == {"completed"}
    assert story.engine.verify_audit().verified


def test_no_change_is_a_valid_decision_that_ends_at_the_national_office(story: Story) -> None:
    story.open_cycle("TH-52")

    story.do("decide_review", MEETING, "no_change", unit="TH-52", comment="ไม่มีเหตุกระทบการบรรลุเป้าหมาย")
    story.do("sign_unchanged", LETTER, unit="TH-52")

    assert story.document("TH-52").state == DocumentState.UNCHANGED
    assert story.document("TH-52").review_stage == "final"
    assert {str(instance.state) for instance in story.engine.instances(limit=100)} == {"completed"}


def test_the_committee_sends_a_draft_back_and_defers_before_it_approves(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_committee("TH-52")

    story.do("committee_resolution", MEETING, "defer", unit="TH-52", comment="ไม่ครบองค์ประชุม")
    story.do("committee_resolution", MEETING, "return", unit="TH-52", comment="ตัวชี้วัดไม่มีข้อมูลฐาน")
    story.do("amend", {"edition": story.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")

    assert story.open("TH-52") == ["sign_submission"]


def test_an_amendment_that_changes_the_substance_is_consulted_again(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_committee("TH-52")
    story.do("committee_resolution", MEETING, "return", unit="TH-52", comment="ปรับเป้าหมาย")

    story.do("amend", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")

    assert story.open("TH-52") == ["plan_meeting"]
    story.consult("TH-52")
    assert story.open("TH-52") == ["committee_resolution"]


def test_no_correction_frees_a_plan_of_a_consultation_that_it_still_owes(story: Story) -> None:
    files = bundle("provincial-plan")  # as after a change that was confirmed: every draft is amended at once
    steps = files["provincial-plan.bpmn"].decode().replace("<bpmn:incoming>draft_to_must_consult</bpmn:incoming>", "")
    steps = steps.replace('sourceRef="draft" targetRef="must_consult"', 'sourceRef="draft" targetRef="amend"')
    deploy_unchecked(story.engine, {**files, "provincial-plan.bpmn": steps.encode()})
    story.open_cycle("TH-52")
    story.to_draft("TH-52")
    story.do("draft", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")

    story.do("amend", {"edition": story.upload("TH-52"), "substance_changed": False}, unit="TH-52")

    assert story.open("TH-52") == ["plan_meeting"]
    story.consult("TH-52")
    story.do("committee_resolution", MEETING, "return", unit="TH-52", comment="แก้คำผิด")
    story.do("amend", {"edition": story.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    assert story.open("TH-52") == ["committee_resolution"]


def test_the_governor_may_return_what_the_committee_approved(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_committee("TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")

    story.do("sign_submission", {}, "return", unit="TH-52", comment="แก้บทนำ")

    assert story.open("TH-52") == ["amend"]


@pytest.mark.both_databases
def test_a_package_without_the_plan_itself_goes_back_to_the_drafters(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_draft("TH-52")
    with story.engine.unit_of_work() as uow:  # an installation that lets a draft go on without it
        step = SendingStep("provincial-plan", "draft")
        change_rule(uow.session, step, FileRole.PLAN, Demand.FREE, actor=uow.actor, now=uow.now)
    story.do("draft", {"edition": story.upload("TH-52", FileRole.FORMS), "substance_changed": False}, unit="TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")

    story.do("sign_submission", LETTER, "sign", unit="TH-52", comment="ส่งเท่าที่มี")

    assert story.open("TH-52") == ["amend"]
    assert story.document("TH-52").submitted_at is None


def test_what_the_central_team_sends_back_is_corrected_signed_and_screened_again(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_review("TH-52")

    story.do("screen", {}, "return", plan="TH-52", comment="ขาดข้อมูลเปรียบเทียบ")
    assert story.document("TH-52").state == DocumentState.RETURNED
    story.do("correct", {"edition": story.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    story.do("sign_submission", LETTER, "sign", unit="TH-52")

    arrival = story.task("screen", plan="TH-52").variables["arrival"]
    assert isinstance(arrival, dict)
    assert arrival["edition"] == 2
