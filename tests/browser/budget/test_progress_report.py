"""An office reports on ten projects from a phone whose connection fails."""

import datetime as dt
from contextlib import closing, suppress

import pytest
from playwright.sync_api import Error, expect

from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice
from tests.support.budget.visits import phone_photo
from tests.support.pages.browser import flaws, served
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]
NAMES = ["จัดซื้อเครื่องอบลำไย", *(f"ก่อสร้างฝายน้ำล้น หมู่ที่ {at}" for at in range(1, 10))]
OWNER = {"owner": "TH-55-A1", "owner_name": "สำนักงานเกษตรจังหวัดน่าน"}
COUNT_TAPS = "addEventListener('pointerdown', () => { sessionStorage.taps = Number(sessionStorage.taps ?? 0) + 1; })"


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
            office.report(
                name,
                milestone="contracted",
                expected_end=dt.date(2027, 8 if at else 3, 31),
                spending={office.year.activities[name]: Spending(MILLION, 0)},
            )
        task = office.asked("2027-04-01")["agency"]
        phone.on("dialog", lambda dialog: dialog.accept())
        phone.add_init_script(COUNT_TAPS)
        open_as(phone, office, "agency", f"{address}/budget/1/progress")
        expect(phone.locator("main tbody tr")).to_contain_text("0 / 10")
        assert flaws(phone) == []
        phone.goto(f"{address}/tasks/{task.id}")
        assert phone.locator("option[value=half]").count() == 9  # a purchase has no halfway mark

        phone.context.set_offline(True)
        phone.locator(".report-fields summary").first.click()
        for field, text in (("#report-1-expected_end", "มิ.ย. 70"), ("#report-1-obstacles", "ผู้ขายส่งของช้า")):
            phone.click(field)
            phone.fill(field, text)
        for same in phone.locator("[value=same]").all():
            same.click()
        expect(phone.locator("#offline-notice")).to_be_visible()
        reload_offline_then_online(phone)
        expect(phone.locator("#report-1-obstacles")).to_have_value("ผู้ขายส่งของช้า")
        expect(phone.locator("[value=same]:checked")).to_have_count(9)
        assert flaws(phone) == []
        with phone.expect_navigation():
            phone.get_by_role("button", name="ส่งรายงาน").click()
        assert phone.evaluate("sessionStorage.taps") == "13"
        assert (len(office.rows(ProgressReport)), office.status().expected_end) == (20, dt.date(2027, 6, 30))

        phone.goto(f"{address}/budget/1/progress/report?project=1")
        phone.fill("#report-1-risks", "ราคาสูงขึ้น")
        phone.reload()
        expect(phone.locator("#report-1-risks")).to_have_value("ราคาสูงขึ้น")
        phone.fill("#report-1-paid-1", "250,000")
        photo = {"name": "site.jpg", "mimeType": "image/jpeg", "buffer": b"text"}
        phone.set_input_files(".report-photos input", photo)
        expect(phone.locator(".report-photos .field-error")).to_be_visible()
        uploads = []
        phone.route("**/photos", lambda route: uploads.append(route))  # noqa: PLW0108 - Playwright rejects built-ins
        with phone.expect_request("**/photos"):
            phone.set_input_files(".report-photos input", photo | {"buffer": phone_photo()})
        phone.click("#report-form .btn-primary")
        assert not office.status().risks  # The report waits for its photograph.
        with phone.expect_navigation():
            uploads[0].continue_()
        expect(phone.locator("#history")).to_contain_text("250,000")
        expect(phone.locator("#history img")).to_have_count(1)
        assert office.status().risks == "ราคาสูงขึ้น"
        phone.goto(f"{address}/budget/1/projects/1")
        phone.click("[data-entry=report] summary >> nth=0")
        assert flaws(phone) == []


def test_a_report_outlives_its_tab_and_its_task(phone, tmp_path):
    def reopened(page, text):
        context, url = page.context, page.url
        context.set_offline(True)
        if page.locator("#report-1-answer").is_visible():
            page.click("#report-1-answer")
        else:
            page.click(".report-fields summary")
        page.select_option("#report-1-milestone", "half")
        page.fill("#report-1-expected_end", "ส.ค. 70")
        page.fill("#report-1-obstacles", text)
        page.close()
        context.set_offline(False)
        page = context.new_page()
        page.goto(url, wait_until="commit")
        expect(page.locator("#report-1-obstacles")).to_have_value(text, timeout=20_000)
        page.wait_for_load_state()
        return page

    with closing(ReportOffice(f"sqlite:///{tmp_path}/o.db", tmp_path)) as office, served(office.app) as address:
        task, page = office.asked("2027-04-01")["agency"], phone.context.new_page()
        open_as(page, office, "agency", f"{address}/tasks/{task.id}")
        page = reopened(page, "ฝนตกหนัก")
        office.report("road", percent=10, source="sheet")
        assert "agency" not in office.asked()
        page.fill("#report-1-risks", "น้ำหลาก")
        expect(page.locator("[data-draft-ended]").first).to_be_attached(timeout=20_000)
        with page.expect_navigation():
            page.get_by_role("button", name="ส่งรายงาน").click()
        assert (office.status().obstacles, office.status().risks) == ("ฝนตกหนัก", "น้ำหลาก")

        page.goto(f"{address}/budget/1/progress/report")
        page = reopened(page, "ถนนขาด")
        expect(page.locator("[data-brought-back] > *")).to_have_count(1)  # the notice, without a copy of the answers
        page.context.set_offline(True)
        page.click("#report-form .btn-primary")
        expect(page.locator("#held-notice")).to_be_visible()
        held = page.inner_text("#held-notice")
        page.context.set_offline(False)
        expect(page.locator("#held-notice")).not_to_have_text(held, timeout=20_000)
        with page.expect_navigation():
            page.click("#report-form .btn-primary")
        assert (office.status().obstacles, page.evaluate("localStorage.unsent")) == ("ถนนขาด", None)
