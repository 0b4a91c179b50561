"""A planner imports the office's list and chooses the invitees of a consultation."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.browser import look, served
from tests.support.list_files import workbook
from tests.support.paper_records import PASSWORD, LoneOffice
from tests.support.stakeholders import NAN_LIST, fill_register

pytestmark = pytest.mark.browser


def import_list(page, address, rows):
    page.goto(f"{address}/plans")
    page.get_by_role("main").get_by_role("link", name="การมีส่วนร่วม").click()
    page.get_by_role("link", name="นำเข้ารายชื่อผู้มีส่วนได้ส่วนเสีย").click()
    page.locator("#file").set_input_files(
        {"name": "list.xlsx", "mimeType": "application/zip", "buffer": workbook(*rows)}
    )
    page.locator("main .btn-primary").click()
    look(page, "stakeholders-preview")
    page.get_by_role("button", name="นำเข้าทะเบียน").click()
    page.locator("main .btn-primary").click()
    expect(page.locator("[data-register]")).to_be_visible()


def leave_out(page, sector, name):
    """On the task that plans the meeting, untick an organisation."""
    page.get_by_role("link", name="เลือกผู้รับเชิญจากทะเบียน").click()
    page.locator(f"#{sector} summary").click()
    page.get_by_label(name).uncheck()
    page.locator(f"#{sector} summary").click()
    look(page, "stakeholders-invitees")
    page.get_by_role("button", name="บันทึกและกลับไปที่งาน").click()


def test_from_the_list_to_the_invitees(sqlite_url, tmp_path, desk, phone):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        office.start_after("draft")
        for page in (desk, phone):
            page.goto(f"{address}/plans")
            page.locator("[name=login]").fill("planner")
            page.locator("[name=password]").fill(PASSWORD)
            page.keyboard.press("Enter")
            page.wait_for_url(f"{address}/plans")
            import_list(page, address, NAN_LIST)
            look(page, "stakeholders-register")
            page.get_by_role("link", name="หอการค้าจังหวัดน่าน").click()
            look(page, "stakeholders-entry")
        with office.engine.unit_of_work() as uow:
            fill_register(uow, "TH-55", 200)
        for page, name in ((desk, "ที่ว่าการอำเภอปัว"), (phone, "สำนักงานเกษตรจังหวัดน่าน")):
            page.goto(f"{address}/tasks/{office.task('plan_meeting').id}")
            page.locator("[name='v:place']").fill(name)
            leave_out(page, "regional", name)
            expect(page.locator("[data-missing-required]")).to_contain_text(name)
            expect(page.locator("[name='v:place']")).to_have_value(name)
            look(page, "stakeholders-task")
        expect(phone.locator("[data-list-row]")).to_have_count(206)
