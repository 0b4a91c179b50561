"""The expression editor has Thai help, suggests what the engine supports and marks syntax errors."""

from __future__ import annotations

import pytest
from playwright.sync_api import Locator, Page, expect

from saanphaen.engine import with_layout
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process
from tests.support.pages.browser import ConsoleErrors, edit_new_draft, select_element, violations
from tests.support.pages.diagram_editor import LATIN
from tests.support.web import PLANNERS, Office

pytestmark = pytest.mark.browser
FLOW = "must_review_to_unchanged_2"
CONDITION = """(id) => {
  const { modeler } = window.saanphaenEditor;
  return modeler.get("elementRegistry").get(id).businessObject.conditionExpression?.body;
}"""
WRITE_CONDITION = """([id, body]) => {
  const { modeler } = window.saanphaenEditor;
  const flow = modeler.get("elementRegistry").get(id);
  modeler.get("modeling").updateModdleProperties(flow, flow.businessObject.conditionExpression, { body });
}"""


def _review_decision_files() -> dict[str, bytes]:
    """Return the provincial plan's review decision as a small process, which the editor checks quickly."""
    result = {"review_decision": "={outcome: outcome, meeting_date: meeting_date}"}
    review = process("review", "ทบทวนแผน").start()
    review.user_task("decide", name="พิจารณาทบทวนแผน", groups=PLANNERS, form="plan-review-decision", outputs=result)
    review.exclusive("must_review").flow_if('=review_decision.outcome = "no_change"').end("unchanged")
    review.at("must_review").flow_if('=review_decision.outcome = "revise"').end()
    form = "plan-review-decision.form"
    return {"review.bpmn": with_layout(review.xml()), form: bundle("provincial-plan")[form]}


def _write(page: Page, text: str) -> None:
    page.keyboard.press("Control+A")
    page.keyboard.type(text)


def _a_condition_is_clicked_together_and_its_expression_stays_in_step(desk: Page, office: Office, draft: int) -> None:
    def condition() -> str:
        return str(desk.evaluate(CONDITION, FLOW))

    select_element(desk, FLOW)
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
    desk.evaluate(WRITE_CONDITION, [FLOW, "=count(plans) = 0"])
    expect(desk.get_by_label("ไปทางนี้")).to_have_value("other")
    expect(desk.locator("[data-entry-id=condition]")).to_contain_text("count(plans) = 0")
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    with office.engine.reading() as read:
        assert b"=count(plans) = 0<" in read.drafts.files(draft)["review.bpmn"]


def _what_cannot_be_read_is_marked_and_told_in_thai_as_functions_are(desk: Page, written: Locator) -> None:
    written.locator(".cm-content").click()
    _write(desk, "1 ) 2")
    written.locator(".cm-lintRange").first.hover()

    expect(desk.locator(".cm-diagnosticText")).to_have_text("อ่านส่วนนี้ของสูตรไม่ได้")
    expect(written).to_contain_text("อ่านสูตรนี้ไม่ได้")
    desk.keyboard.press("Escape")
    _write(desk, "working days between(today(), today(), unit) > 5")
    expect(written).not_to_contain_text("อ่านสูตรนี้ไม่ได้")  # the product's own functions are none to mend
    expect(written.locator(".cm-lintRange")).to_have_count(0)

    _write(desk, "coun")
    expect(desk.locator(".cm-completionInfo")).to_have_text("จำนวนค่าในรายการ")
    expect(desk.get_by_role("listbox", name="คำที่เลือกใช้ได้")).to_be_visible()
    _write(desk, "i")
    expect(desk.get_by_role("option", name="if")).to_contain_text("โครงสูตร")


def _the_large_editor_of_an_expression_is_thai_fits_a_phone_and_is_closed_there(desk: Page, written: Locator) -> None:
    desk.set_viewport_size({"width": 360, "height": 740})
    written.scroll_into_view_if_needed()
    expect(written.get_by_title("เปิดช่องแก้ไขใหญ่")).to_be_visible()  # where nothing hovers
    written.get_by_title("เปิดช่องแก้ไขใหญ่").click()
    popup = desk.get_by_role("dialog", name="สูตร")
    expect(popup.locator(".bio-properties-panel-popup__title")).to_have_text("สูตร")
    assert popup.evaluate(LATIN) == []
    popup.get_by_role("textbox", name="สูตร").press_sequentially(" ")
    close = popup.get_by_title("บันทึกและปิด")
    expect(close).to_be_in_viewport(ratio=1)
    assert violations(desk) == []
    close.click()
    expect(popup).to_have_count(0)


def test_a_condition_is_clicked_together_and_written(desk: Page, address: str, office: Office) -> None:
    draft = edit_new_draft(desk, address, office, _review_decision_files())
    complaints, written = ConsoleErrors(desk), desk.locator("[data-entry-id=condition]")

    _a_condition_is_clicked_together_and_its_expression_stays_in_step(desk, office, draft)
    assert complaints.serious() == []  # the editor of expressions keeps to the content policy
    _the_large_editor_of_an_expression_is_thai_fits_a_phone_and_is_closed_there(desk, written)
    desk.set_viewport_size({"width": 1280, "height": 800})
    _what_cannot_be_read_is_marked_and_told_in_thai_as_functions_are(desk, written)
