"""The editor of expressions in real Chromium: its help is Thai, knows what the engine runs, and marks what nobody can read."""

from __future__ import annotations

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.browser.test_every_shape import LATIN
from tests.support.browser import edit_new_draft, select_element, violations
from tests.support.web import Office
from workflows.definitions import bundle

pytestmark = pytest.mark.browser


@pytest.fixture
def written(desk: Page, address: str, office: Office) -> Locator:
    """The expression of a way in the plan of a province."""
    edit_new_draft(desk, address, office, bundle("provincial-plan"))
    select_element(desk, "must_review_to_sign_unchanged")
    desk.get_by_text("ขั้นสูง").click()
    return desk.locator("[data-entry-id=condition]")


def _write(page: Page, text: str) -> None:
    page.keyboard.press("Control+A")
    page.keyboard.type(text)


def test_what_cannot_be_read_is_marked_and_told_in_thai_as_functions_are(desk: Page, written: Locator) -> None:
    written.locator(".cm-content").click()
    _write(desk, "1 ) 2")
    written.locator(".cm-lintRange").first.hover()

    expect(desk.locator(".cm-diagnosticText")).to_have_text("อ่านส่วนนี้ของสูตรไม่ได้")
    expect(written).to_contain_text("อ่านสูตรนี้ไม่ได้")
    desk.keyboard.press("Escape")
    _write(desk, "working days between(today(), today(), unit) > 5")
    expect(written).not_to_contain_text("อ่านสูตรนี้ไม่ได้")  # the product's own functions are none to mend
    expect(written.locator(".cm-lintRange")).to_have_count(0)

    _write(desk, "coun")
    expect(desk.locator(".cm-completionInfo")).to_have_text("จำนวนค่าในรายการ")
    expect(desk.get_by_role("listbox", name="คำที่เลือกใช้ได้")).to_be_visible()
    _write(desk, "i")
    expect(desk.get_by_role("option", name="if")).to_contain_text("โครงสูตร")


def test_the_large_editor_of_an_expression_is_thai_fits_a_phone_and_is_closed_there(
    desk: Page, written: Locator
) -> None:
    desk.set_viewport_size({"width": 360, "height": 740})
    written.scroll_into_view_if_needed()
    expect(written.get_by_title("เปิดช่องแก้ไขใหญ่")).to_be_visible()  # where nothing hovers
    written.get_by_title("เปิดช่องแก้ไขใหญ่").click()
    popup = desk.get_by_role("dialog", name="สูตร")
    expect(popup.locator(".bio-properties-panel-popup__title")).to_have_text("สูตร")
    assert popup.evaluate(LATIN) == []
    popup.get_by_role("textbox", name="สูตร").press_sequentially(" ")
    close = popup.get_by_title("บันทึกและปิด")
    expect(close).to_be_in_viewport(ratio=1)
    assert violations(desk) == []
    close.click()
    expect(popup).to_have_count(0)
