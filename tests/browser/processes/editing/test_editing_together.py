"""Two people who edit one draft see each other's presence and lose none of their changes."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM, Actor, DiagramSteps, with_layout
from tests.support.engine.bpmn import process
from tests.support.pages.browser import open_editor, sign_in, violations
from tests.support.pages.diagram_editor import RENAME
from tests.support.web import DECIDE_FILE, PLANNERS, Office

pytestmark = pytest.mark.browser
FILE = "own.bpmn"


@pytest.fixture
def draft(office: Office, address: str, desk: Page, other_desk: Page) -> int:
    """A draft, and two administrators at their desks."""
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    plan = process("own", "จัดทำแผน").start().user_task("survey", name="สำรวจ", groups=PLANNERS, form="decide")
    plan.user_task("draft", name="ยกร่าง", groups=PLANNERS, form="decide").end()
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create({FILE: with_layout(plan.xml()), DECIDE_FILE[0]: DECIDE_FILE[1]}).id
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    sign_in(other_desk, address, "วนิดา พรหมมา")
    return draft


def _names(office: Office, draft: int) -> dict[str, str]:
    with office.engine.reading() as read:
        return {step.id: step.name for step in DiagramSteps(read.drafts.files(draft)[FILE]).steps()}


def _who_was_faster_in_another_window_is_told_that_it_was_they_themselves(
    office: Office, page: Page, draft: int
) -> None:
    with office.engine.unit_of_work(Actor("admin")) as uow:
        steps = DiagramSteps(uow.drafts.files(draft)[FILE])
        steps.rename("draft", "ร่างแรก")
        uow.drafts.save(draft, {FILE: steps.written()}, revision=uow.drafts.get(draft).revision)

    page.evaluate(RENAME, ["draft", "ร่างที่สอง"])

    dialog = page.get_by_role("dialog", name="ท่านแก้ไขร่างนี้ในอีกหน้าต่างหนึ่งแล้ว")
    expect(dialog).to_contain_text("ท่านเองในอีกหน้าต่างหนึ่ง ·")
    expect(dialog).not_to_contain_text("ผู้อื่น")
    expect(page.locator("[data-save-state]")).to_have_text("ท่านแก้ไขร่างนี้ในอีกหน้าต่างหนึ่งแล้ว")


def test_of_two_who_draw_at_once_each_sees_the_other_and_both_changes_and_keeps_their_own(
    office: Office, address: str, desk: Page, other_desk: Page, draft: int
) -> None:
    open_editor(desk, address, draft)
    expect(desk.locator(".presence")).to_have_text("")
    open_editor(other_desk, address, draft)
    expect(other_desk.locator(".presence")).to_have_text("ผู้ดูแล ระบบ กำลังแก้ไข")
    listing = desk.context.new_page()
    listing.goto(f"{address}/processes/drafts")
    expect(listing.locator("#drafts .presence")).to_have_text("วนิดา พรหมมา กำลังแก้ไข")
    listing.goto(f"{address}/processes/drafts/{draft}/steps")
    expect(listing.locator(".presence")).to_have_text("วนิดา พรหมมา กำลังแก้ไข")

    desk.evaluate(RENAME, ["survey", "สำรวจความต้องการ"])
    expect(desk.locator("[data-save-state]")).to_have_attribute("data-state", "saved")
    other_desk.evaluate(RENAME, ["survey", "สรุปข้อมูล"])

    dialog = other_desk.get_by_role("dialog", name="มีคนอื่นแก้ไขร่างนี้แล้ว")
    expect(dialog).to_contain_text("ผู้ดูแล ระบบ")
    expect(dialog.locator("section")).to_have_count(2)
    theirs, own = dialog.locator("section").all()
    expect(theirs.locator(".change-list li")).to_have_count(1)
    expect(theirs.locator(".change-list li")).to_contain_text("สำรวจความต้องการ")
    expect(theirs.locator(".is-changed")).to_have_attribute("data-element-id", "survey")
    expect(own.locator(".change-list li")).to_have_count(1)
    expect(own.locator(".is-changed")).to_have_attribute("data-element-id", "survey")
    assert violations(other_desk) == []
    dialog.get_by_role("button", name="เก็บของฉันเป็นสำเนา").click()
    other_desk.wait_for_url(lambda url: f"/{draft}/" not in url)
    other_desk.wait_for_selector("[data-editor][data-state=ready]")

    first, copy = _names(office, draft), _names(office, draft + 1)
    assert first["survey"] == "สำรวจความต้องการ"
    assert copy["survey"] == "สรุปข้อมูล"
    _who_was_faster_in_another_window_is_told_that_it_was_they_themselves(office, desk, draft)
