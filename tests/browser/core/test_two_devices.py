"""Answers to one task from two devices are merged, and conflicting rows are shown for the user to choose."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.browser import served, sign_in
from tests.support.participation.answers import single_form_consultation
from tests.support.plans.task_steps import PLANNER, to_the_draft
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_answers_of_two_devices_are_joined(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    deploy_unchecked(product.engine, single_form_consultation())
    key, planner = to_the_draft(product), product.holder(PLANNER).actor
    product.act(key, "draft", {"edition": 1})
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {"document_number": "ลพ 0017.2/ว 812", "outcome": "sign"}, outcome="sign")
    opinions = [{"sector": "civil", "speaker": f"กลุ่ม {row}", "text": f"ความเห็นข้อ {row}"} for row in range(13)]
    product.act(key, "hold_meeting", {"held_on": product.day(10), "opinions": opinions, "summary": "สรุป"})
    task = product.task(key, "answer").id
    product.engine.claim(task, planner)
    with served(product.app) as address:
        sign_in(desk, address, person=planner.id)
        phone = desk.context.new_page()
        phone.set_viewport_size({"width": 360, "height": 740})
        for window in (desk, phone):
            window.goto(f"{address}/tasks/{task}")
        first, second = ("[name='v:answers:s0:reason']", "[name='v:answers:s1:reason']")

        phone.fill(first, "จากโทรศัพท์")
        phone.locator(first).blur()
        expect(phone.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
        desk.fill(second, "จากโต๊ะ")
        desk.get_by_role("button", name="แสดงร่างที่รวมแล้ว").click()
        expect(desk.locator(first)).to_have_value("จากโทรศัพท์")
        expect(desk.locator(second)).to_have_value("จากโต๊ะ")

        phone.fill(second, "อีกอย่าง")
        phone.locator(second).blur()
        keep = phone.get_by_role("button", name="ใช้ที่แก้ไขในหน้านี้")
        expect(keep).to_be_in_viewport()
        with phone.expect_navigation():
            phone.locator(".outcome button[type=submit]").click()
        expect(phone.locator(".error-summary")).to_contain_text("มีการแก้ไขช่องเดียวกัน")
        with phone.expect_navigation():
            keep.click()
        expect(phone.locator(second)).to_have_value("อีกอย่าง")
        expect(phone.locator("[data-draft-choice]")).to_have_count(0)
    product.close()
