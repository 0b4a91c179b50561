"""Forms and decisions in real Chromium: a field and a rule are added, tried, put in force, and hold for the next plan."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser import Complaints, overflow, select_element, sign_in, violations
from tests.support.web import Office

pytestmark = pytest.mark.browser


@pytest.fixture
def office(sqlite_url: str) -> Iterator[Office]:
    """An office whose only administrator puts in force what they have changed."""
    office = Office(sqlite_url, demo=True, single_administrator=True)
    yield office
    office.close()


def _looks_well(page: Page) -> None:
    assert violations(page) == []
    assert overflow(page) <= 0


def test_a_field_and_a_rule_are_added_tried_put_in_force_and_decide(office: Office, address: str, phone: Page) -> None:
    with office.engine.reading() as read:
        version = read.deployments.latest("plan").id
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    phone.goto(f"{address}/processes/{version}")
    phone.get_by_role("button", name="แก้ไขกระบวนการนี้").click()
    phone.wait_for_selector("[data-editor][data-state=ready]")
    draft = phone.url.removesuffix("/edit")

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
    complaints = Complaints(phone)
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
    expect(phone.locator(".decision-grid .field-error").first).to_contain_text("ต้องระบุตัวเลข")
    condition.fill("> 30")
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
    phone.goto(draft)
    expect(phone.get_by_text("ความยาวถนน").first).to_be_visible()  # among what changes
    phone.get_by_label("เปลี่ยนอะไร เพราะอะไร").fill("ถนนยาวให้ผู้ว่าฯ ลงนาม")
    phone.get_by_role("button", name="เสนอเพื่อตรวจทานและอนุมัติเอง").click()
    phone.get_by_role("button", name="อนุมัติและให้มีผลใช้").click()
    expect(phone.get_by_text("มีผลใช้แล้ว")).to_be_visible()
    task = office.start()
    office.engine.claim(task.id, "somchai")
    phone.context.clear_cookies()
    sign_in(phone, address, "สมชาย ใจดี")
    phone.goto(f"{address}/tasks/{task.id}")
    phone.get_by_label("ชื่อแผน").fill("ถนนสายแม่ทะ")
    phone.get_by_label("ความยาวถนน").fill("31")
    phone.get_by_role("button", name="ส่งร่าง").click()
    expect(phone.get_by_text("ส่งร่าง")).to_have_count(0)
    assert office.engine.variables(task.instance_id)["decision"] == "ผู้ว่าราชการจังหวัด"
    assert complaints.serious() == []
