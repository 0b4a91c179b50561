"""A draft tried out in real Chromium: from its page to the end of the process, in Thai and for everybody to use."""

from __future__ import annotations

from playwright.sync_api import Page, expect

from tests.browser.test_every_shape import LATIN, NOT_OURS
from tests.support.browser import sign_in, violations
from tests.support.web import GOVERNOR, Office


def _look(page: Page) -> None:
    assert set(page.locator("main").evaluate(LATIN)) - NOT_OURS == set()
    assert violations(page) == []


def test_a_draft_is_tried_from_its_page_to_its_end(desk: Page, address: str, office: Office) -> None:
    with office.engine.unit_of_work() as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่างใหม่").id
    sign_in(desk, address, "ผู้ดูแลระบบ")
    desk.goto(f"{address}/processes/drafts/{draft}")

    desk.get_by_role("link", name="ทดลองกระบวนการ").click()
    desk.get_by_label("ชื่อที่ใช้ในแผนภาพ").fill("who")
    desk.get_by_label("ชนิด").select_option("text")
    desk.get_by_label("ค่า").fill(GOVERNOR)
    _look(desk)
    desk.get_by_role("button", name="เริ่มทดลอง").click()
    expect(desk.locator("[data-diagram][data-state=ready]")).to_be_visible()
    _look(desk)
    desk.get_by_role("link", name="ตอบงานนี้").click()
    _look(desk)
    desk.get_by_role("button", name="ส่งร่าง").click()
    expect(desk.get_by_text("ดำเนินการ “ยกร่างแผน” แล้ว")).to_be_visible()
    desk.get_by_role("button", name="ดำเนินการต่อจนจบด้วยคำตอบตัวอย่าง").click()

    expect(desk.get_by_text("กระบวนการสิ้นสุดใน")).to_be_visible()
