"""The diagram editor links findings to fields, inserts ready-made fragments and offers legal bases."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM, DiagramSteps, InstanceState, validate, with_layout
from saanphaen.workflows.install import rules
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.drafts.new_process import new_diagram
from tests.support.engine.bpmn import process
from tests.support.pages.browser import edit_new_draft, overflow, select_element, sign_in, violations
from tests.support.pages.diagram_editor import open_more
from tests.support.processes.building_block_runs import play_pieces
from tests.support.web import PLANNERS, Office

pytestmark = pytest.mark.browser


def test_a_finding_on_the_draft_s_page_leads_to_its_field(desk: Page, address: str, office: Office) -> None:
    plan = process("check", "ตรวจเอกสาร").start().user_task("look", name="ตรวจ", groups=PLANNERS)
    plan.user_task("sign", name="ลงนาม", groups=PLANNERS, form="missing").end()
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create({"check.bpmn": with_layout(plan.xml())}).id
    sign_in(desk, address, "ผู้ดูแลระบบ")
    desk.goto(f"{address}/processes/drafts/{draft}")

    line = desk.locator(".problem-list li").filter(has_text="ลงนาม")
    line.get_by_role("link", name="แก้ในแผนภาพ").click()

    expect(desk.locator("[data-entry-id=form] select")).to_be_focused()
    expect(desk.locator(".bio-properties-panel-header")).to_contain_text("ลงนาม")
    expect(desk.locator(".finding.is-wanted")).to_contain_text("ลงนาม")


@pytest.mark.parametrize("name", ["collect-inputs", "consultation-round"])  # all of them: test_ready_pieces.py
def test_a_ready_piece_is_put_behind_the_beginning_and_could_run_at_once(
    desk: Page, address: str, office: Office, name: str
) -> None:
    draft = edit_new_draft(desk, address, office, new_diagram("ทดสอบ"))

    open_more(desk)
    desk.locator(f"[data-piece={name}]").click()
    canvas = desk.locator("[data-canvas]").bounding_box()
    assert canvas is not None
    middle = (canvas["x"] + canvas["width"] / 2, canvas["y"] + canvas["height"] / 2)
    for step in (0, 20):
        desk.mouse.move(middle[0] + step, middle[1])
    desk.mouse.click(middle[0] + 20, middle[1])
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    expect(desk.locator("[data-findings-count]")).to_have_text("0")

    with office.engine.reading() as read:
        files = read.drafts.files(draft)
    assert validate(files, rules=rules()).problems == ()
    assert play_pieces(files)[0] is InstanceState.COMPLETED
    desk.get_by_role("button", name="เลิกทำ").click()  # once for all of it
    expect(desk.get_by_role("button", name="เลิกทำ")).to_be_disabled()


def test_a_legal_basis_is_read_in_full_and_chosen_by_keyboard_and_another_one_is_there_for_the_next_step(
    phone: Page, address: str, office: Office
) -> None:
    draft = edit_new_draft(phone, address, office, bundle("provincial-plan"))
    field = phone.get_by_role("group", name="ฐานกฎหมาย")
    chosen = field.locator("summary")
    own = "ระเบียบสำนักนายกรัฐมนตรี ว่าด้วยการบริหารงานจังหวัดและกลุ่มจังหวัดแบบบูรณาการ ข้อ 12"

    select_element(phone, "draft")
    expect(chosen).to_have_text(re.compile(r"^พ.ร.บ. ระเบียบบริหารราชการแผ่นดิน .* มาตรา 53/1$"))
    assert chosen.evaluate("(node) => node.scrollWidth <= node.clientWidth")  # nothing of it is cut
    chosen.press("Enter")
    field.get_by_role("radio", checked=True).press("ArrowDown")
    expect(chosen).to_have_text(re.compile("มาตรา 53/1 และ"))
    while not field.get_by_role("radio").last.is_checked():
        field.get_by_role("radio", checked=True).press("ArrowDown")
    phone.keyboard.press("Tab")
    phone.keyboard.insert_text(own)
    phone.keyboard.press("Tab")
    expect(chosen).to_have_text(own)
    assert (violations(phone), overflow(phone) <= 0) == ([], True)

    select_element(phone, "amend")
    chosen.press("Enter")
    field.get_by_label(own).check()
    select_element(phone, "survey")
    chosen.press("Enter")
    field.get_by_label("ไม่ได้ระบุ").check()
    expect(phone.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    with office.engine.reading() as read:
        steps = DiagramSteps(read.drafts.files(draft)["provincial-plan.bpmn"], "provincial-plan.bpmn").steps()
    laws = {step.id: step.settings.get("law") for step in steps}
    assert (laws["draft"], laws["amend"], laws["survey"]) == (own, own, None)
