"""A plan for which no body has decided anything: no message and no page says that one has."""

from __future__ import annotations

from engine import Actor, RepairAct, RepairPlan, RepairStep
from tests.support.drafting import CYCLE, LAMPANG
from tests.support.product import Product
from tests.support.repairs import WHY
from tests.web.test_audit_report import report
from tests.web.test_left_out_pages import BASIS, BOTH, FIRST, SECOND, _to_invitation, _token
from tests.web.test_plan_pages import words

NATIONAL = ("ทีมบูรณาการกลาง", "อ.ก.น.บ. ภาค", "ก.น.บ.", "คณะรัฐมนตรี")


def skip(product: Product, key: str, *steps: str) -> None:
    for step in steps:
        run = product.task(key, step).instance_id
        plan = RepairPlan(run, (RepairStep(RepairAct.LEAVE_OUT, (_token(product, run, step),), basis=BASIS),))
        with product.engine.unit_of_work(Actor(SECOND, "system_admin@TH")) as uow:
            uow.repairs.approve(plan, reason=WHY, asked_by=FIRST)


def test_messages_histories_and_the_head_of_a_plan_name_who_has_skipped(drafting: Product) -> None:
    drafting.act(LAMPANG, "cluster_input", {"projects": "ถนน", "summary": "ประโยชน์ร่วม"})
    _to_invitation(drafting)
    skip(drafting, LAMPANG, "sign_invitation", "hold_meeting", "committee_resolution", "sign_submission")
    skip(drafting, CYCLE, "screen")
    drafting.act(CYCLE, "close_intake", {"comment": "ปิดรับ"})
    skip(drafting, CYCLE, "regional_review", "policy_resolution", "cabinet_resolution")
    drafting.act(CYCLE, "circulate", {"document_number": "ว 1", "document_date": drafting.day()})
    planner = drafting.browser("demo-th52-planner")
    history = words(planner.get(f"/tasks/{drafting.task(LAMPANG, 'announce').id}").text)
    skip(drafting, LAMPANG, "announce")
    drafting.engine.work()

    told = words(planner.get("/notifications").text)
    for body in ("ก.บ.จ.", "ผู้ว่าราชการจังหวัด", *NATIONAL):
        assert f"โดยไม่ผ่านการพิจารณาของ {body}: {BOTH}" in told, body
    assert f"“ประกาศแผน” ของท่าน: {WHY} ({BASIS}) {BOTH}" in told
    assert "ผลคือ" not in told
    assert [body for body in NATIONAL if f"{body} · {BOTH}" not in history] == []
    assert f"มีผลใช้แล้ว · ประกาศแผน: {BOTH}" in words(planner.get(f"/plans/{LAMPANG}").text)
    assert not {"differences", "unfounded"} & report(drafting).keys()
