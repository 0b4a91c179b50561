"""The diagram editor assigns roles from results and lanes, and follows renamed roles."""

from __future__ import annotations

import base64

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM, DiagramSteps
from saanphaen.workflows.processes.definitions import bundle
from tests.support.pages.browser import ConsoleErrors, edit_new_draft, select_element, violations
from tests.support.pages.diagram_editor import open_more
from tests.support.pages.edit_forms import send_edit_form
from tests.support.web import Office

pytestmark = pytest.mark.browser
FILE = "provincial-plan.bpmn"
ON_TOP = """(menu) => {
  const { left, top, width, height } = menu.getBoundingClientRect();
  const points = [0.1, 0.5, 0.9].flatMap((x) => [0.1, 0.3, 0.5, 0.7, 0.9].map((y) => [left + x * width, top + y * height]));
  return points.every(([x, y]) => menu.contains(document.elementFromPoint(x, y)));
}"""
MENU_OVER_PANEL = """() => {
  const { modeler } = window.saanphaenEditor;
  const { left, top } = document.querySelector("[data-panel]").getBoundingClientRect();
  modeler.get("popupMenu").open(modeler.get("selection").get()[0], "bpmn-replace", { x: left - 20, y: top + 5 });
}"""
DARK_IN_A_STEP = """async (png) => {
  const { modeler } = window.saanphaenEditor;
  const picture = await createImageBitmap(new Blob([Uint8Array.from(atob(png), (one) => one.charCodeAt(0))]));
  const [left, top, width] = /viewBox="([^"]+)"/.exec((await modeler.saveSVG()).svg)[1].split(" ").map(Number);
  const [step, scale] = [modeler.get("elementRegistry").get("draft"), picture.width / width];
  const context = new OffscreenCanvas(picture.width, picture.height).getContext("2d");
  context.drawImage(picture, 0, 0);
  const { data } = context.getImageData(...[step.x - left + 10, step.y - top + 28, step.width - 20, 24].map((one) => one * scale));
  return data.filter((value, place) => place % 4 === 0 && value < 128).length;
}"""


def _step(office: Office, draft: int, step: str) -> tuple[str, str]:
    with office.engine.reading() as read:
        found = next(one for one in DiagramSteps(read.drafts.files(draft)[FILE]).steps() if one.id == step)
    return found.name, found.settings["role"]


def _rename_meanwhile(office: Office, draft: int, step: str, name: str, role: str = "") -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        steps = DiagramSteps(uow.drafts.files(draft)[FILE])
        steps.rename(step, name)
        if role:
            steps.assign(step, "role", role)
        uow.drafts.save(draft, {FILE: steps.written()}, revision=uow.drafts.get(draft).revision)


def _drag(page: Page, step: str, lane: str) -> None:
    shape, target = (
        page.locator(f'.djs-element[data-element-id="{one}"]').first.bounding_box() for one in (step, lane)
    )
    assert shape is not None
    assert target is not None
    page.mouse.move(shape["x"] + 40, shape["y"] + 40)
    page.mouse.down()
    page.mouse.move(shape["x"] + 40, target["y"] + target["height"] / 2, steps=4)
    page.mouse.up()


def _the_canvas(desk: Page) -> None:
    """The first picture has letters; a step is found; menus lie on top."""
    open_more(desk)
    assert desk.locator("[data-editor] .menu[open] .menu-panel").evaluate(ON_TOP)
    with desk.expect_download() as taken:
        desk.get_by_role("button", name="(.png)").click()
    assert desk.evaluate(DARK_IN_A_STEP, base64.b64encode(taken.value.path().read_bytes()).decode()) > 100

    select_element(desk, "announce")
    desk.evaluate(MENU_OVER_PANEL)
    assert desk.locator(".djs-popup").evaluate(ON_TOP)
    desk.keyboard.press("Escape")

    for ask, typed, step in (
        (lambda: _find_from_the_menu(desk), "ประกาศแผน", "announce"),
        (lambda: _control_f_in_thai(desk), "ยกร่างแผน", "draft"),
        (lambda: desk.keyboard.press("Control+f"), "สำรวจ", "survey"),
    ):
        desk.evaluate("() => window.saanphaenEditor.modeler.get('selection').select([])")
        ask()
        expect(desk.locator(".djs-search-container input")).to_be_focused()
        desk.keyboard.insert_text(typed)
        desk.keyboard.press("Enter")
        expect(desk.locator(f'.selected[data-element-id="{step}"]')).to_be_in_viewport()
        found, palette = (desk.locator(one).bounding_box() for one in (".djs-shape.selected", ".djs-palette"))
        assert found is not None
        assert palette is not None
        assert found["x"] > palette["x"] + palette["width"]


