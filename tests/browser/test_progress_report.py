"""An office reports on ten projects from a phone whose connection fails."""

import datetime as dt
from contextlib import closing, suppress

import pytest
from playwright.sync_api import Error, expect

from tests.support.browser import flaws, look, served
from tests.support.budget import MILLION
from tests.support.progress import ReportOffice
from tests.support.web import PASSWORD
from workflows.budget.years import ActivityRow, ProjectRow
from workflows.monitoring.reports.models import Report

pytestmark = [pytest.mark.browser, pytest.mark.slow]
NAMES = ["จัดซื้อเครื่องอบลำไย", *(f"ก่อสร้างฝายน้ำล้น หมู่ที่ {at}" for at in range(1, 10))]
OWNER = {"owner": "TH-55-A1", "owner_name": "สำนักงานเกษตรจังหวัดน่าน"}
COUNT_TAPS = "addEventListener('pointerdown', () => { sessionStorage.taps = Number(sessionStorage.taps ?? 0) + 1; })"


def inspect(page, name):
    for width in (1280, 360):
        page.set_viewport_size({"width": width, "height": 800})
        look(page, name)
    assert flaws(page) == []


def reload_offline_then_online(page):
    with suppress(Error):
        page.reload()
    page.context.set_offline(False)
    with suppress(Error):  # the browser may already be reloading by itself
        page.reload()


def test_ten_projects_take_thirteen_taps_and_survive_a_lost_connection(phone, tmp_path):
    rows = [ProjectRow(name, name, [ActivityRow(name, name, MILLION)], **OWNER) for name in NAMES]
    with closing(ReportOffice(f"sqlite:///{tmp_path}/o.db", tmp_path, rows)) as office, served(office.app) as address:
        for at, name in enumerate(NAMES):
            office.report(name, milestone="contracted", expected_end=dt.date(2027, 8 if at else 3, 31))
        task = office.asked("2027-04-01")["agency"]
        phone.on("dialog", lambda dialog: dialog.accept())
        phone.goto(f"{address}/sign-in")
        phone.fill("[name=login]", "agency")
        phone.fill("[name=password]", PASSWORD)
        with phone.expect_navigation():
            phone.keyboard.press("Enter")
        phone.add_init_script(COUNT_TAPS)
        phone.goto(f"{address}/budget/1/progress")
        expect(phone.locator("#progress-rows tbody tr")).to_have_count(10)
        inspect(phone, "progress")
        phone.goto(f"{address}/tasks/{task.id}")
        assert phone.locator("option[value=half]").count() == 9  # a purchase has no halfway mark

        phone.context.set_offline(True)
        phone.click("#report-1-answer")
        for field, text in (("#report-1-expected_end", "มิ.ย. 70"), ("#report-1-obstacles", "ผู้ขายส่งของช้า")):
            phone.click(field)
            phone.fill(field, text)
        for same in phone.locator("[value=same]").all():
            same.click()
        expect(phone.locator("#offline-notice")).to_be_visible()
        reload_offline_then_online(phone)
        expect(phone.locator("#report-1-obstacles")).to_have_value("ผู้ขายส่งของช้า")
        expect(phone.locator("[value=same]:checked")).to_have_count(9)
        inspect(phone, "progress-task")
        with phone.expect_navigation():
            phone.get_by_role("button", name="ส่งรายงาน").click()
        assert phone.evaluate("sessionStorage.taps") == "13"
        assert (len(office.rows(Report)), office.status().expected_end) == (20, dt.date(2027, 6, 30))

        phone.goto(f"{address}/budget/1/progress/report?project=1")
        phone.fill("#report-1-risks", "ราคาสูงขึ้น")
        phone.reload()
        expect(phone.locator("#report-1-risks")).to_have_value("ราคาสูงขึ้น")
        with phone.expect_navigation():
            phone.click("#report-form .btn-primary")
        assert office.status().risks == "ราคาสูงขึ้น"
        phone.goto(f"{address}/budget/1/projects/1")
        phone.click("#progress summary")
        inspect(phone, "progress-history")
