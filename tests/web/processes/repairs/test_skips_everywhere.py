"""A skipped task is shown as skipped on every page, and every bypass of a decision is guarded or reported."""

from __future__ import annotations

import re

import pytest
from flask import get_template_attribute
from lxml import html
from sqlalchemy import select

from saanphaen.engine import Actor, ObstacleCode, RepairAct, RepairPlan, RepairStep
from saanphaen.web.core import composition
from saanphaen.web.core.task_forms.process_variables import ValueKind
from saanphaen.workflows.organization.models import ActingOrder
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.queries import CellState, board
from saanphaen.workflows.plans.queries.review.dossiers import build_dossiers
from tests.support.engine.bpmn import process
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.plan_pages import upload
from tests.support.processes.repairs import WHY
from tests.support.processes.skipped_steps import (
    BASIS,
    BOTH,
    FIRST,
    skip,
    skip_step,
    stage_text,
    to_invitation,
    token_at,
)
from tests.support.product import Product

NOT_NEEDED, PLANNER, DEPUTY = "ไม่ต้องดำเนินการแล้ว", "demo-th52-planner", "demo-th52-deputy"
FORM = b'{"id": "f", "type": "default", "components": [{"type": "textfield", "key": "note", "label": "Note"}]}'


def signature(product: Product, task: str, reader: str) -> str:
    page = html.fromstring(product.browser(reader).get(f"/tasks/{task}").text)
    return " ".join(" ".join(page.xpath('//*[@class="letter-sheet"]/p[last()]/text()')).split())


