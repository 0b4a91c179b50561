"""What units and the desk get and read after a postponement, a rejection, a closing and an announcement."""

from __future__ import annotations

import datetime as dt

from tests.acceptance.story import LETTER
from tests.support.bodies import Bodies, fields_of
from tests.support.product import NESDC
from tests.web.test_postponed_and_returned import BY_19_MARCH, DOUBT, PLANNER, region_says
from tests.web.test_what_bodies_record import WHY, bodies, correct, corrections, recall, screened, text_of
from workflows.calendar import day_of
from workflows.notifications import MessageKind, Notice, mark_all_read, notify
from workflows.notifications.messages import overtake_arrivals

__all__ = ["bodies"]

ANSWERING = "ชี้แจงก่อนการประชุมครั้งถัดไป"


def due_day(bodies: Bodies) -> dt.date | None:
    due = bodies.task("answer_postponement", "TH-52").due_at
    return day_of(due) if due else None


def test_the_answer_to_a_postponement_is_a_task_on_the_bodys_date_beside_its_next_meeting(bodies: Bodies) -> None:
    screened(bodies)
    first, unit, desk = bodies.task("regional_review"), bodies.browser(PLANNER), bodies.browser(NESDC)
    region_says(bodies, "defer", BY_19_MARCH)
    meeting, cycle = bodies.task("regional_review"), f"/cycles/{bodies.cycle}"

    assert due_day(bodies) == dt.date(2026, 3, 19)
    headline = text_of(unit.get(f"/plans/{bodies.key('TH-52')}").text, "//p[contains(@class, 'answer')]")
    assert [one in headline for one in (ANSWERING, "19 มีนาคม 2569", "อ.ก.น.บ.")] == [True] * 3
    owed = "รอ: หน่วยงานชี้แจงแผนที่เลื่อนการพิจารณา (1 แผน) · ลำปาง"
    assert owed in desk.get(cycle).text
    assert ANSWERING in unit.get("/deadlines?show=all").text
    assert DOUBT in text_of(desk.get(f"{cycle}/remarks").text, "//*[@data-remarks]")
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
    assert DOUBT not in desk.get(f"{cycle}/remarks").text


def test_a_meeting_ends_the_unanswered_task_and_the_announcement_names_the_remark(bodies: Bodies) -> None:
    screened(bodies)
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


def test_a_rejection_is_called_so_everywhere_and_its_end_is_asked_about(bodies: Bodies) -> None:
    screened(bodies)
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
    history = text_of(page, "//*[starts-with(@id, 'panel-history')]")
    assert history.index("คณะรัฐมนตรี · ไม่เห็นชอบ") < history.index(WHY["v:reason"]) < history.index("ก.น.บ. · เห็นชอบ")

    asked = bodies.send(task, {"v:outcome": "end", "v:comment": "จะเสนอในรอบหน้า"})
    assert (asked.status_code, bodies.task("answer_rejection", "TH-52").id) == (200, task.id)
    assert "แผนจะยุติในรอบนี้" in text_of(asked.text, "//*[@class='preview']")
    assert bodies.post(task, "/complete", fields_of(asked)).status_code == 303

    plan = unit.get(f"/plans/{bodies.key('TH-52')}").text
    assert "ไม่เห็นชอบ คณะรัฐมนตรี" in text_of(plan, "//*[@id='stage-review']")
    assert text_of(plan, "//p[@class='answer is-late']").endswith("เหตุผล: ขัดกับแผนชาติ")
    board = bodies.browser(NESDC).get(f"/cycles/{bodies.cycle}").text
    assert text_of(board, "//td[contains(@class, 'cell-rejected')]") == "ไม่เห็นชอบ คณะรัฐมนตรี"


def test_a_unit_is_told_that_the_intake_was_closed_without_its_plan(bodies: Bodies) -> None:
    bodies.to_review("TH-50")
    bodies.do("screen", {}, "approve", plan="TH-50")
    bodies.do("close_intake", {}, "close")
    unit, told = bodies.browser(PLANNER), "สศช. ปิดรับแผนชุดนี้แล้ว โดยยังไม่มีแผนของจังหวัดลำปาง"
    assert told in unit.get("/notifications").text
    assert "ปิดรับแผนชุดนี้" not in bodies.browser("province_strategy@TH-50").get("/notifications").text


def test_a_new_task_that_still_waits_is_labelled_with_its_own_plan(bodies: Bodies) -> None:
    desk, own = bodies.product.holder(NESDC).actor.id, bodies.key("TH-52")
    with bodies.engine.unit_of_work() as uow:
        mark_all_read(uow.session, desk, now=uow.now)
        for task, key in ((901, own), (902, bodies.key("TH-50"))):
            facts = {"task_id": task, "name": "รวมรายการ", "business_key": key}
            notify(uow.session, [Notice(person_id=desk, kind=MessageKind.NEW_TASK, key=key, facts=facts)], now=uow.now)
        overtake_arrivals(uow.session, [902], now=uow.now)

    line = text_of(bodies.browser(NESDC).get("/notifications").text, "(//li[contains(@class, 'note-row')])[1]")

    assert ("งานใหม่: รวมรายการ" in line, "ลำปาง" in line, "เชียงใหม่" in line) == (True, True, False)
