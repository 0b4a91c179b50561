"""A planner imports the office's list and chooses the invitees of a consultation."""

from playwright.sync_api import expect

from tests.support.imports.list_files import workbook
from tests.support.pages.browser import assert_accessible


def import_list(page, address, rows):
    page.goto(f"{address}/plans")
    page.get_by_role("link", name="การมีส่วนร่วม").first.click()
    page.get_by_role("link", name="นำเข้ารายชื่อผู้มีส่วนได้ส่วนเสีย").click()
    page.locator("#file").set_input_files(
        {"name": "list.xlsx", "mimeType": "application/zip", "buffer": workbook(*rows)}
    )
    page.locator("main .btn-primary").click()
    assert_accessible(page, "stakeholders-preview")
    page.get_by_role("button", name="นำเข้าทะเบียน").click()
    page.locator("main .btn-primary").click()
    expect(page.locator("[data-register]")).to_be_visible()


def leave_out(page, sector, name):
    """On the task that plans the meeting, untick an organisation."""
    page.get_by_role("link", name="เลือกผู้รับเชิญจากทะเบียน").click()
    page.locator(f"#{sector} summary").click()
    page.get_by_label(name).uncheck()
    page.locator(f"#{sector} summary").click()
    assert_accessible(page, "stakeholders-invitees")
    page.get_by_role("button", name="บันทึกและกลับไปที่งาน").click()
