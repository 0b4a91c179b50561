"""A process change is drawn, validated, tested, compared, approved, migrated to and undone, in Chromium."""

from __future__ import annotations

import json

from playwright.sync_api import Page, expect

from saanphaen.engine import DiagramSteps
from tests.support.engine.bpmn import process
from tests.support.pages.browser import assert_accessible, sign_in
from tests.support.pages.diagram_editor import LATIN, MIDDLE, NOT_OURS, has_room, open_more
from tests.support.web import DECIDE_FORM, GOVERNOR, PLANNERS, Office

IMPACT = "กระทบเรื่องที่กำลังดำเนินการ 3 เรื่อง"
APPEND = """(type) => {
  const { modeler } = window.saanphaenEditor;
  const before = modeler.get("elementRegistry").get("write");
  const step = modeler.get("autoPlace").append(before, modeler.get("elementFactory").createShape({ type }));
  modeler.get("selection").select(step);
}"""
FLOW = """() => window.saanphaenEditor.modeler.get("elementRegistry").get("write").outgoing[0].id"""


def _what_is_drawn_is_checked_at_once(page: Page) -> None:
    page.evaluate(APPEND, "bpmn:CallActivity")
    expect(page.locator(".finding.is-refusing").first).to_be_visible()  # it calls nothing yet, says the server
    page.get_by_role("button", name="เลิกทำ").click()
    expect(page.locator(".finding.is-refusing")).to_have_count(0)


def _draw_a_step(page: Page) -> None:
    """Put a task between two others with the mouse, and say on the panel who does it until when."""
    x, y = page.evaluate(MIDDLE, page.evaluate(FLOW))
    page.locator("[data-action='create.user-task']").click()
    page.mouse.move(x - 20, y, steps=3)
    page.mouse.move(x, y, steps=3)
    page.mouse.click(x, y)
    page.keyboard.type("ตรวจทาน")
    page.keyboard.press("Enter")
    assert has_room(page)
    page.get_by_label("บทบาท").select_option(label="ผู้ว่าราชการจังหวัด")
    page.get_by_label("แบบฟอร์ม").select_option("decide")
    page.locator("#bio-properties-panel-due-kind").select_option(label="นับวันทำการจากวันที่เริ่มงาน")
    expect(page.locator("[data-save-state]")).to_have_attribute("data-state", "saved")


def _look_at_the_test_run(page: Page) -> None:
    diagram_variables = {"due"}  # The start form asks for it, and the diagram gives it no label.
    assert set(page.locator("main").evaluate(LATIN)) - NOT_OURS - diagram_variables == set()
    assert_accessible(page, "trial")


def _try_out(page: Page) -> None:
    """Play the draft to its end, and keep that as a scenario."""
    page.get_by_role("link", name="ทดลองกระบวนการ").click()
    page.get_by_label("ชื่อที่ใช้ในแผนภาพ").fill("unit")
    page.get_by_label("ชนิด").select_option("text")
    page.get_by_label("ค่า").fill("TH-52")
    _look_at_the_test_run(page)
    page.get_by_role("button", name="เริ่มทดลอง").click()
    expect(page.locator("[data-diagram][data-state=ready]")).to_be_visible()
    _look_at_the_test_run(page)
    page.get_by_role("link", name="ตอบงานนี้").click()
    _look_at_the_test_run(page)
    page.get_by_role("button", name="เห็นชอบ", exact=True).click()
    expect(page.get_by_text("ดำเนินการ “ยกร่าง” แล้ว")).to_be_visible()
    page.get_by_role("button", name="ดำเนินการต่อจนจบด้วยคำตอบตัวอย่าง").click()
    expect(page.get_by_text("กระบวนการสิ้นสุดใน")).to_be_visible()
    expect(page.get_by_text("ดำเนินการ “ตรวจทาน” แล้ว", exact=True)).to_be_visible()
    assert_accessible(page, "trial-ended")
    page.get_by_label("ชื่อสถานการณ์ทดสอบที่จะเก็บ").fill("เห็นชอบทุกขั้น")
    page.get_by_role("button", name="เก็บสถานการณ์ทดสอบ").click()


def _versions(office: Office) -> list[str]:
    with office.engine.reading() as read:
        return [found.bundle_hash for found in read.deployments.find(process_id="plan")]


