"""A form field and a decision rule are added and tested in the editors, and apply to the next plan."""

from __future__ import annotations

import pytest
from lxml import html
from playwright.sync_api import Page, expect

from tests.support.pages.browser import ConsoleErrors, open_editor, overflow, select_element, sign_in, violations
from tests.support.web import Office

pytestmark = pytest.mark.browser


def _looks_well(page: Page) -> None:
    assert violations(page) == []
    assert overflow(page) <= 0


def test_a_field_and_a_rule_are_added_and_tried_and_decide(office: Office, address: str, phone: Page) -> None:
    with office.engine.unit_of_work() as uow:
        number = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่างใหม่").id
    draft = f"{address}/processes/drafts/{number}"
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    open_editor(phone, address, number)

    # from the diagram to the form of a step, whose new field stands at once in the page that people will get
    select_element(phone, "draft")
    phone.get_by_role("link", name="แก้ไขแบบฟอร์มนี้").click()
    phone.get_by_label("คำถามหรือชื่อช่อง").last.fill("ความยาวถนน")
    phone.get_by_label("ตอบอย่างไร").select_option(label="ตัวเลข")
    phone.get_by_role("button", name="เพิ่มช่องนี้").click()
    preview = phone.locator("#form-preview")
    phone.get_by_label("คำอธิบายใต้คำถาม").fill("วัดตามแนวกลางถนน")
    expect(preview).to_contain_text("วัดตามแนวกลางถนน")
    phone.get_by_label("หน่วยท้ายตัวเลข").fill("กม.")
    expect(preview).to_contain_text("กม.")
    expect(phone.locator("#form-state")).to_contain_text("บันทึกครบแล้ว")
    _looks_well(phone)
    phone.get_by_role("link", name="กลับไปที่แผนภาพ").click()
    phone.wait_for_selector("[data-editor][data-state=ready]")
    expect(phone.get_by_role("link", name="แก้ไขแบบฟอร์มนี้")).to_be_visible()  # the step is still chosen

    # a step that decides by a table, which looks at the new field
    complaints = ConsoleErrors(phone)
    phone.goto(f"{draft}/step?step=draft")
    phone.get_by_label("ชนิดของขั้นตอน").select_option(label="การตัดสินใจตามตาราง")
    phone.get_by_label("ชื่อของขั้นตอน").last.fill("ใครลงนาม")
    phone.get_by_role("button", name="เพิ่มขั้นตอนนี้").click()
    phone.get_by_role("link", name="สร้างตารางใหม่ให้ขั้นตอนนี้").click()
    phone.get_by_label("ชื่อตารางตัดสินใจ").fill("ผู้ลงนามโครงการถนน")
    phone.get_by_label("พิจารณาจากค่าใดเป็นค่าแรก").select_option(label="ความยาวถนน (ยกร่างแผน)")
    phone.get_by_label("ชื่อของผลลัพธ์").fill("ผู้ลงนาม")
    phone.get_by_role("button", name="สร้างตาราง").click()
    condition = phone.get_by_label("กฎที่ 1: ความยาวถนน")
    condition.fill("ยาวมาก")
    expect(phone.locator(".decision-grid .field-error").first).to_contain_text("ใช้กับคอลัมน์ชนิดตัวเลขไม่ได้")
    condition.fill("เกิน ๓๐ กม.")
    expect(phone.locator("[data-meaning]").first).to_have_text("มากกว่า 30")
    expect(phone.locator(".decision-grid .field-error").first).to_be_hidden()
    phone.get_by_label("กฎที่ 1: ผู้ลงนาม").fill("ผู้ว่าราชการจังหวัด")
    phone.get_by_role("button", name="เพิ่มกฎ").click()
    phone.get_by_label("กฎที่ 2: ผู้ลงนาม").fill("นายอำเภอ")
    phone.locator("[name^='try:']").fill("45")
    phone.get_by_role("button", name="ดูผลลัพธ์").click()
    expect(phone.get_by_text("ผลลัพธ์: ผู้ว่าราชการจังหวัด")).to_be_visible()
    expect(phone.locator(".is-matched")).to_have_count(1)
    _looks_well(phone)

    # in force: the task asks for the field, and the table decides by what was answered
    assert "ความยาวถนน" in phone.request.get(draft).text()  # among what changes
    with office.engine.reading() as read:
        files = read.drafts.files(number)
    office.engine.deploy(files)
    task, planner = office.taken(), office.browser("somchai")
    page = html.fromstring(planner.get(f"/tasks/{task.id}").text)
    (length,) = page.xpath("//input[@id = //label[contains(., 'ความยาวถนน')]/@for]/@name")
    assert planner.post(f"/tasks/{task.id}/complete", {"v:title": "ถนนสายแม่ทะ", length: "31"}).status_code == 303
    assert office.engine.variables(task.instance_id)["decision"] == "ผู้ว่าราชการจังหวัด"
    assert complaints.serious() == []
