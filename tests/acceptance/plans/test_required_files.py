"""Missing required files block a submission or need a reason, as configured by administrators."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from saanphaen.engine import Actor
from saanphaen.workflows.plans.editions.required_files import (
    Demand,
    RequiredFilesMissing,
    SendingStep,
    change_rule,
    file_rules_for_step,
)
from saanphaen.workflows.plans.models import Sending
from saanphaen.workflows.plans.states import DocumentState, FileRole
from tests.acceptance.story import LETTER, MEETING, Story

LAMPANG = "TH-52"
ADMIN = Actor("admin", "system_admin@TH")


def ask_for(story: Story, element: str, role: FileRole, demand: Demand) -> None:
    with story.engine.unit_of_work(ADMIN) as uow:
        step = SendingStep("provincial-plan", element)
        change_rule(uow.session, step, role, demand, actor=uow.actor, now=uow.now)


def to_the_signature(story: Story, *roles: FileRole) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    story.do("draft", {"edition": story.upload(LAMPANG, *roles), "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)


def test_a_draft_without_the_plan_book_does_not_go_on(story: Story) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    given = {"edition": story.upload(LAMPANG, FileRole.FORMS), "substance_changed": False}

    with pytest.raises(RequiredFilesMissing) as refused:
        story.do("draft", given, unit=LAMPANG, comment="ส่งให้ภายหลัง")

    assert refused.value.missing == {FileRole.PLAN: Demand.REQUIRED}
    assert story.open(LAMPANG) == ["draft"]
    story.upload(LAMPANG, FileRole.PLAN)
    story.do("draft", given, unit=LAMPANG)


def test_a_plan_is_handed_in_without_its_minutes_only_with_a_reason(story: Story) -> None:
    to_the_signature(story, FileRole.PLAN, FileRole.FORMS, FileRole.SURVEY)

    with pytest.raises(RequiredFilesMissing):
        story.do("sign_submission", LETTER, "sign", unit=LAMPANG)
    assert story.document(LAMPANG).state == DocumentState.DRAFTING
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="รอบนี้ไม่มีการรับฟังความคิดเห็น")

    assert story.document(LAMPANG).state == DocumentState.SUBMITTED
    with story.engine.reading() as read:
        last = read.session.scalars(select(Sending).order_by(Sending.id.desc())).first()
        assert last is not None
        assert (last.missing, last.reason) == ("minutes", "รอบนี้ไม่มีการรับฟังความคิดเห็น")


def test_whoever_signs_may_always_return_an_incomplete_plan(story: Story) -> None:
    to_the_signature(story, FileRole.PLAN)

    story.do("sign_submission", {}, "return", unit=LAMPANG, comment="ขาดแบบ จ.1")

    assert story.open(LAMPANG) == ["amend"]


def test_administrators_change_what_a_step_asks_for(story: Story) -> None:
    to_the_signature(story, FileRole.PLAN, FileRole.FORMS, FileRole.SURVEY)
    ask_for(story, "sign_submission", FileRole.MINUTES, Demand.REQUIRED)
    with pytest.raises(RequiredFilesMissing):
        story.do("sign_submission", LETTER, "sign", unit=LAMPANG, comment="ไม่มี")

    ask_for(story, "sign_submission", FileRole.MINUTES, Demand.FREE)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG)

    with story.engine.reading() as read:
        rule = file_rules_for_step(read.session, SendingStep("provincial-plan", "sign_submission"))[FileRole.MINUTES]
    assert (rule.demand, rule.changed_by) == (Demand.FREE, "admin")
