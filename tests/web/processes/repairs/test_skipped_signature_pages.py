"""Skipping a signature needs a legal basis and approval, notifies the signer, and is shown as a skip."""

from __future__ import annotations

import pytest
from lxml import html

from saanphaen.engine import Actor, ObstacleCode, RepairAct, RepairPlan, RepairStep
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.participation.comment_period import assume_meeting_day_over
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.processes.skipped_steps import (
    BASIS,
    BOTH,
    FIRST,
    SECOND,
    skip_step,
    stage_text,
    to_invitation,
    token_at,
)
from tests.support.product import Product


def test_where_a_signature_would_stand_one_reads_who_has_skipped_it(drafting: Product) -> None:
    upload(drafting.browser("demo-th52-planner"))
    drafting.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(LAMPANG, "plan_meeting", meeting)
    run = drafting.task(LAMPANG, "sign_invitation").instance_id
    admin, second = drafting.browser(FIRST), drafting.browser(SECOND)
    address = f"/processes/instances/{run}/repair"
    (token,) = (one.id for one in drafting.engine.tokens(run))
    form = {"act": "skip", "token": token, "do": "preview"}

    asked = admin.get(address).text
    without = admin.post(address, {**form, "document_number": "ลป 0017/1", "outcome": "sign"})
    seen = admin.post(address, {**form, "basis": BASIS})
    request = admin.post(
        address, {**form, **hidden_preview_fields(seen.text), "basis": BASIS, "reason": WHY, "do": "repair"}
    ).location
    assert drafting.open(LAMPANG)[-1] == "sign_invitation", "one alone changes nothing"
    approved = second.post(f"{request}/approved", hidden_preview_fields(second.get(request).text))

    assert 'name="basis"' in asked
    assert "เลขที่หนังสือ" not in asked, "nobody is offered to fill a signature in"
    assert without.status_code == 422
    assert 'aria-describedby="basis-error basis-hint"' in without.text
    assert approved.status_code == 303
    assert "hold_meeting" in drafting.open(LAMPANG)
    history = words(drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}?tab=history").text)
    assert "ข้ามโดย นายก้องภพ ระบบดี (สมมติ), นางสาวณิชาภัทร รอบคอบ (สมมติ)" in history
    assert BASIS in history
    assert "ผู้อนุมัติ: นางสาวณิชาภัทร รอบคอบ (สมมติ)" in history
    assert "โดย นางสาวณิชาภัทร รอบคอบ" in words(admin.get("/processes/repairs?all=1").text)
    told = words(drafting.browser("demo-th52-governor").get("/notifications").text)
    assert f"เรื่องดำเนินการต่อโดยข้ามขั้นตอน “ลงนามหนังสือเชิญประชุม” ของท่าน: {WHY} ({BASIS})" in told


def test_a_whole_consultation_is_skipped_only_by_a_rule_and_never_reads_as_done(drafting: Product) -> None:
    run = to_invitation(drafting)
    admin, planner = drafting.browser(FIRST), drafting.browser("demo-th52-planner")
    form = {"token": token_at(drafting, run, "consult"), "do": "preview"}
    for way in ({"act": "skip"}, {"act": "move", "to": "committee_resolution", "times": "restart"}):
        assert admin.post(f"/processes/instances/{run}/repair", form | way).status_code == 422, way

    preview = skip_step(drafting, run, "consult", basis=BASIS)

    assert "ยกเลิกงาน “ลงนามหนังสือเชิญประชุม” · ผู้ว่าราชการจังหวัดลำปาง" in preview
    assert BOTH in stage_text(drafting, "consultation")
    for tab in ("dates", "consultations", "history", "all"):
        part = html.fromstring(planner.get(f"/plans/{LAMPANG}?tab={tab}").text).get_element_by_id("parts")
        assert BOTH in part.text_content(), tab
        assert tab != "consultations" or "กำลังดำเนินการ" not in part.text_content()
        assert tab != "consultations" or part.xpath('normalize-space(.//h3/span[contains(@class, "chip")])') == BOTH
    task = drafting.task(LAMPANG, "committee_resolution").id
    before_the_body = words(planner.get(f"/tasks/{task}").text)
    assert f"รับฟังความคิดเห็น: {BOTH}" in before_the_body
    assert "ผู้เข้าร่วม 0 ราย" not in before_the_body
    assert "ข้ามขั้นตอน “รับฟังความคิดเห็น”" in words(drafting.browser("demo-th52-governor").get("/notifications").text)
    trail = words(drafting.browser(AUDITOR).get("/audit").text)
    assert "นายก้องภพ ระบบดี (สมมติ) · ผู้อนุมัติ: นางสาวณิชาภัทร รอบคอบ (สมมติ)" in trail
    assert "งานย่อยนี้ยุติก่อนแล้วเสร็จ" in trail
    assert "caller_left" not in trail
    assert f"รับฟังความคิดเห็น: {BOTH}" in words(drafting.browser(AUDITOR).get(f"/audit/plans/{LAMPANG}").text)


