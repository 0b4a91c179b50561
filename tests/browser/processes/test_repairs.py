"""One administrator requests a repair in Chromium, and another is notified and approves it."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.pages.browser import assert_accessible, sign_in
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("product")]
LAMPANG = "TH-52"


@pytest.fixture
def product(product: Product) -> Product:
    """A product in which Lampang's work plan is done."""
    product.act(f"{product.open_cycle([LAMPANG])}/{LAMPANG}", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    return product


def test_a_step_is_done_again_when_a_second_administrator_has_approved_it(
    product: Product, address: str, desk: Page, phone: Page
) -> None:
    plan = f"FY2571-NEW/{LAMPANG}"
    (run,) = product.engine.instances(business_key=plan, state="active")[-1:]
    sign_in(desk, address, "นายก้องภพ ระบบดี")
    sign_in(phone, address, "นางสาวณิชาภัทร รอบคอบ")
    desk.goto(f"{address}/processes/repairs")
    desk.get_by_label("ทำขั้นตอนเดิมใหม่").check()
    desk.get_by_label("เหตุผล").fill("ระเบียบของสำนักงาน")
    desk.get_by_role("button", name="บันทึก").click()
    expect(desk.get_by_text("บันทึกแล้ว")).to_be_visible()
    assert_accessible(desk, "rule-of-repairs")

    desk.goto(f"{address}/processes/instances/{run.id}")
    desk.get_by_role("link", name="แก้ไขขั้นตอนของเรื่อง").click()
    desk.get_by_label("ทำขั้นตอนเดิมใหม่").check()
    whole = desk.locator("#token .form-check").filter(has_not_text="ส่วนหนึ่งของ")
    expect(whole.first).to_be_visible()
    for box in whole.locator("input").all():
        box.check()
    desk.locator("[data-diagram]").scroll_into_view_if_needed()
    desk.get_by_role("button", name="ทั้งแผนภาพ").click()
    desk.locator("[data-element-id=work_plan]").first.click()
    expect(desk.get_by_label("ดำเนินการต่อที่")).to_have_value("work_plan")
    desk.get_by_role("button", name="ดูผลที่จะเกิดขึ้น").click()
    expect(desk.get_by_label("คงวันเดิม").first).to_be_visible()
    for choice in desk.get_by_label("คงวันเดิม").all():
        choice.check()
    desk.get_by_role("button", name="ดูผลที่จะเกิดขึ้น").click()
    expect(desk.locator("#preview")).to_contain_text("ตามเดิม")
    assert_accessible(desk, "repair-preview")
    desk.get_by_label("เหตุผล", exact=True).fill("แผนงานขาดข้อมูลแหล่งน้ำ")
    desk.get_by_role("button", name="ส่งขออนุมัติ").click()
    expect(desk.get_by_text("ยังไม่มีอะไรเปลี่ยนแปลง")).to_be_visible()
    assert "work_plan" not in product.open(plan)

    phone.goto(f"{address}/notifications")
    phone.get_by_role("link", name="แผนงานขาดข้อมูลแหล่งน้ำ").click()
    expect(phone.get_by_role("heading", name="ผลที่จะเกิดขึ้นหากดำเนินการในขณะนี้")).to_be_visible()
    assert_accessible(phone, "repair-request")
    phone.get_by_role("button", name="อนุมัติและดำเนินการ").click()
    expect(phone.get_by_text("อนุมัติและดำเนินการแล้ว").first).to_be_visible()

    assert product.open(plan) == ["work_plan"]
    desk.goto(f"{address}/processes/instances/{run.id}#history")
    expect(desk.locator("#history")).to_contain_text("ผู้ดูแลระบบแก้ไขขั้นตอน")
    expect(desk.locator("#history")).to_contain_text("นางสาวณิชาภัทร รอบคอบ")
    desk.goto(f"{address}/notifications")
    expect(desk.get_by_role("link", name="คำขอแก้ไขขั้นตอนของท่านได้รับอนุมัติและดำเนินการแล้ว")).to_be_visible()
    assert product.engine.verify_audit().verified


def test_only_the_steps_that_are_skipped_ask_what_they_would_have_said(
    product: Product, address: str, desk: Page
) -> None:
    (run,) = product.engine.instances(business_key=f"FY2571-NEW/{LAMPANG}", state="active")[-1:]
    sign_in(desk, address, "นายก้องภพ ระบบดี")
    desk.goto(f"{address}/processes/instances/{run.id}/repair")
    desk.get_by_label("ข้ามขั้นตอน").check()
    place = desk.locator(".repair-place").filter(has=desk.locator(".repair-answers")).first

    expect(place.locator(".repair-answers")).to_be_hidden()
    place.get_by_role("checkbox").first.check()
    expect(place.locator(".repair-answers")).to_be_visible()
    expect(desk.locator(".repair-answers:visible")).to_have_count(1)
    assert_accessible(desk, "skipping")
