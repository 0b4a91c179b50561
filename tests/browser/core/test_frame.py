"""The page layout in Chromium: accessibility, width, drafts, keyboard use, the split view and the diagram."""

from __future__ import annotations

import re
import time

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.processes.tasks.drafts import find_draft
from tests.support.pages.browser import (
    ConsoleErrors,
    assert_accessible,
    click_to_sign_in,
    flaws,
    open_detail,
    overflow,
    sign_in,
)
from tests.support.web import Office

pytestmark = pytest.mark.browser


def wait_for_draft(office: Office, task_id: str, text: str) -> None:
    for _ in range(100):
        with office.engine.reading() as read:
            draft = find_draft(read.session, task_id)
        if draft is not None and [text] in draft.typed.values():
            return
        time.sleep(0.1)
    pytest.fail(f"Expected {text!r} in the draft, but it never came.")


def test_every_page_is_accessible_quiet_and_within_its_width(office: Office, address: str, desk: Page) -> None:
    complaints = ConsoleErrors(desk)
    for due in ("2026-11-20T16:30:00+07:00", "2026-11-25T16:30:00+07:00", None):
        task = office.taken(due=due)
    findings: dict[str, list[str]] = {}

    desk.goto(f"{address}/sign-in")
    findings["sign-in"] = flaws(desk)
    click_to_sign_in(desk, address, "สมชาย ใจดี")
    desk.wait_for_load_state("networkidle")
    findings["inbox"] = flaws(desk)
    desk.set_viewport_size({"width": 360, "height": 740})
    desk.goto(f"{address}/tasks/{task.id}")
    open_detail(desk, "diagram")
    expect(desk.locator("[data-diagram]")).to_have_attribute("data-state", "ready")
    findings["task"] = flaws(desk)
    desk.get_by_role("button", name="ส่งร่าง").click()
    expect(desk.get_by_role("alert")).to_be_focused()
    findings["task with errors"] = flaws(desk)
    for path in (f"/tasks/{task.id}?detail=all", "/sessions", "/nowhere"):
        desk.goto(f"{address}{path}")
        findings[path] = flaws(desk)

    assert {name: found for name, found in findings.items() if found} == {}
    assert complaints.serious() == []


def test_a_long_menu_ends_beside_the_footer(address: str, desk: Page) -> None:
    desk.set_viewport_size({"width": 1280, "height": 700})
    sign_in(desk, address, person="admin")
    desk.goto(f"{address}/users")
    desk.evaluate("scrollTo({top: document.body.scrollHeight, behavior: 'instant'})")

    rail, foot = (desk.locator(part).bounding_box() for part in (".rail", ".foot"))
    assert rail["x"] + rail["width"] <= foot["x"]
    assert_accessible(desk, "menu")


