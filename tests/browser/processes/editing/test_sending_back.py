"""The editor adds a return path to an approval step, and the approver sees the new process."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import DiagramSteps, with_layout
from tests.support.engine.bpmn import process
from tests.support.pages.browser import assert_accessible, open_editor, select_element, sign_in
from tests.support.processes.statutory_step import FIRST
from tests.support.product import Product
from tests.support.web import DECIDE_FILE, GOVERNOR

pytestmark = pytest.mark.browser
PLAIN = b'{"id": "plain", "type": "default", "components": [{"type": "textfield", "key": "what", "label": "x"}]}'


def test_sending_back_gets_its_way_and_its_answer(product: Product, address: str, desk: Page) -> None:
    own = process("own", "ขอเปลี่ยนแปลงโครงการ").start()
    own.user_task("ask", name="ยื่นคำขอ", groups="province_strategy@TH-52", form="plain")
    own.user_task("decide", name="พิจารณาคำขอ", groups=GOVERNOR, form="decide").end()
    steps = DiagramSteps(with_layout(own.xml()))
    steps.put_into_lanes({"ask": "กลุ่มงานยุทธศาสตร์", "decide": "ผู้ว่าราชการจังหวัด"})
    with product.engine.unit_of_work() as uow:
        draft = uow.drafts.create({"own.bpmn": steps.written(), "plain.form": PLAIN, DECIDE_FILE[0]: DECIDE_FILE[1]}).id
    sign_in(desk, address, person=FIRST)
    open_editor(desk, address, draft)

    desk.locator(".finding.is-refusing").get_by_role("button", name="ลากเส้นทางของผลนี้").click()
    expect(desk.locator(".finding")).to_have_count(0)
    with product.engine.reading() as read:
        ways = [way for step in DiagramSteps(read.drafts.files(draft)["own.bpmn"]).steps() for way in step.ways]
    (back,) = (way for way in ways if way.condition)
    assert (back.target, back.condition) == ("ask", '=outcome = "return"')

    select_element(desk, back.id)
    desk.locator("[data-entry-id=name] input").fill("แก้")
    desk.locator("[data-entry-id=way] select").select_option("always")
    desk.locator("[data-entry-id=way] select").select_option("simple")
    expect(desk.locator("[data-entry-id=value-0] option:checked")).to_have_text("ส่งกลับแก้ไข")
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")

    desk.goto(f"{address}/processes/drafts/{draft}")
    desk.locator("[aria-labelledby=changes-title] [data-diagram]").scroll_into_view_if_needed()
    expect(desk.locator('.djs-element[data-element-id="decide"]')).to_be_visible()
    assert_accessible(desk, "new-process")
