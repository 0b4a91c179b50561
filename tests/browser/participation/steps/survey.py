"""A survey goes from its creation to a need in the plan."""

from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible
from tests.support.participation.surveys import csv_file, form_rows


def open_survey(page, address, unit):
    """Create and open the default survey, and return its public URL."""
    page.goto(f"{address}/participation/{unit}/surveys")
    page.get_by_role("button", name="สร้างแบบสำรวจ").click()
    assert_accessible(page, "survey-new")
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
    expect(page.locator("main progress")).to_be_hidden()
    assert_accessible(page, "survey-import")
    assert page.get_by_role("button", name="นำเข้าคำตอบ").evaluate(
        "button => { button.click(); return button.form.querySelector('progress').checkVisibility() }"
    )
    page.get_by_role("link", name="ผลสำรวจ").click()


def add_leading_need(page):
    """On a survey's page, add the first question's leading answer to the plan."""
    assert_accessible(page, "survey-results")
    page.get_by_role("link", name="แยกตามอำเภอและภาคส่วน").first.click()
    assert_accessible(page, "survey-groups")
    page.get_by_role("button", name="เพิ่มเป็นความต้องการในแผน").click()
    expect(page.locator("main")).to_contain_text("ที่มา: แบบสำรวจ")