def _find_from_the_menu(desk: Page) -> None:
    open_more(desk)
    desk.get_by_role("button", name="ค้นหาขั้นตอน").click()


def _control_f_in_thai(desk: Page) -> None:
    session = desk.context.new_cdp_session(desk)
    for kind in ("rawKeyDown", "keyUp"):
        session.send("Input.dispatchKeyEvent", {"type": kind, "key": "ด", "code": "KeyF", "modifiers": 2})


def test_roles_come_from_results_follow_lanes_and_are_renamed(desk: Page, address: str, office: Office) -> None:
    renamed = {"v:name_th": "ผู้บริหารสูงสุด", "v:name_en": "Chief executive", "v:reason": "ตามคำสั่งใหม่"}
    admin = office.browser("admin")
    assert send_edit_form(admin, "/processes/roles/governor", renamed).status_code == 303
    draft = edit_new_draft(desk, address, office, bundle("provincial-plan"))
    expect(desk.locator('.djs-element[data-element-id="lane_governor"]').first).to_have_text("ผู้บริหารสูงสุด")
    complaints, state, strays = ConsoleErrors(desk), desk.locator("[data-save-state]"), desk.locator("[data-stray]")
    expect(strays).to_have_count(0)
    _the_canvas(desk)

    _drag(desk, "survey", "lane_committee")
    expect(desk.locator("[data-lane-offer]")).to_contain_text("เลขานุการ ก.บ.จ.")
    expect(strays).to_contain_text("ประชาชน” อยู่ในแถว “ก.บ.จ.”")
    desk.get_by_role("button", name="เปลี่ยนบทบาท").click()
    desk.get_by_role("button", name="เลิกทำ").click()
    expect(desk.locator("[data-undone]")).to_contain_text("เป็น เลขานุการ ก.บ.จ.")
    expect(state).to_have_attribute("data-state", "saved")
    _rename_meanwhile(office, draft, "analysis", "วิเคราะห์ใหม่")
    desk.locator('[data-editor-act="redo"]').click()
    expect(state).to_have_attribute("data-state", "merged")
    expect(strays).to_have_count(0)
    expect(desk.locator('.djs-element[data-element-id="analysis"]').first).to_contain_text("ใหม่")
    assert _step(office, draft, "survey")[1] == '="province_committee@" + unit'

    _rename_meanwhile(office, draft, "survey", "สำรวจของอีกฝ่าย", role='="province_strategy@" + unit')
    role = desk.get_by_label("บทบาท", exact=True)
    role.select_option("result:review_decision.outcome")
    desk.get_by_label("กรณี “ต้องทบทวน”").select_option(label="ผู้บริหารสูงสุด")
    expect(desk.locator("#draft-conflict [data-sides]")).to_contain_text("ต้องทบทวน → ผู้บริหารสูงสุด")
    expect(desk.locator("#draft-conflict [data-sides]")).to_contain_text("เป็น สำรวจของอีกฝ่าย")
    desk.get_by_role("button", name="ใช้การแก้ไขของท่าน").click()
    expect(state).to_have_attribute("data-state", "merged")
    assert 'if review_decision.outcome = "revise" then "governor@" + unit else' in _step(office, draft, "survey")[1]
    expect(desk.get_by_label("กรณี “ต้องทบทวน”").locator("option:checked")).to_have_text("ผู้บริหารสูงสุด")
    assert "สำรวจของอีกฝ่าย" in admin.get("/processes/roles/governor").text  # among what uses the role

    open_more(desk)
    desk.locator("[data-open-comments]").click()
    desk.get_by_label("ความเห็นใหม่").fill("ใครควรทำ")
    desk.get_by_role("button", name="บันทึกความเห็น").click()
    expect(desk.locator('[data-container-id="survey"] .comment-pin')).to_have_text("1")
    assert violations(desk) == []
    assert [one for one in complaints.serious() if "409" not in one] == []
