"""The tasks and messages that follow a postponement, a rejection, a closing and an announcement."""

from __future__ import annotations

import datetime as dt
import re

from sqlalchemy import select

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.plans.review import agendas
from tests.acceptance.story import LETTER
from tests.support.pages.flashed import NOT_DONE, flashed
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import (
    BY_19_MARCH,
    DOUBT,
    PLANNER,
    WHY,
    bodies,
    correct,
    corrections,
    once_screened,
    recall,
    region_says,
)
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]

ANSWERING = "ชี้แจงก่อนการประชุมครั้งถัดไป"


def due_day(bodies: ReviewStory) -> dt.date | None:
    due = bodies.task("answer_postponement", "TH-52").due_at
    return day_of(due) if due else None


@once_screened
def test_the_answer_to_a_postponement_is_a_task_on_the_bodys_date_beside_its_next_meeting(bodies: ReviewStory) -> None:
    first, unit, desk = bodies.task("regional_review"), bodies.browser(PLANNER), bodies.browser(NESDC)
    region_says(bodies, "defer", BY_19_MARCH)
    meeting, cycle = bodies.task("regional_review"), f"/cycles/{bodies.cycle}"

    assert due_day(bodies) == dt.date(2026, 3, 19)
    headline = text_of(unit.get(f"/plans/{bodies.key('TH-52')}").text, "//p[contains(@class, 'answer')]")
    assert [one in headline for one in (ANSWERING, "19 มีนาคม 2569", "อ.ก.น.บ.")] == [True] * 3
    owed = "รอ: หน่วยงานชี้แจงแผนที่เลื่อนการพิจารณา (1 แผน) · ลำปาง"
    assert owed in desk.get(cycle).text
    assert ANSWERING in unit.get("/deadlines?show=all").text
    assert DOUBT in text_of(desk.get(f"{cycle}/decisions?show=remarks").text, "//*[@data-remarks]")
    assert f"{DOUBT} ยังไม่ได้ตอบ" in text_of(desk.get(f"{cycle}/decisions").text, "//main")

    assert correct(bodies, first, corrections(bodies, first)[1], {"v:fix_by:day": "26"}) == 303
    assert due_day(bodies) == dt.date(2026, 3, 26)

    task = bodies.task("answer_postponement", "TH-52")
    (row,) = (name[:-3] for name in fields_of(bodies.page(task)) if name.endswith(":how"))
    assert bodies.send(task, {}).status_code == 422
    assert bodies.send(task, {f"{row}how": "answered", f"{row}proof": "งบจากแผนภาค"}).status_code == 303
    assert "อ.ก.น.บ." in text_of(unit.get("/notifications").text, "//*[@id='messages']")
    assert owed not in desk.get(cycle).text
    assert text_of(bodies.page(meeting).text, "//*[@data-remarks]//li").endswith("งบจากแผนภาค")
    assert f"{DOUBT} ตอบแล้ว" in text_of(desk.get(f"{cycle}/decisions").text, "//main")
    assert 'id="remarks"' not in desk.get(f"{cycle}/decisions").text


@once_screened
def test_a_meeting_ends_the_unanswered_task_and_the_announcement_names_the_remark(bodies: ReviewStory) -> None:
    region_says(bodies, "defer", BY_19_MARCH)
    bodies.body("policy_resolution", "agree")
    task = bodies.decide("cabinet_resolution", "approve")
    told = text_of(bodies.browser(task.candidate_groups[0]).get("/", follow_redirects=True).text, "//*[@id='messages']")
    assert ("ออกหนังสือแจ้งมติ" in told, "ลำปาง" in told) == (True, False)
    bodies.do("circulate", LETTER)

    bodies.body("regional_review", "agree")
    assert "answer_postponement" not in bodies.open("TH-52")
    bodies.body("policy_resolution", "agree")
    bodies.body("cabinet_resolution", "approve")
    bodies.do("circulate", LETTER)
    bodies.do("announce", {"announced_on": bodies.product.day(), "url": "https://example.go.th"}, unit="TH-52")

    assert f"ยังมีข้อสังเกตค้างอยู่ 1 ข้อ: “{DOUBT}”" in bodies.browser(NESDC).get("/notifications").text


