"""Around the review intake, a plan shows whom it waits for, the due date and its unaltered remarks."""

from __future__ import annotations

import datetime as dt
import json

from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM, Task
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.messages import mark_all_read
from saanphaen.workflows.plans.models import CycleDue, Document, PlanStep
from saanphaen.workflows.plans.queries.remarks import remarks_for_plans, remarks_of_unit
from saanphaen.workflows.plans.tracking.plan_status import is_overdue
from tests.acceptance.story import LETTER
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import bodies, correct, corrections, once_screened
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]

POINTS = ["๑. เพิ่มแบบ จ.1", "๒. ปรับตัวชี้วัด\n๒.๑ ด้านท่องเที่ยว\n๒.๒ ด้านเกษตร", "๓. ทบทวนงบประมาณ"]
LATER = "//tr[contains(., 'ไปอยู่ในชุดถัดไป')]"


def test_the_desk_reads_whose_turn_and_line_it_is_and_that_the_intake_has_closed_by_itself(bodies: ReviewStory) -> None:
    bodies.to_review("TH-50")
    bodies.do("screen", {}, "approve", plan="TH-50")
    closing = bodies.task("close_intake")

    def later() -> str:
        return text_of(bodies.send(closing, {"v:outcome": "close"}).text, LATER).split("ไปอยู่ในชุดถัดไป ")[1]

    def history(task: Task) -> list[str]:
        lines = html.fromstring(bodies.page(task).text).xpath("//ol[@class='timeline']/li/div[1]")
        return [line.text_content() for line in reversed(lines)]

    assert later().startswith("เพราะยังไม่ส่งแผน หน่วยงานต้องส่งภายใน ")
    bodies.to_review("TH-52")
    assert later() == "เพราะส่งแล้วแต่ยังรอกลั่นกรอง"
    bodies.do("screen", {}, "return", plan="TH-52", comment="ไม่ครบ")
    due = bodies.task("correct", "TH-52").due_at
    assert due is not None
    assert later().startswith(f"เพราะถูกส่งกลับแก้ไข หน่วยงานต้องส่งภายใน {day_of(due).day} มี.ค. 69")
    bodies.do("correct", {"edition": bodies.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    bodies.do("sign_submission", LETTER, "sign", unit="TH-52")

    screening = bodies.task("screen")
    own = history(screening)
    assert [line for line in own if "ลำปาง" not in line] == []
    assert [sum(line.startswith(act) for line in own) for act in ("ได้รับคำตอบ: รับแผน", "เสร็จแล้ว")] == [2, 1]
    arrivals = [line for line in history(closing) if line.startswith("ได้รับคำตอบ: รับแผน")]
    assert [("ลำปาง" in line, "เชียงใหม่" in line) for line in arrivals] == [(True, False)] * 2 + [(False, True)]
    assert "ต้องระบุเมื่อเลือก: ขอให้แก้ไข" in text_of(
        bodies.page(screening).text, "//*[label[contains(., 'เหตุผลหรือความเห็น')]]"
    )

    bodies.clock.advance(minutes=1)
    bodies.do("screen", {}, "approve", plan="TH-52")
    with bodies.engine.unit_of_work(SYSTEM) as uow:  # an unread result of the same moment would stand for it
        mark_all_read(uow.session, bodies.product.holder(NESDC).actor.id, now=uow.now)
    bodies.engine.run_due()
    told = text_of(bodies.browser(NESDC).get("/notifications").text, "//main")
    assert "งาน “ปิดรับแผนชุดนี้” ปิดเองแล้ว เพราะได้รับแผนครบ" in told
    assert "ยกเลิกแล้ว" not in told
    assert [line for line in history(screening) if "ลำปาง" not in line] == []


def test_a_screened_plan_waits_for_the_desk_until_the_intake_is_closed(bodies: ReviewStory) -> None:
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    desk = bodies.browser(NESDC)

    def said() -> list[str]:
        page = text_of(desk.get(f"/plans/{bodies.key('TH-52')}").text, "//main")
        return [page, text_of(desk.get("/plans").text, "//tr[contains(th/a, 'ลำปาง')]")]

    assert [("“ปิดรับแผนชุดนี้”" in one, "“อ.ก.น.บ. ภาคพิจารณา”" in one) for one in said()] == [(True, False)] * 2
    assert "สศช." in said()[1]
    with bodies.engine.unit_of_work(SYSTEM) as uow:
        late = select(Document.unit).where(is_overdue(uow.now), Document.unit == "TH-52")
        assert uow.session.scalar(late) is None
        uow.session.execute(
            update(PlanStep).where(PlanStep.element_id == "close_intake").values(due=uow.now - dt.timedelta(1))
        )
        assert uow.session.scalar(late) == "TH-52"
    bodies.do("close_intake", {}, "close")
    assert [("“ปิดรับแผนชุดนี้”" in one, "“อ.ก.น.บ. ภาคพิจารณา”" in one) for one in said()] == [(False, True)] * 2


def test_a_returned_plan_keeps_its_date_at_the_closing_and_its_remarks_in_the_form(bodies: ReviewStory) -> None:
    bodies.to_review("TH-50")
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-50")
    said = {"fix_by": dt.date(2026, 3, 19), "observations": "\n".join(POINTS)}
    bodies.do("screen", said, "return", plan="TH-52", comment="ไม่ครบ")

    asked = bodies.send(bodies.task("close_intake"), {"v:outcome": "close"})
    assert "ส่งกลับแก้ไข หน่วยงานต้องส่งภายใน 19 มี.ค. 69" in text_of(asked.text, LATER)

    task = bodies.task("correct", "TH-52")
    bodies.post(task, "/claim", {})
    page = bodies.page(task)
    boxes = html.fromstring(page.text).xpath("//*[@data-conditional][contains(., 'ข้อสังเกตที่ต้องตอบในฉบับนี้')]/@id")
    saved = bodies.post(task, "/draft", fields_of(page))
    assert boxes
    assert not set(boxes) & set(json.loads(saved.headers["HX-Trigger"])["draft-saved"]["hidden"])
    shown = html.fromstring(page.text).xpath("//*[@data-remarks]//*[@class='typed']")
    assert POINTS[1] in [item.text_content() for item in shown]


@once_screened
def test_a_corrected_remark_keeps_its_place_and_its_sub_points(bodies: ReviewStory) -> None:
    first = "\n".join(POINTS).replace("เกษตร", "ประมง")
    region = bodies.decide("regional_review", "agree", "approve_with_observations", observations=first)

    assert correct(bodies, region, corrections(bodies, region)[1], {"v:observations": "\n".join(POINTS)}) == 303

    with bodies.engine.reading() as read:
        assert [one.text for one in remarks_of_unit(read.session, "TH-52")] == POINTS
        (plan,) = remarks_for_plans(read.session, [bodies.key("TH-52")])
    assert [one.remark.text for one in plan.remarks] == POINTS
    listed = html.fromstring(bodies.page(region).text).xpath("//*[@data-recorded]//li[not(.//li)]")
    assert POINTS[1] in [item.text_content().strip() for item in listed]


def test_a_cluster_whose_intake_is_overdue_is_late_in_the_list_as_on_the_board(bodies: ReviewStory) -> None:
    cycle = bodies.open_cycle("NU1", year=2569)
    later = bodies.clock.now() + dt.timedelta(days=999)

    def late(now: dt.datetime) -> bool:
        with bodies.engine.reading() as read:
            return read.session.scalar(select(Document.id).where(is_overdue(now), Document.unit == "NU1")) is not None

    with bodies.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(PlanStep).values(due=later))
        dates = update(CycleDue).where(CycleDue.step == "cluster_inputs")
        uow.session.execute(dates.values(due=uow.now + dt.timedelta(minutes=1)))
    assert not late(bodies.clock.now())
    bodies.pass_days(1)

    for address in ("/plans?state=late", f"/cycles/{cycle}?state=late"):
        assert f'href="/plans/{cycle}/NU1"' in bodies.browser(NESDC).get(address).text
    with bodies.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(Document).values(inputs_closed_at=uow.now))
    assert not late(bodies.clock.now())