def test_a_task_that_ends_with_its_consultation_is_called_skipped_on_every_page(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = to_invitation(drafting)
    task = drafting.task(LAMPANG, "sign_invitation")
    skip_step(drafting, run, "consult", basis=BASIS)

    for reader, address in (
        (FIRST, f"/processes/instances/{task.instance_id}"),
        (AUDITOR, "/audit"),
        ("demo-th52-governor", f"/tasks/{task.id}"),
    ):
        page = words(drafting.browser(reader).get(address).text)
        assert f"{BOTH}: ลงนามหนังสือเชิญประชุม" in page, address
        assert f"{NOT_NEEDED}: ลงนาม" not in page, address
    assert NOT_NEEDED not in page
    assert BOTH in words(drafting.browser("demo-th52-governor").get(f"/clocks/{task.id}").text)
    assert signature(drafting, task.id, "demo-th52-governor") == f"ขอแสดงความนับถือ {BOTH}"

    planner, depths, opened = drafting.browser(PLANNER), [], composition._open_reading
    monkeypatch.setattr(
        composition,
        "_open_reading",
        lambda: (depths.append(len(composition.g.get(composition._OPEN_READINGS_KEY, []))), opened())[1],
    )
    assert BOTH in words(planner.get(f"/plans/{LAMPANG}?tab=all").text)
    assert set(depths) == {0}, "no reading is opened within another"


def test_a_consultation_that_is_skipped_between_two_tasks_does_not_read_as_done(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = to_invitation(drafting)
    monkeypatch.setattr(consultations, "invite", lambda *_all, **_named: 1 / 0)
    drafting.act(LAMPANG, "sign_invitation", {}, "sign")
    assert drafting.open(LAMPANG) == ["cluster_input"]

    skip_step(drafting, run, "consult", basis=BASIS)

    assert BOTH in stage_text(drafting, "consultation")
    with drafting.engine.reading() as read:
        rows = board(read.session, LAMPANG.partition("/")[0], now=read.now, working_days=lambda *_all: 0).rows
    assert [cell.stage for row in rows for cell in row.cells if cell.state is CellState.LEFT_OUT] == ["consultation"]


def test_a_consultation_that_is_skipped_before_it_began_stands_before_the_committee(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    run, planner = drafting.task(LAMPANG, "draft").instance_id, drafting.browser(PLANNER)
    upload(planner)
    assert "จะเริ่มเมื่อส่งร่างแผน" in words(planner.get(f"/plans/{LAMPANG}?tab=consultations").text)
    monkeypatch.setattr(consultations, "open_consultation", lambda *_all, **_named: 1 / 0)
    drafting.act(LAMPANG, "draft", {"edition": 1})

    skip_step(drafting, run, "consult", basis=BASIS)

    assert BOTH in stage_text(drafting, "consultation")
    page = html.fromstring(planner.get(f"/tasks/{drafting.task(LAMPANG, 'committee_resolution').id}").text)
    assert f"รับฟังความคิดเห็น: {BOTH}" in page.xpath('normalize-space(//dd[contains(., "ข้ามโดย")])')
    tab = words(planner.get(f"/plans/{LAMPANG}?tab=consultations").text)
    assert "ไม่ได้จัดการรับฟังความคิดเห็นต่อแผนนี้" in tab
    assert "จะเริ่มเมื่อส่งร่างแผน" not in tab


def test_the_letter_says_that_a_deputy_has_signed(drafting: Product) -> None:
    to_invitation(drafting)
    task = drafting.task(LAMPANG, "sign_invitation").id
    with drafting.engine.unit_of_work() as uow:
        order = uow.session.scalars(select(ActingOrder).where(ActingOrder.position == "governor@TH-52")).first()
        assert order is not None
        order.kind, capacity = "in_place", f"governor@TH-52#{order.id}"

    drafting.engine.complete(task, {"outcome": "sign"}, Actor(DEPUTY, capacity), outcome="sign")

    assert "รักษาราชการแทน ผู้ว่าราชการจังหวัดลำปาง" in signature(drafting, task, "demo-th52-governor")


@pytest.mark.parametrize("called", ["between", '="between"'])
def test_a_call_is_guarded_like_the_decision_to_which_it_leads(drafting: Product, called: str) -> None:
    engine = drafting.engine
    signs = process("signs").start().user_task("sign", groups="governor@TH-52", form="f").end().xml()
    marked = b'id="sign" xmlns:saanphaen="https://saanphaen.org/schema/1.0" saanphaen:requiredBy="law"'
    engine.deploy({"signs.bpmn": signs.replace(b'id="sign"', marked), "f.form": FORM})
    engine.deploy({"between.bpmn": process("between").start().call("inner", "signs").end().xml()})
    outer = process("outer").start().call("ask", called).receive("after", message="on", key_='="k"').end()
    engine.deploy({"outer.bpmn": outer.xml()})
    run = engine.start("outer").id
    token = token_at(drafting, run, "ask")

    for act, to in ((RepairAct.SKIP, ""), (RepairAct.DROP, ""), (RepairAct.MOVE, "after")):
        verdict = engine.preview_repair(RepairPlan(run, (RepairStep(act, (token,), to),)))
        assert [(one.code, one.element_id) for one in verdict.obstacles] == [(ObstacleCode.DECIDED_THERE, "ask")], act
    skip_step(drafting, run, "ask", basis=BASIS)
    assert f"{WHY} ({BASIS})" in words(drafting.browser("demo-th52-governor").get("/notifications").text)


def test_the_preview_says_when_a_corrected_value_changes_nothing(drafting: Product) -> None:
    admin, run = drafting.browser(FIRST), drafting.task(LAMPANG, "draft").instance_id

    def preview(name: str) -> str:
        form = {"act": "set", "name": name, "kind": ValueKind.FEEL, "value": "false", "do": "preview"}
        answer = admin.post(f"/processes/instances/{run}/repair", form)
        assert answer.status_code == 200, words(answer.text)
        return words(answer.text)

    unread, written = preview("must_consult"), preview("input")
    assert "ใช้ข้อมูล “must_consult” การแก้ไขนี้จึงไม่เปลี่ยนเส้นทางของเรื่อง" in unread
    assert "ระบบจะบันทึกข้อมูลนี้ใหม่" in written
    assert "ไม่เปลี่ยนเส้นทางของเรื่อง" not in written


def test_a_skipped_signature_is_warned_of_and_never_reads_as_a_look_at_the_plan(drafting: Product) -> None:
    run, admin = to_invitation(drafting), drafting.browser(FIRST)
    skip(drafting, LAMPANG, "sign_invitation", "hold_meeting", "committee_resolution")
    address = f"/processes/instances/{run}/repair"
    move = {"act": "move", "token": token_at(drafting, run, "sign_submission"), "to": "await_outcome", "do": "preview"}
    for answer in (admin.get(address), admin.post(address, move | {"times": "restart"})):
        (order,) = html.fromstring(answer.text).xpath("//*[@data-lawful-way]//a/@href")
    assert "ข้ามขั้นตอนนั้นได้เฉพาะเมื่อกฎหมายหรือระเบียบให้ทำได้" in words(answer.text)
    assert html.fromstring(admin.get(order.partition("#")[0]).text).xpath('//details[@id="order"]/@open')

    preview = skip_step(drafting, run, "sign_submission", basis=BASIS)

    assert "แผนฉบับที่ 1 จะส่งถึงส่วนกลางทันที โดยไม่มีการลงนาม" in preview
    assert re.search(r"เอกสารที่ยังขาด[^:]*: [^:]*รายงานผลการสำรวจ", preview)
    drafting.engine.work()
    skip(drafting, CYCLE, "screen")
    with drafting.engine.reading() as read:
        (before_the_next,) = build_dossiers(read.session, {LAMPANG: 2}, "governor", {})
    assert before_the_next.changes is not None
    assert not before_the_next.changes.by_invitation
    with drafting.app.test_request_context():
        told = words(
            get_template_attribute("plans/_dossier.html", "whole")(
                before_the_next, {"objection": "", "explanation": ""}
            )
        )
    assert f"เทียบกับฉบับที่ 1 ซึ่งไม่มีผู้ใดพิจารณา (ทีมบูรณาการกลาง: {BOTH})" in told
