"""The editor says why it cannot save, keeps the edits, and saves them when it can."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from saanphaen.engine import SYSTEM
from tests.support.pages.browser import assert_accessible, edit_new_draft, open_editor, sign_in
from tests.support.pages.diagram_editor import RENAME
from tests.support.processes.foreign_diagram import FOREIGN_DIAGRAM

pytestmark = pytest.mark.browser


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
    assert page.evaluate("() => Object.keys(localStorage).filter((key) => key.startsWith('diagram:'))") == []
