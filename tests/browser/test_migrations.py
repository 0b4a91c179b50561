"""Running plans go on by a new version, in real Chromium: chosen, tried out, moved while the page looks on."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.bpmn import process
from tests.support.browser import flaws, overflow, sign_in, violations
from tests.support.web import Office
from tests.web.test_migrating_pages import DUE, deploy_longer

pytestmark = pytest.mark.browser


def test_one_choice_is_that_of_all_times_and_each_can_still_be_changed(
    phone: Page, address: str, office: Office
) -> None:
    old = _deploy_twice(office)
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    phone.goto(f"{address}/processes/{old}/migrate")
    kept = phone.get_by_role("radio", name="คงวันเดิม")
    common = phone.get_by_label("ใช้แบบเดียวกันทั้ง 3 กำหนดเวลา")

    common.select_option(label="คงวันเดิม")
    assert [one.is_checked() for one in kept.all()] == [True] * 3
    phone.get_by_role("radio", name="นับตั้งแต่วันนี้").last.check()
    expect(common).to_have_value("")
    assert [one.is_checked() for one in kept.all()] == [True, True, False]
    assert flaws(phone) == []
    phone.get_by_role("button", name="ลองดู").click()
    expect(phone.get_by_text("ย้ายได้ 1 จาก 1 เรื่อง")).to_be_visible()


def _deploy_twice(office: Office) -> int:
    """Start a run with three times side by side, and deploy a version with a further step; return the earlier one."""
    for last in ("", "check"):
        drawn = process("times").start().parallel("split")
        for number in range(3):
            drawn.at("split").user_task(f"step_{number}", name=f"ขั้นที่ {number}", due="P9D" if last else "P5D")
            drawn = (drawn.user_task(f"{last}_{number}") if last else drawn).end(f"end_{number}")
        versions = office.engine.deploy(drawn.file()).definitions
        if not last:
            old = versions[0].id
            office.engine.start("times")
    return old


def test_plans_are_tried_out_moved_and_taken_back(phone: Page, address: str, office: Office) -> None:
    runs = [office.start(f"plan:{number}", due=DUE).instance_id for number in range(11)]
    old, _new = deploy_longer(office, "P9D")
    sign_in(phone, address, "ผู้ดูแล ระบบ")

    phone.goto(f"{address}/processes/{old}")
    phone.get_by_role("link", name="ย้ายเรื่องที่กำลังดำเนินการไปใช้อีกรุ่นหนึ่ง").click()
    expect(phone.get_by_text("จะให้ 11 จาก 11 เรื่องดำเนินการต่ออย่างไร")).to_be_visible()
    phone.get_by_label("คงวันเดิม").check()
    phone.get_by_role("button", name="ลองดู").click()
    expect(phone.get_by_text("ย้ายได้ 11 จาก 11 เรื่อง")).to_be_visible()
    assert violations(phone) == []
    assert overflow(phone) <= 0

    phone.get_by_label("เหตุผลที่ย้าย").fill("เพิ่มขั้นตรวจทาน")
    phone.get_by_role("button", name="ย้ายเรื่องที่เลือก").click()
    expect(phone.get_by_text("ดำเนินการแล้ว 0 จาก 11 เรื่อง")).to_be_visible()
    office.engine.run_due()  # as a worker does; the page follows by itself
    expect(phone.get_by_text("ดำเนินการแล้ว 11 จาก 11 เรื่อง")).to_be_visible()
    assert {office.engine.instance(run).version for run in runs} == {2}
    assert violations(phone) == []

    phone.get_by_role("button", name="ยกเลิกการย้าย").first.click()
    expect(phone.get_by_text("เรื่องกลับไปใช้รุ่นเดิมแล้ว")).to_be_visible()
