"""A survey from its creation to a need in the plan. Each step is a function that other journeys can use."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.browser import look, served
from tests.support.paper_records import PASSWORD, LoneOffice
from tests.support.surveys import csv_file, form_rows

pytestmark = pytest.mark.browser


def open_survey(page, address, unit):
    """Create and open the default survey, and return its public URL."""
    page.goto(f"{address}/participation/{unit}/surveys")
    page.get_by_role("button", name="สร้างแบบสำรวจ").click()
    look(page, "survey-new")
    page.get_by_role("button", name="เปิดรับคำตอบ").click()
    return address + page.locator("[data-public-link]").get_attribute("href")


def answer_survey(page, url):
    page.goto(url)
    page.locator("#q1").get_by_label("ถนนและการเดินทาง").check()
    page.locator("#district").select_option(index=1)
    page.get_by_role("button", name="ส่งคำตอบ").click()
    expect(page.locator("[data-sent]")).to_be_visible()


def import_google_form(page, address, unit):
    page.goto(f"{address}/participation/{unit}/surveys/import")
    page.locator("#file").set_input_files(
        {"name": "แบบสำรวจ.csv", "mimeType": "text/csv", "buffer": csv_file(form_rows(60))}
    )
    page.locator("main .btn-primary").click()
    expect(page.locator("[data-counts]")).to_contain_text("คำตอบใหม่ 60")
    look(page, "survey-import")
    page.get_by_role("button", name="นำเข้าคำตอบ").click()
    page.get_by_role("link", name="ผลสำรวจ").click()


def add_leading_need(page):
    """On a survey's page, add the first question's leading answer to the plan."""
    look(page, "survey-results")
    page.get_by_role("link", name="แยกตามอำเภอและภาคส่วน").first.click()
    look(page, "survey-groups")
    page.get_by_role("button", name="เพิ่มเป็นความต้องการในแผน").click()
    expect(page.locator("main")).to_contain_text("ที่มา: แบบสำรวจ")


def test_a_survey_reaches_the_plan(sqlite_url, tmp_path, desk, phone, own_page):
    with closing(LoneOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        for page in (desk, phone):
            page.goto(f"{address}/sign-in")
            page.locator("[name=login]").fill("planner")
            page.locator("[name=password]").fill(PASSWORD)
            with page.expect_navigation():
                page.keyboard.press("Enter")
        url, citizen = open_survey(phone, address, office.unit), own_page("phone", java_script_enabled=False)
        for _person in range(5):
            answer_survey(citizen, url)
        phone.reload()
        add_leading_need(phone)
        phone.goto(f"{address}/surveys/1/invitees")
        phone.get_by_role("button", name="สร้างลิงก์เฉพาะราย").click()
        look(phone, "survey-invitees")
        answer_survey(citizen, phone.locator("[data-link]").first.inner_text())
        for name, page_url in (("public", url), ("question", f"{address}/surveys/1/questions/1")):
            phone.goto(page_url)
            look(phone, f"survey-{name}")
        import_google_form(desk, address, office.unit)
        add_leading_need(desk)