def test_a_change_goes_the_whole_path_and_back(desk: Page, other_desk: Page, address: str, office: Office) -> None:
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    sign_in(other_desk, address, "วนิดา พรหมมา")
    plan = process("plan", "จัดทำแผน").start()
    plan.user_task("write", name="ยกร่าง", groups=PLANNERS, form="decide", due='=get or else(due, "2026-12-01")')
    plan.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end()
    files = {**plan.file(), "decide.form": json.dumps(DECIDE_FORM).encode()}
    version = office.engine.deploy(files).definitions[0].id
    runs = [office.engine.start("plan", {"due": "2026-12-01"}, f"plan:{number}").id for number in range(3)]
    sign_in(desk, address, "ผู้ดูแล ระบบ")

    desk.goto(f"{address}/processes/{version}")
    desk.get_by_role("button", name="แก้ไขกระบวนการนี้").click()
    desk.wait_for_selector("[data-editor][data-state=ready]")
    expect(desk.locator("[data-problems]")).to_contain_text("ไม่มีสิ่งที่ต้องแก้", use_inner_text=True)
    open_more(desk)
    desk.get_by_role("button", name="รูปทรงและคุณสมบัติ").click()
    _what_is_drawn_is_checked_at_once(desk)
    _draw_a_step(desk)  # and the check finds nothing to mend
    expect(desk.locator(".finding.is-refusing")).to_have_count(0)
    with office.engine.reading() as read:
        kept = DiagramSteps(read.drafts.files(read.drafts.find()[0].id)["plan.bpmn"]).steps()
    _start, write, check, _sign, _end = kept
    assert [[way.target for way in step.ways] for step in (write, check)] == [[check.id], ["sign"]]
    assert (check.settings["role"], check.settings["due"]) == ('="governor@" + unit', '="working-days:5"')
    desk.goto(desk.url.partition("/edit")[0])
    draft = desk.url
    expect(desk.get_by_text("เพิ่มขั้นตอน “ตรวจทาน”")).to_be_visible()
    _try_out(desk)

    desk.goto(draft)
    desk.get_by_label("เปลี่ยนอะไร เพราะอะไร").fill("ให้มีผู้ตรวจทานก่อนลงนาม")
    desk.get_by_role("button", name="เสนอให้ผู้ดูแลระบบอีกคนพิจารณา").click()
    expect(desk.get_by_text("ต้องให้ผู้ดูแลระบบอีกคนอนุมัติ")).to_be_visible()
    other_desk.goto(draft)
    expect(other_desk.locator("#impact")).to_contain_text(IMPACT)
    assert_accessible(other_desk, "proposal")
    other_desk.get_by_role("button", name="อนุมัติและให้มีผลใช้").click()
    expect(other_desk.get_by_text("มีผลใช้แล้ว")).to_be_visible()

    other_desk.set_viewport_size({"width": 360, "height": 740})
    other_desk.goto(f"{address}/processes/{version}")
    other_desk.get_by_role("link", name="ย้ายเรื่องที่กำลังดำเนินการไปใช้อีกรุ่นหนึ่ง").click()
    expect(other_desk.get_by_text("ย้ายได้ 3 จาก 3 เรื่อง")).to_be_visible()
    other_desk.get_by_label("เหตุผลที่ย้าย").fill("ใช้ขั้นตรวจทานด้วย")
    other_desk.get_by_role("button", name="ย้ายเรื่องที่เลือก").click()
    expect(other_desk.get_by_text("ดำเนินการแล้ว 0 จาก 3 เรื่อง")).to_be_visible()
    office.engine.run_due()  # as a worker does; the page follows by itself
    expect(other_desk.get_by_text("ดำเนินการแล้ว 3 จาก 3 เรื่อง")).to_be_visible()
    assert {office.engine.instance(run).version for run in runs} == {3}
    assert_accessible(other_desk, "moved")

    other_desk.get_by_role("button", name="ถอนการย้ายทั้งหมด").click()
    office.engine.run_due()
    expect(other_desk.get_by_text("ดำเนินการแล้ว 3 จาก 3 เรื่อง")).to_be_visible()
    assert {office.engine.instance(run).version for run in runs} == {2}
    desk.goto(f"{address}/processes")
    desk.get_by_role("table").get_by_role("link", name="จัดทำแผน").first.click()
    desk.get_by_role("link", name="ประวัติและไฟล์").click()
    desk.get_by_label("เพราะอะไร").fill("ยังไม่พร้อมใช้")
    expect(desk.locator("#undone")).to_contain_text("เห็นชอบทุกขั้น")  # the scenario that goes away with the version
    expect(desk.locator("#undone")).to_contain_text("ตัดขั้นตอน “ตรวจทาน”")
    expect(desk.locator("#undone")).to_contain_text("ทำไม่ได้ 3 ขั้นตอน")
    assert_accessible(desk, "way-back")
    desk.get_by_role("button", name="นำรุ่นที่ 2 กลับมาใช้").click()
    other_desk.goto(desk.url)
    expect(other_desk.locator("#impact")).to_contain_text(IMPACT)
    other_desk.get_by_role("button", name="อนุมัติและให้มีผลใช้").click()
    expect(other_desk.get_by_text("มีผลใช้แล้ว")).to_be_visible()
    fourth, third, before, _first = _versions(office)
    assert fourth == before != third
