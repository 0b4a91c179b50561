"""The process version page shows decision tables and diagrams on a desktop and a phone."""

from __future__ import annotations

from playwright.sync_api import Page, expect

from tests.support.engine.bpmn import process
from tests.support.pages.browser import flaws, sign_in
from tests.support.processes.drafts import RISKS
from tests.support.web import DECIDE_FILE, Office, plan_diagram

LINES = """(cell) => {
  const text = document.createRange();
  text.selectNodeContents(cell);
  return new Set([...text.getClientRects()].map(({ top }) => top)).size;
}"""


def test_decision_tables_can_be_read_by_everybody(phone: Page, address: str, office: Office) -> None:
    files = {"plan.bpmn": plan_diagram(), DECIDE_FILE[0]: DECIDE_FILE[1], "risks.dmn": RISKS.encode()}
    version = office.engine.deploy(files, actor="admin").definitions[0].id
    sign_in(phone, address, "ผู้ดูแลระบบ")

    phone.goto(f"{address}/processes/{version}/history")

    expect(phone.get_by_role("heading", name="ระดับความเสี่ยง")).to_be_visible()
    assert flaws(phone) == []
    phone.goto(f"{address}/processes/{version}")
    phone.locator("[data-diagram]").scroll_into_view_if_needed()
    expect(phone.locator("[data-diagram]")).to_have_attribute("data-state", "ready")
    assert flaws(phone) == []


def test_the_heads_of_the_table_of_versions_stay_on_their_line(desk: Page, address: str, office: Office) -> None:
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    desk.set_viewport_size({"width": 1024, "height": 800})
    desk.goto(f"{address}/processes")

    heads = desk.locator("thead th:visible")
    assert heads.count() == 3
    assert {head.evaluate(LINES) for head in heads.all()} == {1}


def _deploy_wide(office: Office, *, checked: bool) -> int:
    """Deploy a process that is wider than the frame of a diagram."""
    drawn = process("hearing").start().user_task("draft", name="ยกร่าง")
    for number in range(12):
        drawn.user_task(f"step_{number}", name=f"ขั้นที่ {number}")
    drawn = (drawn.user_task("check", name="ตรวจทาน") if checked else drawn).user_task("sign", name="ลงนาม").end()
    return office.engine.deploy(drawn.file()).definitions[0].id


def test_a_wide_diagram_opens_at_its_beginning_each_change_leads_to_its_shape_and_there_is_a_way_back(
    desk: Page, address: str, office: Office
) -> None:
    first, version = (_deploy_wide(office, checked=checked) for checked in (False, True))
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    desk.goto(f"{address}/processes/{first}")
    expect(desk.locator("[data-diagram][data-state=ready]")).to_be_visible()
    step = desk.locator("[data-element-id=draft] .djs-visual > rect").first.bounding_box()
    assert step is not None
    assert step["width"] > 80  # it can be read

    desk.goto(f"{address}/processes/{version}/compare")
    old, new = desk.locator("[data-diagram]").all()

    desk.get_by_role("listitem").filter(has_text="เพิ่มขั้นตอน “ตรวจทาน”").get_by_role("button").click()

    expect(new.locator(".is-picked[data-element-id=check]")).to_be_in_viewport()
    expect(old.locator(".is-picked[data-element-id=step_11]")).to_be_in_viewport()  # after which it comes
    assert flaws(desk) == []

    desk.set_viewport_size({"width": 360, "height": 740})
    desk.goto(f"{address}/processes/{first}/put-back")
    expect(desk.locator("#undone")).to_contain_text("ตัดขั้นตอน “ตรวจทาน”")
    assert flaws(desk) == []
