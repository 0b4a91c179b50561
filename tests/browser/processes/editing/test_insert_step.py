"""The diagram editor makes space for a step that is inserted between two others."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import DiagramSteps, with_layout
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process
from tests.support.pages.browser import edit_new_draft
from tests.support.pages.diagram_editor import MIDDLE, has_room
from tests.support.web import GOVERNOR, PLANNERS, Office

pytestmark = pytest.mark.browser


SHOW = """(id) => {
  const { modeler } = window.saanphaenEditor;
  const step = modeler.get("elementRegistry").get(id);
  modeler.get("canvas").scrollToElement(step, 200);
  modeler.get("selection").select(step);
}"""
BEHIND = """(id) => {
  const step = window.saanphaenEditor.modeler.get("elementRegistry").get(id);
  const { x, width } = step.outgoing[0].target;
  return [step.x, [x, x + width]];
}"""


def test_a_step_comes_between_two_others_and_finds_room(desk: Page, address: str, office: Office) -> None:
    plan = process("plan", "จัดทำแผน").start()
    plan.user_task("write", name="ยกร่าง", groups=PLANNERS).user_task("sign", name="ลงนาม", groups=GOVERNOR).end()
    draft = edit_new_draft(desk, address, office, {"plan.bpmn": with_layout(plan.file()["plan.bpmn"])})

    desk.mouse.click(*desk.evaluate(MIDDLE, "write"))
    assert desk.locator("[data-action='append.end-event']").count() == 0  # the step leads on
    desk.locator("[data-action='insert.after']").click()
    desk.get_by_label("ประเภทขั้นตอน").select_option("task")
    desk.get_by_label("ชื่อขั้นตอนใหม่").fill("ตรวจทาน")
    desk.keyboard.press("Enter")
    expect(desk.locator("#step-dialog")).to_be_hidden()
    expect(desk.locator("[data-panel]").get_by_label("บทบาท")).to_be_visible()  # somebody does it
    assert has_room(desk)
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    with office.engine.reading() as read:
        steps = {step.name: step for step in DiagramSteps(read.drafts.files(draft)["plan.bpmn"], "plan.bpmn").steps()}
    assert [way.target for way in steps["ยกร่าง"].ways] == [steps["ตรวจทาน"].id]
    assert [way.target for way in steps["ตรวจทาน"].ways] == ["sign"]


def test_on_a_way_back_it_comes_on_the_side_to_which_that_leads(desk: Page, address: str, office: Office) -> None:
    edit_new_draft(desk, address, office, bundle("provincial-plan"))

    desk.evaluate(SHOW, "amend")
    desk.locator("[data-action='append.gateway']").click()
    first, (begin, end) = desk.evaluate(BEHIND, "amend")

    assert begin < end < first


def test_a_stage_opens_readably_with_its_lanes_named_and_a_plus_on_its_arrows(
    desk: Page, address: str, office: Office
) -> None:
    edit_new_draft(desk, address, office, bundle("provincial-plan"), view="")

    desk.locator("[data-show-stage=submission]").click()

    expect(desk.locator(".djs-shape[data-element-id=sign_submission]")).to_be_in_viewport(ratio=1)
    expect(desk.locator(".lane-names").get_by_text("ผู้ว่าราชการจังหวัด")).to_be_in_viewport()
    desk.locator("[data-container-id=committee_decided_to_sign_submission] .arrow-plus").click()
    expect(desk.get_by_label("ตำแหน่งที่แทรก")).to_have_value("before:sign_submission")
