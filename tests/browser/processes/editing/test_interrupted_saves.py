"""The editor says why it cannot save, keeps the edits, and saves them when it can."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.engine import SYSTEM
from tests.support.pages.browser import assert_accessible, edit_new_draft, open_editor, sign_in
from tests.support.pages.diagram_editor import RENAME
from tests.support.processes.foreign_diagram import FOREIGN_DIAGRAM

pytestmark = pytest.mark.browser
KEPT = "() => Object.keys(localStorage).filter((key) => key.startsWith('diagram:'))"


def stored(office, draft):
    with office.engine.reading() as read:
        return read.drafts.files(draft)["a.bpmn"].decode()


def expect_obstacle(page, name):
    expect(page.locator("[data-save-obstacle]:visible")).to_have_attribute("data-save-obstacle", name)


def expect_saved(page, state="saved"):
    expect(page.locator("[data-save-state]")).to_have_attribute("data-state", state)
    expect(page.locator("[data-save-obstacle]:visible")).to_have_count(0)


def test_edits_are_saved_after_a_new_sign_in_and_after_the_network_returns(own_page, address, office):
    page = own_page("desk")
    draft = edit_new_draft(page, address, office, {"a.bpmn": FOREIGN_DIAGRAM})

    page.context.clear_cookies()
    page.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])
    expect_obstacle(page, "signed-out")
    assert_accessible(page, "editor-signed-out")
    with page.expect_popup() as opened:
        page.get_by_role("link", name="เข้าสู่ระบบในแท็บใหม่").click()
    sign_in(opened.value, address, "ผู้ดูแลระบบ")
    page.evaluate("() => window.dispatchEvent(new Event('focus'))")
    expect_saved(page)
    assert "ตรวจเอกสาร" in stored(office, draft)

    page.context.set_offline(True)
    page.evaluate(RENAME, ["ตรวจสอบ", "ตรวจใบเสร็จ"])
    expect_obstacle(page, "offline")
    page.context.set_offline(False)
    expect_saved(page)
    assert "ตรวจใบเสร็จ" in stored(office, draft)


def test_edits_outlast_the_page_and_are_merged_with_later_changes(own_page, address, office):
    page = own_page("desk")
    draft = edit_new_draft(page, address, office, {"a.bpmn": FOREIGN_DIAGRAM})
    page.on("dialog", lambda question: question.accept())
    page.route("**/save", lambda route: route.fulfill(status=503))
    page.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])
    expect_obstacle(page, "server")
    with page.expect_navigation():
        page.locator("[data-finish]").click()
    page.unroute("**/save")
    with office.engine.unit_of_work(SYSTEM) as uow:
        renamed = FOREIGN_DIAGRAM.replace('id="จบ"'.encode(), 'id="จบ" name="เสร็จสิ้น"'.encode())
        uow.drafts.save(draft, {"a.bpmn": renamed}, revision=1)

    open_editor(page, address, draft, "tools")

    expect_saved(page, "merged")
    assert "ตรวจเอกสาร" in stored(office, draft)
    assert "เสร็จสิ้น" in stored(office, draft)
    assert page.evaluate(KEPT) == []


def test_edits_reach_no_other_person_who_signs_in(own_page, address, office):
    office.hire("wanida", "วนิดา พรหมมา", "system_admin@TH")
    page = own_page("desk")
    draft = edit_new_draft(page, address, office, {"a.bpmn": FOREIGN_DIAGRAM})
    page.on("dialog", lambda question: question.accept())
    sign_in(page, address, person="wanida")

    with page.expect_response("**/preferences/token"):
        page.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])
    with page.expect_response("**/save") as retry:
        page.evaluate("() => window.dispatchEvent(new Event('online'))")
    assert not retry.value.ok
    expect_obstacle(page, "signed-out")
    open_editor(page, address, draft, "tools")

    assert page.evaluate(KEPT) == []
    assert "ตรวจเอกสาร" not in stored(office, draft)


def test_edits_are_kept_while_a_save_hangs_and_deleted_when_they_expire_or_at_sign_out(own_page, address, office):
    page = own_page("desk")
    edit_new_draft(page, address, office, {"a.bpmn": FOREIGN_DIAGRAM})
    page.route("**/save", lambda _route: None)
    with page.expect_request("**/save"):
        page.evaluate(RENAME, ["ตรวจสอบ", "ตรวจเอกสาร"])
    (key,) = page.evaluate(KEPT)
    page.evaluate("(key) => localStorage.setItem(key, JSON.stringify({ storedAt: 1 }))", f"{key}.old")

    page.goto(f"{address}/processes/drafts")
    assert page.evaluate(KEPT) == [key]

    with page.expect_navigation():
        page.locator("form[data-sign-out]").first.evaluate("(form) => form.requestSubmit()")
    assert page.evaluate(KEPT) == []