def test_what_is_typed_is_there_again_after_closing_the_page(office: Office, address: str, desk: Page) -> None:
    task = office.taken()
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks/{task.id}")

    desk.get_by_label("ชื่อแผน").fill("แผนพัฒนาจังหวัดลำปาง")
    expect(desk.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
    desk.get_by_label("งบประมาณ").fill("1,250")
    desk.goto(f"{address}/tasks")  # before the next save was due: it is sent on leaving
    wait_for_draft(office, task.id, "1,250")
    desk.goto(f"{address}/tasks/{task.id}")

    expect(desk.get_by_label("ชื่อแผน")).to_have_value("แผนพัฒนาจังหวัดลำปาง")
    expect(desk.get_by_label("งบประมาณ")).to_have_value("1,250")


def test_typing_offers_to_release_and_a_comment_survives_the_buttons(office: Office, address: str, desk: Page) -> None:
    task = office.start()
    page = f"{address}/tasks/{task.id}"
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{page}?detail=all")
    comment = desk.locator("[data-comment-on] textarea")
    comment.fill("ยังไม่ได้ส่ง")

    desk.get_by_label("ชื่อแผน").fill("แผนพัฒนาจังหวัดลำปาง")
    expect(desk.locator(".task-actions [data-claim]")).to_have_count(0)
    with desk.expect_navigation():
        desk.get_by_role("button", name="คืนงาน").click()

    desk.goto(page)
    expect(comment).to_have_value("ยังไม่ได้ส่ง")
    with desk.expect_navigation():
        desk.locator(".thread-send button").click()
    desk.goto(f"{page}?detail=history")
    expect(comment).to_have_value("")

    comment.fill("ก่อนงานจบ")
    office.engine.cancel(task.instance_id, reason="ยกเลิก")
    desk.goto(page)
    expect(comment).to_be_visible()
    expect(comment).to_have_value("ก่อนงานจบ")


def test_enter_in_a_field_does_not_decide_and_a_tick_brings_its_question(
    office: Office, address: str, desk: Page
) -> None:
    task = office.taken()
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks/{task.id}")
    expect(desk.get_by_label("เปลี่ยนเพราะอะไร")).to_be_hidden()

    desk.get_by_label("ชื่อแผน").fill("แผน")
    desk.get_by_label("ชื่อแผน").press("Enter")
    desk.get_by_label("สาระสำคัญเปลี่ยน").check()

    expect(desk.get_by_label("เปลี่ยนเพราะอะไร")).to_be_visible()
    expect(desk).to_have_url(f"{address}/tasks/{task.id}")
    assert office.engine.task(task.id).state == "assigned"


def test_the_inbox_is_worked_by_keyboard(office: Office, address: str, desk: Page) -> None:
    first = office.taken(due="2026-11-20T16:30:00+07:00")
    second = office.taken(key="plan:2", due="2026-11-30T16:30:00+07:00")
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks")
    pane = desk.locator("[data-inbox-pane] article")
    expect(pane).to_have_attribute("data-task", first.id)

    desk.keyboard.press("j")
    desk.keyboard.press("Enter")

    expect(pane).to_have_attribute("data-task", second.id)
    expect(desk).to_have_url(re.compile(rf"task={second.id}"))
    desk.reload()
    expect(pane).to_have_attribute("data-task", second.id)
    desk.keyboard.press("Shift+Slash")
    expect(desk.get_by_role("dialog")).to_be_visible()
    desk.get_by_role("button", name="ปิดแป้นลัด").click()
    expect(desk.locator("body")).not_to_have_attribute("data-shortcuts", "on")
    desk.wait_for_load_state()
    desk.keyboard.press("Shift+Slash")
    expect(desk.get_by_role("dialog")).to_be_hidden()


def test_on_a_phone_a_row_opens_the_whole_page(office: Office, address: str, phone: Page) -> None:
    task = office.taken()
    sign_in(phone, address, "สมชาย ใจดี")
    phone.goto(f"{address}/tasks")

    phone.get_by_role("link", name="ยกร่างแผน").click()

    expect(phone).to_have_url(f"{address}/tasks/{task.id}")


def test_finishing_in_the_pane_opens_the_next_task_there(office: Office, address: str, desk: Page) -> None:
    office.taken(due="2026-11-20T16:30:00+07:00")
    second = office.taken(key="plan:2", due="2026-11-30T16:30:00+07:00")
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks")

    desk.get_by_label("ชื่อแผน").fill("แผน")
    desk.get_by_role("button", name="ส่งร่าง").click()

    expect(desk.get_by_text("เลขอ้างอิง")).to_be_visible()
    expect(desk.locator("[data-inbox-pane] article")).to_have_attribute("data-task", second.id)


def test_thai_labels_break_between_words_only(office: Office, address: str, desk: Page) -> None:
    sign_in(desk, address, "สมชาย ใจดี")
    desk.goto(f"{address}/tasks")
    label = "พิจารณากลั่นกรองแผนพัฒนาจังหวัดและข้อเสนอโครงการ"

    lines = desk.evaluate(
        """async label => {
            const { unbroken } = await import(document.documentElement.dataset.viewerScript);
            return unbroken(label);
        }""",
        label,
    )

    assert "".join(lines) == label
    assert {"พิจารณา", "จังหวัด", "โครงการ"} <= set(lines)


def test_many_positions_of_a_task_do_not_widen_its_page(
    office: Office, address: str, desk: Page, monkeypatch: pytest.MonkeyPatch
) -> None:
    title = "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดเชียงใหม่, " * 4
    monkeypatch.setattr(office.directory, "group_titles", lambda _session, groups: dict.fromkeys(groups, title))
    sign_in(desk, address, "สมชาย ใจดี")

    desk.goto(f"{address}/tasks/{office.start().id}")

    expect(desk.locator(".chip", has_text="เชียงใหม่")).to_be_visible()
    assert overflow(desk) <= 0
