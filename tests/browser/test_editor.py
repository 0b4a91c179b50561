"""The editor in real Chromium: what is drawn is kept, checked at once, and every word is Thai."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import Page, expect

from engine import SYSTEM, DiagramSteps, InstanceState, validate, with_layout
from tests.support.bpmn import process
from tests.support.browser import Complaints, edit_new_draft, overflow, select_element, sign_in, violations
from tests.support.played_pieces import play_pieces
from tests.support.web import PLANNERS, Office
from web.processes.drafts.new_diagram import new_diagram
from workflows.definitions import bundle
from workflows.install import rules

pytestmark = pytest.mark.browser

APPEND = """(type) => {
  const { modeler } = window.saanphaenEditor;
  const before = modeler.get("elementRegistry").get("draft");
  const step = modeler.get("autoPlace").append(before, modeler.get("elementFactory").createShape({ type }));
  modeler.get("selection").select(step);
}"""
WALK = """() => {
  const { modeler, untranslated } = window.saanphaenEditor;
  const shapes = modeler.get("elementRegistry").getAll().filter((shape) => !shape.labelTarget);
  for (const shape of shapes) {
    modeler.get("selection").select(shape);
    if (shape.parent) modeler.get("popupMenu").open(shape, "bpmn-replace", { x: 10, y: 10 });
    modeler.get("popupMenu").close();
  }
  return [...untranslated];
}"""

CONDITION = """(id) => {
  const { modeler } = window.saanphaenEditor;
  return modeler.get("elementRegistry").get(id).businessObject.conditionExpression?.body;
}"""
WRITE_CONDITION = """([id, body]) => {
  const { modeler } = window.saanphaenEditor;
  const flow = modeler.get("elementRegistry").get(id);
  modeler.get("modeling").updateModdleProperties(flow, flow.businessObject.conditionExpression, { body });
}"""


def _open(page: Page, address: str, office: Office) -> None:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan").id
    sign_in(page, address, "ผู้ดูแลระบบ")
    page.goto(f"{address}/processes/{version}")
    page.get_by_role("button", name="แก้ไขกระบวนการนี้").click()
    page.wait_for_selector("[data-editor][data-state=ready]")


def _with_nothing_selected_the_side_tells_what_the_process_is(desk: Page) -> None:
    side = desk.locator(".editor-findings")
    expect(side.get_by_role("heading", name="จัดทำแผน")).to_be_visible()
    expect(side).to_contain_text("เริ่มจากรุ่นที่ 1")
    expect(side).to_contain_text("ไม่มีสิ่งที่ต้องแก้")
    expect(side.get_by_role("link", name="ทดลองกระบวนการ")).to_be_visible()
    assert violations(desk) == []
    select_element(desk, "draft")
    expect(side.get_by_role("link", name="ทดลองกระบวนการ")).to_be_hidden()


def test_a_step_is_drawn_mended_and_kept(desk: Page, address: str, office: Office) -> None:
    _open(desk, address, office)
    _with_nothing_selected_the_side_tells_what_the_process_is(desk)

    desk.evaluate(APPEND, "bpmn:CallActivity")
    expect(desk.locator(".finding.is-refusing").first).to_be_visible()  # it calls nothing yet, says the server
    desk.get_by_role("button", name="เลิกทำ").click()
    expect(desk.locator(".finding.is-refusing")).to_have_count(0)
    desk.evaluate(APPEND, "bpmn:UserTask")
    desk.get_by_label("บทบาท").select_option(label="ผู้ว่าราชการจังหวัด")
    desk.get_by_label("แบบฟอร์ม").select_option("decide")
    desk.locator("#bio-properties-panel-due-kind").select_option(label="นับวันทำการจากวันที่เริ่มงาน")
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")

    with office.engine.reading() as read:
        (draft,) = read.drafts.find()
        kept = read.drafts.files(draft.id)["plan.bpmn"].decode()
    assert '="governor@" + unit' in kept.replace("&#34;", '"')
    assert "working-days:5" in kept
    assert desk.evaluate(WALK) == []
    assert desk.locator(".bjs-powered-by").is_visible()


def test_a_finding_on_the_draft_s_page_leads_to_its_field(desk: Page, address: str, office: Office) -> None:
    plan = process("check", "ตรวจเอกสาร").start().user_task("look", name="ตรวจ", groups=PLANNERS)
    plan.user_task("sign", name="ลงนาม", groups=PLANNERS, form="missing").end()
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create({"check.bpmn": with_layout(plan.xml())}).id
    sign_in(desk, address, "ผู้ดูแลระบบ")
    desk.goto(f"{address}/processes/drafts/{draft}")

    line = desk.locator(".problem-list li").filter(has_text="ลงนาม")
    assert violations(desk) == []
    line.get_by_role("link", name="แก้ในแผนภาพ").click()

    expect(desk.locator("[data-entry-id=form] select")).to_be_focused()
    expect(desk.locator(".bio-properties-panel-header")).to_contain_text("ลงนาม")
    expect(desk.locator(".finding.is-wanted")).to_contain_text("ลงนาม")


@pytest.mark.parametrize("name", ["collect-inputs", "consultation-round"])  # all of them: test_ready_pieces.py
def test_a_ready_piece_is_put_behind_the_beginning_and_could_run_at_once(
    desk: Page, address: str, office: Office, name: str
) -> None:
    draft = edit_new_draft(desk, address, office, new_diagram("ทดสอบ"))

    desk.get_by_text("ชุดพร้อมใช้").click()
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


def test_a_condition_is_clicked_together_and_its_expression_stays_in_step(
    desk: Page, address: str, office: Office
) -> None:
    draft = edit_new_draft(desk, address, office, bundle("provincial-plan"))
    flow = "must_review_to_sign_unchanged"
    complaints = Complaints(desk)

    def condition() -> str:
        return str(desk.evaluate(CONDITION, flow))

    select_element(desk, flow)
    desk.get_by_label("เทียบกับ").select_option(label="ต้องทบทวน")
    assert condition() == '=review_decision.outcome = "revise"'
    desk.get_by_label("เพิ่มเงื่อนไขเกี่ยวกับ").select_option(label="วันที่มีมติ (พิจารณาทบทวนแผน)")
    desk.get_by_label("วัน", exact=True).fill("๓๑")
    desk.get_by_label("เดือน", exact=True).select_option("1")
    desk.get_by_label("ปี พ.ศ.").fill("2570")
    desk.get_by_label("ปี พ.ศ.").blur()
    desk.get_by_label("ใช้เงื่อนไขร่วมกันอย่างไร").select_option(label="เข้าเงื่อนไขข้อใดข้อหนึ่ง")
    both = '=review_decision.outcome = "revise" or review_decision.meeting_date = date("2027-01-31")'
    assert condition() == both

    desk.get_by_text("ขั้นสูง").click()
    expect(desk.locator("[data-entry-id=condition]")).to_contain_text("review_decision.meeting_date")
    desk.evaluate(WRITE_CONDITION, [flow, "=count(plans) = 0"])
    expect(desk.get_by_label("ไปทางนี้")).to_have_value("other")
    expect(desk.locator("[data-entry-id=condition]")).to_contain_text("count(plans) = 0")
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    with office.engine.reading() as read:
        assert b"=count(plans) = 0<" in read.drafts.files(draft)["provincial-plan.bpmn"]
    assert complaints.serious() == []  # the editor of expressions keeps to the content policy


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
