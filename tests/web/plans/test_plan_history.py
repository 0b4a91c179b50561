"""A plan's history reports exactly the events that occurred."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.form_values import split_into_points
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import EditionCannotAnswer
from saanphaen.workflows.plans.queries import remarks_of_unit
from tests.acceptance.story import LETTER, MEETING
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import NESDC, Product

PLANNER, GOVERNOR, OFFICE = "province_strategy@TH-52", "governor@TH-52", "cluster_office@NU1"
INPUT = {"projects": "เส้นทางเชื่อมสองจังหวัด", "summary": "ประโยชน์ร่วม"}


@pytest.fixture
def bodies(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(sqlite_url, tmp_path)
    yield ReviewStory(product, tmp_path / "files")
    product.close()


def read(bodies: ReviewStory, office: str, address: str, part: str = "//main") -> str:
    page = bodies.browser(office).get(address)
    assert page.status_code == 200
    return " ".join(" ".join(one.text_content() for one in html.fromstring(page.text).xpath(part)).split())


def test_no_revision_promises_no_review_and_its_receipt_is_no_decision(bodies: ReviewStory) -> None:
    plan = f"/plans/{bodies.open_cycle('TH-52')}/TH-52"
    bodies.do("decide_review", MEETING, "no_change", unit="TH-52", comment="ไม่มีเหตุ")

    assert "ขั้นต่อไป" not in read(bodies, PLANNER, plan)
    assert read(bodies, PLANNER, plan, '//li[contains(@class, "is-upcoming")]') == ""

    bodies.do("sign_unchanged", LETTER, "sign", unit="TH-52")
    bodies.engine.run_due()

    for address in (f"{plan}?tab=history", "/notifications"):
        assert "ระบบบันทึกการรับหนังสือแจ้งไม่ทบทวนแผน" in read(bodies, PLANNER, address)
        assert "ทีมบูรณาการกลาง" not in read(bodies, PLANNER, address)
    assert "ทีมบูรณาการกลาง" not in read(bodies, NESDC, f"/cycles/{bodies.cycle}/decisions", "//*[@data-meeting]")


def test_a_returned_plan_shows_every_reason_its_circular_and_what_can_answer_a_remark(bodies: ReviewStory) -> None:
    plan = f"/plans/{bodies.open_cycle('TH-52')}/TH-52"
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.body("regional_review", "disagree", TH_52={"comment": "ซ้ำกับแผนภาค"})
    bodies.body("policy_resolution", "return", TH_52={"comment": "ขาดค่าฐาน"})

    task = f"/tasks/{bodies.task('correct', 'TH-52').id}"
    assert "“ซ้ำกับแผนภาค”" in read(bodies, PLANNER, task, '//*[contains(@class, "edition-decision")]')
    history = read(bodies, PLANNER, task, '//ol[@class="timeline"]')
    assert "เสนอต่อโดยไม่เห็นด้วย “ซ้ำกับแผนภาค”" in history
    assert "ได้รับคำตอบ: รอผลพิจารณา" not in history
    assert "ขาดค่าฐาน" in read(bodies, PLANNER, plan, '//*[@data-concerns][following::ol[@class="path"]]')

    bodies.do("correct", {"edition": bodies.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    bodies.do("sign_submission", LETTER, "sign", unit="TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.body("policy_resolution", "approve")
    bodies.body("cabinet_resolution", "approve_with_observations", TH_52={"observations": "๑. เพิ่ม\nค่าฐาน\n๒. ลดงบ"})
    circular = bodies.do("circulate", LETTER | {"document_number": "นร 1112/ว 4471"})

    for address in (f"{plan}?tab=history", f"/cycles/{bodies.cycle}/decisions"):
        assert "หนังสือเวียนที่ นร 1112/ว 4471" in read(bodies, PLANNER, address, "//main//ol")
    assert f"/tasks/{circular.id}" in bodies.browser(NESDC).get("/tasks?tab=done&q=ว ๔๔๗๑").text
    with bodies.engine.reading() as reading:
        remarks = remarks_of_unit(reading.session, "TH-52")
    assert [one.text for one in remarks] == ["๑. เพิ่ม ค่าฐาน", "๒. ลดงบ"]
    assert read(bodies, PLANNER, f"{plan}?tab=remarks", '//select[@name="edition"]') == ""
    for edition in (1, 2):
        sent = {"edition": str(edition), "answer": "หน้า 42"}
        refused = bodies.browser(PLANNER).post(f"{plan}/remarks/{remarks[0].id}/close", sent)
        assert (refused.status_code, ">หน้า 42</textarea>" in refused.text) == (422, True)
        with pytest.raises(EditionCannotAnswer), bodies.engine.unit_of_work() as uow:
            commands.close_remark(uow, remarks[0].id, plan_key=bodies.key("TH-52"), edition=edition, proof="ก")


def test_a_province_hears_that_its_cluster_has_closed_and_has_no_days_left_on_the_board(bodies: ReviewStory) -> None:
    cycle = bodies.open_cycle("NU1", "TH-50", "TH-52")
    bodies.do("decide_review", MEETING, "revise", unit="NU1")
    bodies.do("cluster_input", INPUT, unit="TH-50")
    bodies.do("close_gathering", {}, unit="NU1")

    told = "ปิดรับข้อมูลแล้ว โดยยังไม่มีข้อมูลของจังหวัดท่าน"
    assert [told in read(bodies, one, "/notifications") for one in (PLANNER, "province_strategy@TH-50")] == [
        True,
        False,
    ]
    cell = read(bodies, NESDC, f"/cycles/{cycle}/steps", "//td[contains(@class, 'cell-closed')]")
    assert cell == "กลุ่มจังหวัดปิดรับแล้ว ส่งเป็นข้อมูลเพิ่มเติมได้"


def test_an_input_just_after_the_cut_off_is_late_everywhere(bodies: ReviewStory) -> None:
    plans = f"/plans/{bodies.open_cycle('NU1', 'TH-50', 'TH-52')}"
    bodies.do("decide_review", MEETING, "revise", unit="NU1")
    bodies.do("cluster_input", INPUT, unit="TH-50")
    waiting = read(bodies, OFFICE, "/tasks?tab=waiting")
    assert "รอผู้อื่น 1" in waiting
    assert ("จังหวัดลำปาง" in waiting, "จังหวัดเชียงใหม่" in waiting) == (True, False)

    due = bodies.task("cluster_input", "TH-52").due_at
    assert due is not None
    bodies.clock.advance(seconds=(due + dt.timedelta(minutes=1) - bodies.clock.now()).total_seconds())
    bodies.pass_days(0)
    bodies.engine.run_due()
    bodies.do("cluster_input", INPUT, unit="TH-52")

    assert "ทันกำหนด" not in read(bodies, PLANNER, f"{plans}/TH-52?tab=dates", "//table")
    history = read(bodies, OFFICE, f"{plans}/NU1?tab=history")
    assert "ปิดรับข้อมูล โดยยังไม่ได้รับข้อมูลของจังหวัดลำปาง" in history
    assert "ได้รับข้อมูลของจังหวัดลำปาง · หลังวันปิดรับข้อมูล" in history
    assert "ได้รับข้อมูลของจังหวัดเชียงใหม่ ·" not in history
    assert "ได้รับข้อมูลของจังหวัดเชียงใหม่" in history


def test_who_signs_after_the_position_has_ended_is_told_so(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-52")
    bodies.do("decide_review", MEETING, "no_change", unit="TH-52", comment="ไม่มีเหตุ")
    task, browser = bodies.task("sign_unchanged", "TH-52"), bodies.browser(GOVERNOR)
    page = html.fromstring(browser.get(f"/tasks/{task.id}").text)
    assert page.xpath("normalize-space(//*[@data-covering])").startswith("หนังสือจะลงวันที่ที่ท่านลงนาม")
    token = page.xpath('//input[@name="csrf_token"]/@value')[0]
    with bodies.engine.unit_of_work() as uow:
        for held in uow.session.scalars(
            select(PositionAppointment).where(
                PositionAppointment.position == GOVERNOR, PositionAppointment.valid_to.is_(None)
            )
        ):
            end_appointment(uow.session, held.id, end=uow.now, reason="ย้าย", actor=SYSTEM)

    answer = browser.post(f"/tasks/{task.id}/complete", {"csrf_token": token, "v:comment": "ลงนามตามมติที่ประชุมแล้ว"})

    assert answer.status_code == 401
    assert "ตำแหน่งของท่านสิ้นสุดลง" in answer.text
    assert "ลงนามตามมติที่ประชุมแล้ว" in answer.text
    assert "data-session-ended" not in answer.text


@pytest.mark.parametrize(
    ("typed", "points"),
    [
        ("ก\nข", ["ก", "ข"]),
        ("1) ก\n1.1 ย่อย\n- อีก\n2) ข", ["1) ก\n1.1 ย่อย\n- อีก", "2) ข"]),
        ("ข้อ ๑ งบ\n2.5 ล้านบาท\nข้อ ๒ ข", ["ข้อ ๑ งบ 2.5 ล้านบาท", "ข้อ ๒ ข"]),
        ("- ก\nต่อ\n• ข", ["ก ต่อ", "ข"]),
    ],
)
def test_a_point_runs_until_the_next_number_or_bullet(typed: str, points: list[str]) -> None:
    assert split_into_points(typed) == points == split_into_points("\n".join(points))
