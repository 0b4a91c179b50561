"""Four eyes in real Chromium: one administrator uploads, another approves; it is in force, and taken back the same way."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.bpmn import process
from tests.support.browser import sign_in, violations
from tests.support.web import DECIDE_FORM, GOVERNOR, Office

pytestmark = pytest.mark.browser


def _approve(page: Page, proposal: str) -> None:
    page.goto(proposal)
    expect(page.locator("#impact")).to_contain_text("กระทบเรื่องที่กำลังดำเนินการ 1 เรื่อง")
    page.get_by_role("button", name="อนุมัติและให้มีผลใช้").click()
    expect(page.get_by_text("มีผลใช้แล้ว")).to_be_visible()


def test_a_version_is_proposed_approved_in_force_and_taken_back(
    office: Office, address: str, desk: Page, other_desk: Page, tmp_path: Path
) -> None:
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    office.start()
    plan, form = tmp_path / "plan.bpmn", tmp_path / "decide.form"
    short = process("plan", "จัดทำแผน").start().user_task("decide", name="พิจารณาแผน", groups=GOVERNOR, form="decide")
    plan.write_bytes(short.end().xml())
    form.write_text(json.dumps(DECIDE_FORM))
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    sign_in(other_desk, address, "วนิดา พรหมมา")

    desk.goto(f"{address}/processes/deploy")
    desk.set_input_files("#files", [plan, form])
    desk.get_by_label("เปลี่ยนอะไร เพราะอะไร").fill("ตัดขั้นยกร่าง")
    desk.get_by_role("button", name="ตรวจและเสนอ").click()
    expect(desk.get_by_text("ต้องให้ผู้ดูแลระบบอีกคนอนุมัติ")).to_be_visible()  # has to approve it
    assert violations(desk) == []
    _approve(other_desk, desk.url)
    other_desk.get_by_role("link", name="จัดทำแผน, รุ่นที่ 2").click()
    other_desk.get_by_label("เพราะอะไร").fill("ขั้นยกร่างยังจำเป็น")
    other_desk.get_by_role("button", name="นำรุ่นที่ 1 กลับมาใช้").click()
    expect(other_desk.get_by_text("ต้องให้ผู้ดูแลระบบอีกคนอนุมัติ")).to_be_visible()
    _approve(desk, other_desk.url)

    with office.engine.reading() as read:
        third, second, first = read.deployments.find(process_id="plan")
    assert third.bundle_hash == first.bundle_hash != second.bundle_hash
    assert office.start("plan:TH-51").element_id == "draft"
