"""A new custom process gets lanes and a timer start event in the diagram editor."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import DiagramSteps, validate
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.pages.browser import ConsoleErrors, assert_accessible, edit_new_draft
from tests.support.pages.diagram_editor import choose_stage, open_more
from tests.support.web import Office

pytestmark = pytest.mark.browser
XML = "async () => (await window.saanphaenEditor.modeler.saveXML()).xml"
TIMED_START = """() => {
  const get = (name) => window.saanphaenEditor.modeler.get(name);
  const timed = { type: "bpmn:StartEvent", eventDefinitionType: "bpmn:TimerEventDefinition" };
  const start = get("bpmnReplace").replaceElement(get("elementRegistry").get("start"), timed);
  get("modeling").appendShape(start, { type: "bpmn:EndEvent" }, { x: 1500, y: start.y + 18 });
  get("selection").select(start);
}"""


def _left_of_start(page: Page) -> float:
    """Return the room between the palette and the start."""
    start, palette = (page.locator(one).first.bounding_box() for one in ('[data-element-id="start"]', ".djs-palette"))
    assert start is not None
    assert palette is not None
    return start["x"] - palette["x"] - palette["width"]


def _starts_by_time(desk: Page) -> None:
    when, panel = desk.get_by_label("เมื่อใด", exact=True), desk.locator("[data-panel]")
    when.select_option(label="ทุกสัปดาห์")
    expect(panel.get_by_label("วันในสัปดาห์")).to_be_in_viewport()
    panel.get_by_label("วันในสัปดาห์").select_option(label="วันศุกร์")
    panel.get_by_label("เวลา", exact=True).select_option("13:30")
    assert ">0 30 13 * * 5<" in desk.evaluate(XML)
    when.select_option(label="ทุกปี")
    panel.get_by_label("วันที่", exact=True).select_option("31")
    assert ">0 30 13 31 10 *<" in desk.evaluate(XML)
    panel.get_by_label("เดือน", exact=True).select_option(label="กุมภาพันธ์")
    assert ">0 30 13 L 2 *<" in desk.evaluate(XML)
    assert_accessible(desk, "start-by-time")
    when.select_option(label="ตามสูตร")
    expect(panel.locator("[data-entry-id=timerEventDefinitionValue] input")).to_be_in_viewport()
    when.select_option("once")
    panel.locator("[id$=start-date-day]").fill("๑๕")
    desk.keyboard.press("Tab")
    assert "-15T08:30:00+07:00<" in desk.evaluate(XML)


def test_a_new_process_gets_a_start_by_time_and_lanes(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, new_diagram("ขอใช้รถ"))
    complaints, whose = ConsoleErrors(desk), desk.get_by_label("ผู้รับผิดชอบของแถวนี้")
    desk.evaluate(TIMED_START)
    _starts_by_time(desk)
    for width in (1920, 1100):  # the window is made smaller while the editor is open
        desk.set_viewport_size({"width": width, "height": 800})
        choose_stage(desk, "ทั้งแผนภาพ")
        assert _left_of_start(desk) > 0

    desk.locator(".djs-palette").get_by_label("เพิ่มแถวผู้รับผิดชอบ").click()
    expect(whose).to_be_focused()
    whose.select_option("governor")
    open_more(desk)
    desk.locator(".menu[open]").get_by_text("เพิ่มแถวผู้รับผิดชอบ").click()
    expect(whose).to_have_value("")
    whose.select_option("province_committee")
    choose_stage(desk, "ทั้งแผนภาพ")
    assert _left_of_start(desk) > 0
    assert_accessible(desk, "lanes")

    drawn = desk.evaluate(XML).encode()
    checked = validate({"a.bpmn": drawn})
    (process,) = checked.definitions[0].processes
    assert (list(checked.problems), process.name) == ([], "ขอใช้รถ")
    assert list(DiagramSteps(drawn).lanes().values()) == ["ผู้ว่าราชการจังหวัด", "เลขานุการ ก.บ.จ."]
    assert {element.lane for element in process.elements.values()} == {"ผู้ว่าราชการจังหวัด"}
    for _change in range(4):
        desk.locator('[data-editor-act="undo"]').click()
    assert "participant" not in desk.evaluate(XML)
    assert complaints.serious() == []
