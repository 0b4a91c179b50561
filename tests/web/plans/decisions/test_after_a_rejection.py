"""The plan page, board and audit report show rejections and vacant positions."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.workflows.deadlines.overview.board_stages import column_of
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.queries import CellState, plan_page
from saanphaen.workflows.plans.queries.board import board
from tests.acceptance.story import LETTER
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import BY_19_MARCH, DOUBT, PLANNER, bodies, once_screened, region_says
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]


@once_screened
def test_a_rejection_and_its_objection_are_told_on_the_page_the_board_and_the_report(bodies: ReviewStory) -> None:
    region_says(bodies, "defer", BY_19_MARCH)
    bodies.clock.advance(minutes=1)
    task = bodies.task("answer_postponement", "TH-52")
    (row,) = (name[:-3] for name in fields_of(bodies.page(task)) if name.endswith(":how"))
    bodies.send(task, {f"{row}how": "answered", f"{row}proof": "งบจากแผนภาค"})
    bodies.clock.advance(minutes=1)
    bodies.body("regional_review", "agree")
    for _ in range(bodies.open().count("policy_resolution")):
        bodies.body("policy_resolution", "agree")
    for _ in range(bodies.open().count("cabinet_resolution")):
        bodies.body("cabinet_resolution", "reject", TH_50={"comment": "ซ้ำซ้อน"}, TH_52={"comment": "ขัดกับแผนชาติ"})
    unit, key = bodies.browser(PLANNER), bodies.key("TH-52")
    due = bodies.task("answer_rejection", "TH-52").due_at

    with bodies.engine.unit_of_work() as uow:
        page = plan_page(uow.session, key, now=uow.now, working_days=lambda *_: 9)
        rows = board(uow.session, bodies.cycle, now=uow.now, working_days=lambda *_: 9).rows
    assert [(one.code, one.runs_until) for one in page.stages if one.state == "current"] == [("review", due)]
    (line,) = (one for one in rows if one.unit == "TH-52")
    assert [(one.stage, one.due, one.state) for one in line.active] == [("review", due, CellState.ON_TIME)]
    assert {column_of(one, "answer_rejection") for one in ("provincial-plan", "cluster-plan")} == {"review"}
    shown = unit.get(f"/plans/{key}").text
    assert text_of(shown, "//li[@aria-current='step']").startswith("ส่วนกลางพิจารณา")
    assert "data-objection" not in shown

    bodies.clock.advance(minutes=7)
    bodies.do("answer_rejection", {}, "revise", unit="TH-50")
    revising = bodies.browser(NESDC).get(f"/plans/{bodies.key('TH-50')}").text
    assert text_of(revising, "//li[@aria-current='step']").startswith("ยกร่าง")
    assert "ภายใน" not in text_of(revising, "//*[@id='stage-review']")

    bodies.do("answer_rejection", {}, "object", unit="TH-52", comment="เป็นคนละพื้นที่")
    with bodies.engine.unit_of_work() as uow:
        assert [one.since for one in plan_page(uow.session, key, now=uow.now, working_days=lambda *_: 9).pending] == [
            uow.now
        ]
    told = text_of(unit.get(f"/plans/{key}").text, "//*[@data-objection]")
    assert told.startswith("หน่วยงานส่งคำขอให้ทบทวนมติไม่เห็นชอบของคณะรัฐมนตรีแล้วเมื่อวันที่ ")
    assert told.endswith("เป็นคนละพื้นที่")

    bodies.clock.advance(minutes=1)
    bodies.body("cabinet_resolution", "approve")
    assert "data-objection" not in unit.get(f"/plans/{key}").text
    bodies.do("circulate", LETTER)
    report = bodies.browser("auditor@TH").get(f"/audit/plans/{key}").text
    said = text_of(report, "//*[@aria-labelledby='decisions-title']")
    order = [DOUBT, "“งบจากแผนภาค”", "ขัดกับแผนชาติ", "ขอให้ทบทวนมติ “เป็นคนละพื้นที่”", "คณะรัฐมนตรี อนุมัติ", "หนังสือเวียน"]
    assert sorted(order, key=said.index) == order


def test_a_plan_that_waits_for_a_vacant_position_says_whom_to_ask(bodies: ReviewStory) -> None:
    desk, address = bodies.browser(NESDC), f"/plans/{bodies.key('TH-52')}"
    assert "data-vacant" not in desk.get(address).text
    (position,) = bodies.task("decide_review", "TH-52").candidate_groups
    with bodies.engine.unit_of_work() as uow:
        for holding in uow.session.scalars(select(PositionAppointment).where(PositionAppointment.position == position)):
            holding.valid_to = uow.now - dt.timedelta(seconds=1)
        administrator = min(one.name for one in holders_of(uow.session, ADMIN, uow.now))

    told = text_of(desk.get(address).text, "//*[@data-vacant]")

    assert f"{administrator} (ผู้ดูแลระบบ" in told
    own = text_of(bodies.browser(ADMIN).get(address).text, "//*[@data-vacant]")
    assert ("ได้เองในฐานะผู้ดูแลระบบ" in own, "โปรดติดต่อ" in own) == (True, False)
