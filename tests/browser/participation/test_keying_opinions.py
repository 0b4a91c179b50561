"""Opinions are entered by keyboard or imported from a list, and a printed receipt leads to its opinion."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.imports.list_files import workbook
from tests.support.pages.browser import assert_accessible, flaws, sign_in
from tests.support.participation.opinion_pages import DESK
from tests.support.participation.opinions import WEIR, open_hearing
from tests.support.plans.writing import WRITERS

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.fixture
def product(sqlite_url, tmp_path):
    with closing(open_hearing(sqlite_url, tmp_path)) as opened:
        yield opened


def test_from_paper_and_a_list_to_receipts(product, address, desk):
    sign_in(desk, address, person=product.holder(WRITERS).actor.id)
    desk.goto(f"{address}{DESK}/key")
    expect(desk.locator("#text")).to_be_focused()
    desk.fill("#day", product.day().isoformat())  # the following opinions keep this date
    desk.focus("#text")
    for count, text in enumerate(("ขอถังเก็บน้ำที่หมู่ 6", "<b>" + "w" * 90), 1):
        expect(desk.locator("#text")).to_be_focused()
        desk.keyboard.insert_text(text)
        desk.keyboard.press("Tab")
        desk.keyboard.press("Enter")
        expect(desk.locator("[data-opinion]")).to_have_count(count)
    assert flaws(desk) == []
    desk.goto(f"{address}{DESK}/import")
    assert flaws(desk) == []
    rows = [("มานะ ใจดี", WEIR, "ขอฝาย โทร 080-000-0001"), ("มาลี มีสุข", "ถนน", "ไฟถนนดับ"), ("ปิติ มีสุข", "ถนน")]
    file = {"name": "เวที.xlsx", "mimeType": "application/zip", "buffer": workbook(("ชื่อ", "เรื่อง", "ความเห็น"), *rows)}
    desk.set_input_files("#file", file)
    desk.click("main .btn-primary")
    expect(desk.locator("[data-fate]")).to_have_count(3)
    assert flaws(desk) == []
    desk.click("main .btn-primary")
    desk.click("main a[href$='/keyed']")
    expect(desk.locator("[data-opinion]")).to_have_count(4)
    assert_accessible(desk, "opinions-keyed")
    desk.click("main .btn-primary")
    expect(desk.locator(".opinion-slip svg")).to_have_count(4)
    assert flaws(desk) == []
    code = desk.locator("[data-code]").first.inner_text()
    desk.goto(desk.locator(".opinion-slip p:last-of-type").first.inner_text().split()[-1])
    desk.fill("[name=code]", code)
    desk.keyboard.press("Enter")
    expect(desk.locator("main")).to_contain_text("ขอถังเก็บน้ำที่หมู่ 6")