def test_the_warning_about_a_skipped_consultation_ends_once_it_has_been_held(drafting: Product) -> None:
    def warning() -> str:
        page = drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}").text
        return str(html.fromstring(page).xpath("normalize-space(//*[@data-skipped-steps])"))

    run = to_invitation(drafting)
    skip_step(drafting, run, "consult", basis=BASIS)
    drafting.clock.advance(minutes=1)
    repeat = RepairStep(RepairAct.REPEAT, (token_at(drafting, run, "committee_resolution"),), "consult")
    with drafting.engine.unit_of_work(Actor(SECOND, "system_admin@TH")) as uow:
        uow.repairs.approve(RepairPlan(run, (repeat,)), reason=WHY, asked_by=FIRST)
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(LAMPANG, "plan_meeting", meeting)
    drafting.act(LAMPANG, "sign_invitation", {"document_number": "ว 5", "document_date": drafting.day()}, "sign")
    assert BOTH in warning()

    drafting.clock.advance(days=11)
    drafting.act(LAMPANG, "hold_meeting", {"held_on": drafting.day(), "summary": "ไม่มีข้อแก้ไข"})

    assert "committee_resolution" in drafting.open(LAMPANG)
    assert BOTH not in stage_text(drafting, "consultation")
    assert warning() == ""
    assert BOTH in words(drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}?tab=history").text)


def test_the_meeting_is_neither_dropped_nor_skipped_unseen(drafting: Product) -> None:
    to_invitation(drafting)
    run = drafting.task(LAMPANG, "sign_invitation").instance_id
    skip_step(drafting, run, "sign_invitation", basis=BASIS)
    for act, element in (("drop", "hold_meeting"), ("skip", "hold_meeting"), ("skip", "hearing")):
        plan = RepairPlan(run, (RepairStep(RepairAct(act), (token_at(drafting, run, element),)),))
        assert {one.code for one in drafting.engine.preview_repair(plan).obstacles} == {ObstacleCode.DECIDED_THERE}

    assume_meeting_day_over(drafting.engine, LAMPANG)
    skip_step(drafting, run, "hold_meeting", basis=BASIS)

    assert "committee_resolution" in drafting.open(LAMPANG)
    assert BOTH in stage_text(drafting, "consultation")


def test_a_step_that_needs_no_rule_reads_as_skipped_too_and_leads_past_no_consultation(drafting: Product) -> None:
    upload(drafting.browser("demo-th52-planner"))
    run = drafting.task(LAMPANG, "draft").instance_id
    jump = RepairStep(RepairAct.MOVE, (token_at(drafting, run, "draft"),), "committee_resolution")
    (obstacle,) = drafting.engine.preview_repair(RepairPlan(run, (jump,))).obstacles
    assert (obstacle.code, obstacle.element_id) == (ObstacleCode.DECIDED_THERE, "consult")

    drafting.for_two()
    skip_step(drafting, run, "draft")

    assert BOTH in stage_text(drafting, "draft")


def test_the_decisions_of_a_cycle_name_who_has_skipped_one(drafting: Product) -> None:
    run = to_invitation(drafting)
    skip_step(drafting, run, "consult", basis=BASIS)
    skip_step(drafting, run, "committee_resolution", basis=BASIS)
    planner = drafting.browser("demo-th52-planner")

    assert BOTH in words(planner.get(f"/cycles/{LAMPANG.partition('/')[0]}/decisions").text)
    history = html.fromstring(planner.get(f"/plans/{LAMPANG}?tab=history").text).text_content()
    assert f"ก.บ.จ. {BOTH}" in " ".join(history.split())


def test_an_administrator_reads_why_no_repair_changes_the_edition_or_records_a_signature(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    to_invitation(drafting)
    run, admin = drafting.task(LAMPANG, "sign_invitation").instance_id, drafting.browser(FIRST)
    address, edition = f"/processes/instances/{run}/repair", {"name": "edition", "kind": "number", "value": "99"}

    previewed = admin.post(address, {**edition, "act": "set", "do": "preview"})
    assert "โปรดย้ายแผนกลับไปขั้นตอนที่หน่วยงานเลือกฉบับ" in words(previewed.text)

    with monkeypatch.context() as broken:
        broken.setattr("saanphaen.workflows.plans.consultation.consultations.invite", lambda *_all, **_named: 1 / 0)
        drafting.act(LAMPANG, "sign_invitation", {"document_number": "ลป 0017/1", "outcome": "sign"})
        for _attempt in range(3):
            drafting.clock.advance(minutes=30)
            drafting.engine.run_due()
    admin = drafting.browser(FIRST)
    (case,) = drafting.engine.incidents(instance_id=run)
    refused = admin.post(f"/operations/{case.id}/repair", {**edition, "reason": WHY})
    assert refused.status_code == 422
    assert "เฉพาะหน่วยงานเจ้าของแผนเท่านั้นที่เลือกฉบับได้" in refused.text

    admin.post(f"/operations/{case.id}/retry")
    assert "hold_meeting" in drafting.open(LAMPANG)
    move = {"act": "move", "token": token_at(drafting, run, "hearing"), "to": "invite", "do": "preview"}
    assert "โปรดย้ายเรื่องไปที่ “ลงนามหนังสือเชิญประชุม”" in words(admin.post(address, move).text)
