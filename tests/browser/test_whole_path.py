"""The whole path of a change in real Chromium: drawn, checked, tried, compared, approved, migrated to, and taken back."""

from __future__ import annotations

import json

from playwright.sync_api import Page, expect

from tests.support.bpmn import process
from tests.support.browser import overflow, sign_in, violations
from tests.support.web import DECIDE_FORM, GOVERNOR, PLANNERS, Office

CENTRE = """(id) => {
  const { modeler } = window.saanphaenEditor;
  const [from, to] = modeler.get("elementRegistry").get(id).waypoints;
  const { x, y, scale } = { ...modeler.get("canvas").viewbox() };
  const box = modeler.get("canvas").getContainer().getBoundingClientRect();
  return [box.x + ((from.x + to.x) / 2 - x) * scale, box.y + ((from.y + to.y) / 2 - y) * scale];
}"""
FLOW = """() => {
  const { modeler } = window.saanphaenEditor;
  const flows = modeler.get("elementRegistry").filter((element) => element.type === "bpmn:SequenceFlow");
  return flows.find((flow) => flow.source.id === "write").id;
}"""


def _look(page: Page) -> None:
    assert violations(page) == []
    assert overflow(page) <= 0


def _draw_a_step(page: Page) -> None:
    """Put a task between two others with the mouse, and say on the panel who does it until when."""
    page.wait_for_selector("[data-editor][data-state=ready]")
    x, y = page.evaluate(CENTRE, page.evaluate(FLOW))
    page.locator("[data-action='create.user-task']").click()
    page.mouse.move(x - 20, y, steps=3)
    page.mouse.move(x, y, steps=3)
    page.mouse.click(x, y)
    page.keyboard.type("ตรวจทาน")
    page.keyboard.press("Enter")
    page.get_by_label("บทบาท").select_option(label="ผู้ว่าราชการจังหวัด")
    page.get_by_label("แบบฟอร์ม").select_option("decide")
    page.locator("#bio-properties-panel-due-kind").select_option(label="นับวันทำการจากวันที่เริ่มงาน")
    expect(page.locator("[data-save-state]")).to_have_attribute("data-state", "saved")


def _try_out(page: Page) -> None:
    """Play the draft to its end, and keep that as a scenario."""
    page.get_by_role("link", name="ทดลองกระบวนการ").click()
    page.get_by_role("button", name="เริ่มทดลอง").click()
    page.get_by_role("button", name="ดำเนินการต่อจนจบด้วยคำตอบตัวอย่าง").click()
    expect(page.get_by_text("กระบวนการสิ้นสุดใน")).to_be_visible()
    expect(page.get_by_text("ดำเนินการ “ตรวจทาน” แล้ว", exact=True)).to_be_visible()
    _look(page)
    page.get_by_label("ชื่อสถานการณ์ทดสอบที่จะเก็บ").fill("เห็นชอบทุกขั้น")
    page.get_by_role("button", name="เก็บสถานการณ์ทดสอบ").click()


def _approve(page: Page, proposal: str, impact: str) -> None:
    page.goto(proposal)
    expect(page.locator("#impact")).to_contain_text(impact)
    _look(page)
    page.get_by_role("button", name="อนุมัติและให้มีผลใช้").click()
    expect(page.get_by_text("มีผลใช้แล้ว")).to_be_visible()


def _versions(office: Office) -> list[str]:
    with office.engine.reading() as read:
        return [found.bundle_hash for found in read.deployments.find(process_id="plan")]


def test_a_change_goes_the_whole_path_and_back(desk: Page, other_desk: Page, address: str, office: Office) -> None:
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    sign_in(other_desk, address, "วนิดา พรหมมา")
    plan = process("plan", "จัดทำแผน").start()
    plan.user_task("write", name="ยกร่าง", groups=PLANNERS, form="decide", due="=due")
    plan.user_task("sign", name="ลงนาม", groups=GOVERNOR, form="decide").end()
    files = {**plan.file(), "decide.form": json.dumps(DECIDE_FORM).encode()}
    version = office.engine.deploy(files).definitions[0].id
    runs = [office.engine.start("plan", {"due": "2026-12-01"}, f"plan:{number}").id for number in range(3)]
    sign_in(desk, address, "ผู้ดูแล ระบบ")

    desk.goto(f"{address}/processes/{version}")
    desk.get_by_role("button", name="แก้ไขกระบวนการนี้").click()
    _draw_a_step(desk)  # and the check finds nothing to mend
    expect(desk.locator(".finding.is-refusing")).to_have_count(0)
    desk.goto(desk.url.removesuffix("/edit"))
    draft = desk.url
    expect(desk.get_by_text("เพิ่มขั้นตอน “ตรวจทาน”")).to_be_visible()
    _look(desk)
    _try_out(desk)

    desk.goto(draft)
    desk.get_by_label("เปลี่ยนอะไร เพราะอะไร").fill("ให้มีผู้ตรวจทานก่อนลงนาม")
    desk.get_by_role("button", name="เสนอให้ผู้ดูแลระบบอีกคนพิจารณา").click()
    expect(desk.get_by_text("ต้องให้ผู้ดูแลระบบอีกคนอนุมัติ")).to_be_visible()
    _approve(other_desk, draft, "กระทบเรื่องที่กำลังดำเนินการ 3 เรื่อง")

    other_desk.goto(f"{address}/processes/{version}")
    other_desk.get_by_role("link", name="ย้ายเรื่องที่กำลังดำเนินการไปใช้อีกรุ่นหนึ่ง").click()
    expect(other_desk.get_by_text("ย้ายได้ 3 จาก 3 เรื่อง")).to_be_visible()
    other_desk.get_by_label("เหตุผลที่ย้าย").fill("ใช้ขั้นตรวจทานด้วย")
    other_desk.get_by_role("button", name="ย้ายเรื่องที่เลือก").click()
    expect(other_desk.get_by_text("ดำเนินการแล้ว 0 จาก 3 เรื่อง")).to_be_visible()
    office.engine.run_due()  # as a worker does; the page follows by itself
    expect(other_desk.get_by_text("ดำเนินการแล้ว 3 จาก 3 เรื่อง")).to_be_visible()
    assert {office.engine.instance(run).version for run in runs} == {3}

    other_desk.get_by_role("button", name="ย้ายทั้งหมดกลับไปใช้รุ่นเดิม").click()
    office.engine.run_due()
    expect(other_desk.get_by_text("ดำเนินการแล้ว 3 จาก 3 เรื่อง")).to_be_visible()
    assert {office.engine.instance(run).version for run in runs} == {2}
    desk.goto(f"{address}/processes")
    desk.get_by_role("main").get_by_role("link", name="จัดทำแผน").first.click()
    desk.get_by_label("เพราะอะไร").fill("ยังไม่พร้อมใช้")
    expect(desk.locator("#undone")).to_contain_text("เห็นชอบทุกขั้น")  # the scenario that goes away with the version
    expect(desk.locator("#undone")).to_contain_text("ตัดขั้นตอน “ตรวจทาน”")
    expect(desk.locator("#undone")).to_contain_text("ทำไม่ได้ 3 ขั้นตอน")
    _look(desk)
    desk.get_by_role("button", name="นำรุ่นที่ 2 กลับมาใช้").click()
    _approve(other_desk, desk.url, "กระทบเรื่องที่กำลังดำเนินการ 3 เรื่อง")
    fourth, third, before, _first = _versions(office)
    assert fourth == before != third