@once_screened
def test_a_rejection_is_called_so_everywhere_and_its_end_is_asked_about(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")
    first = bodies.decide("cabinet_resolution", "approve", "approve")
    bodies.clock.advance(minutes=1)
    recall(bodies, first)
    bodies.clock.advance(minutes=1)
    bodies.body("cabinet_resolution", "reject", TH_52={"decision": "reject", "comment": "ขัดกับแผนชาติ"})
    task, unit = bodies.task("answer_rejection", "TH-52"), bodies.browser(PLANNER)
    bodies.engine.work()

    assert "แผนไม่ได้รับความเห็นชอบ: ตอบมติ" in unit.get("/notifications").text
    page = bodies.page(task).text
    assert "ต้องระบุเมื่อเลือก: ขอให้ทบทวนมติ, ยุติแผนในรอบนี้" in text_of(page, "//form//label")
    history = text_of(page, "//*[@data-activity]")
    assert history.index("คณะรัฐมนตรี · ไม่เห็นชอบ") > history.index(WHY["v:reason"]) > history.index("ก.น.บ. · เห็นชอบ")

    asked = bodies.send(task, {"v:outcome": "end", "v:comment": "จะเสนอในรอบหน้า"})
    assert (asked.status_code, bodies.task("answer_rejection", "TH-52").id) == (200, task.id)
    assert "แผนจะยุติในรอบนี้" in text_of(asked.text, "//*[@class='preview']")
    assert bodies.post(task, "/complete", fields_of(asked)).status_code == 303

    with bodies.engine.reading() as read:
        told = set(
            read.session.scalars(select(Notification.person_id).where(Notification.key.startswith("result:ended:")))
        )
    assert {bodies.product.holder(position).actor.id for position in (NESDC, "province_office_head@TH-52")} <= told
    plan = unit.get(f"/plans/{bodies.key('TH-52')}").text
    assert "ไม่เห็นชอบ คณะรัฐมนตรี" in text_of(plan, "//*[@id='stage-review']")
    assert text_of(plan, "//p[@class='answer is-late']").endswith("เหตุผล: ขัดกับแผนชาติ")
    board = bodies.browser(NESDC).get(f"/cycles/{bodies.cycle}/steps").text
    assert text_of(board, "//*[@data-set-back]").endswith("เหตุผล: ขัดกับแผนชาติ")
    assert text_of(board, "//td[contains(@class, 'cell-rejected')]") == "ไม่เห็นชอบ คณะรัฐมนตรี"


@once_screened
def test_an_objection_is_read_everywhere_and_cabinets_next_result_ends_what_it_had_asked(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")
    desk, cycle = bodies.browser(NESDC), f"/cycles/{bodies.cycle}"
    assert "ทบทวนมติ" not in bodies.task("cabinet_resolution").name
    bodies.body("cabinet_resolution", "reject", TH_50={"comment": "ซ้ำซ้อน"}, TH_52={"comment": "ขัดกับแผนชาติ"})
    assert "ลำปาง · คณะรัฐมนตรี: ไม่เห็นชอบ · เหตุผล: ขัดกับแผนชาติ" in desk.get(cycle).text

    def objects(unit: str, why: str) -> None:
        assert bodies.send(bodies.task("answer_rejection", unit), {"v:outcome": "object", "v:comment": why}).location

    objects("TH-52", "เป็นคนละพื้นที่")
    assert bodies.task("cabinet_resolution").name.endswith(" (หน่วยงานขอให้ทบทวนมติ)")
    bodies.engine.run_due()
    assert "(หน่วยงานขอให้ทบทวนมติ)" in bodies.browser("cabinet@TH").get("/tasks").text
    assert "เหตุผล: ขัดกับแผนชาติ" not in desk.get(cycle).text
    for office in ("governor@TH-52", NESDC, "cluster_office@NU1"):
        assert "เหตุผล: เป็นคนละพื้นที่" in bodies.browser(office).get("/notifications").text
    bodies.body("cabinet_resolution", "reject", TH_52={"comment": "ยืนยันมติเดิม"})
    objects("TH-52", "มีข้อมูลใหม่")
    listed = text_of(desk.get(f"{cycle}/decisions?body=cabinet").text, "//ol[@class='decided apart']/li")
    said = re.findall(r"“(.*?)”", listed)
    assert said == ["ซ้ำซ้อน", "ขัดกับแผนชาติ", "เป็นคนละพื้นที่", "ยืนยันมติเดิม", "มีข้อมูลใหม่"]
    assert listed.count("คำตอบของหน่วยงาน ขอให้ทบทวนมติ") == 2

    bodies.body("cabinet_resolution", "defer", TH_52={"comment": "รอข้อมูล", "observations": f"1. {DOUBT}"})
    assert text_of(desk.get(f"{cycle}/decisions").text, "//li[@class='own-marker']").startswith(f"1. {DOUBT}")
    assert "คณะรัฐมนตรีพิจารณาแผนของจังหวัดลำปาง ผลคือ" in desk.get("/notifications").text
    assert "ก.น.บ. พิจารณาแผนของจังหวัดลำปาง ผลคือ" in desk.get("/notifications").text
    assert bodies.open("TH-52") == ["answer_postponement"]
    objects("TH-50", "ไม่ซ้ำซ้อน")
    task = bodies.task("cabinet_resolution")
    with bodies.engine.unit_of_work(bodies.actor(task)) as uow:
        united, _parts = agendas.merge_agendas(
            uow, task.id, [one.id for one in agendas.parallel_agenda_tasks(uow, task)]
        )
    assert united.name.endswith("(รวม 2 แผน) ขอให้ทบทวนมติ 2 แผน")
    bodies.body("cabinet_resolution", "approve")
    assert (bodies.open("TH-52"), bodies.document("TH-52").state) == ([], "submitted")
    bodies.do("circulate", LETTER)
    assert bodies.open("TH-52") == ["announce"]


def test_a_unit_is_told_that_the_intake_was_closed_without_its_plan(bodies: ReviewStory) -> None:
    bodies.to_review("TH-50")
    bodies.do("screen", {}, "approve", plan="TH-50")
    bodies.do("close_intake", {}, "close")
    unit, told = bodies.browser(PLANNER), "สศช. ปิดรับแผนชุดนี้แล้ว โดยยังไม่มีแผนของจังหวัดลำปาง"
    assert told in unit.get("/notifications").text
    assert "ปิดรับแผนชุดนี้" not in bodies.browser("province_strategy@TH-50").get("/notifications").text


@once_screened
def test_an_unchanged_correction_of_a_decision_is_not_confirmed(bodies: ReviewStory) -> None:
    region = bodies.decide("regional_review", "agree", "agree")
    address = corrections(bodies, region)[0]
    standing = fields_of(bodies.page(region, address), r"decision=\d+")

    secretary = bodies.browser(region.candidate_groups[0])

    messages = flashed(secretary, secretary.post(f"/tasks/{region.id}{address}", standing | WHY))

    assert (messages[-1][0], corrections(bodies, region)[0]) == (NOT_DONE, address)
