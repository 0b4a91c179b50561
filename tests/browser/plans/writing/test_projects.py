"""Project import, autosave and the accessibility of the project pages in Chromium."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.files.word_files import PICTURE, document, p
from tests.support.files.word_text import TEXT, bold
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import ConsoleErrors, flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.word_chapter import thai_chapter

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_a_list_comes_in_and_its_project_saves_itself(site: str, phone: Page, tmp_path: Path) -> None:
    complaints, file = ConsoleErrors(phone), tmp_path / "list.xlsx"
    file.write_bytes(
        workbook(("ชื่อโครงการ", "หน่วยงาน", "ปี 2571", "รวม"), ("สร้างฝาย", "ชมรมชาวนา", 2_500_000, 2_600_000))
    )
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/plans/{LAMPANG}/import")
    phone.locator("#file").set_input_files(file)
    phone.locator("main .btn-primary").click()
    expect(phone.locator(".has-doubts")).to_have_count(2)
    found = flaws(phone)
    phone.locator("[data-account-question] [value=accept]").check()
    phone.get_by_role("button", name="นำเข้าสู่แผน").click()
    phone.locator("main a.btn-primary").click()
    phone.get_by_role("link", name="สร้างฝาย").click()
    expect(phone.locator("[data-budget]")).to_be_visible()
    found += flaws(phone)
    phone.locator("main a.btn-primary").click()

    blank, places = phone.locator("[data-blank]:visible"), phone.locator("#place [list]:visible")
    expect(blank).to_have_count(1)
    blank.locator(".amount").first.fill("ราวแสน")
    expect(phone.locator(".field-error:visible")).to_contain_text("1,250,000.50")
    blank.locator(".amount").first.fill("๑ แสน")
    places.fill("อ.งาว")
    expect(phone.locator("#sum-all")).to_have_text("2,600,000")
    expect(blank.first.locator(".amount").first).to_have_value("100,000")
    expect(phone.locator("#where circle")).to_have_count(1)
    assert (blank.count(), places.count(), found + flaws(phone)) == (2, 2, [])
    phone.locator(".project-activity .amount").first.fill("1.2")
    phone.locator("#wrong-money a[href$='#money.2028']").click()  # to the address of its activity
    expect(phone.locator(".amount:focus")).to_have_value("1.20")
    phone.locator(".amount:focus").fill("1.2 ล้าน")
    expect(phone.locator("#sum-all")).to_have_text("1,300,000")
    phone.locator(".amount:focus").fill("2000000000")
    phone.locator(".amount:focus").blur()
    expect(phone.locator("[data-amount-question]")).to_be_in_viewport()
    phone.get_by_role("button", name="บันทึกจำนวนเงินนี้").click()
    expect(phone.locator("#sum-all")).to_have_text("2,000,100,000")
    expect(phone.locator("h1")).to_have_text("สร้างฝาย")
    phone.locator(".crumbs a").last.click()
    phone.locator(".toolbar .btn-primary").click()
    phone.locator("#name-new").fill("โครงการสร้างฝายน้ำ")
    expect(phone.locator("[data-similar] a")).to_have_text("สร้างฝาย")
    assert (flaws(phone), complaints.serious()) == ([], [])


def test_text_from_word_goes_into_the_chapter_that_is_chosen(site: str, phone: Page, tmp_path: Path) -> None:
    file = tmp_path / "plan.docx"
    file.write_bytes(document(p("ฝนดี"), p(PICTURE)))
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/plans/{LAMPANG}/content")
    phone.locator("[value=template]").click()
    phone.goto(f"{site}/plans/{LAMPANG}/import/text")
    phone.locator("#file").set_input_files(file)
    phone.locator("main .btn-primary").click()
    phone.locator("#into").select_option(index=2)
    phone.locator("#take [value=show]").click()
    expect(phone.locator("[data-chapter=changed]")).to_have_count(1)
    assert flaws(phone) == []
    phone.locator("#take .btn-primary").click()
    expect(phone.locator("#take")).to_have_count(0)
    phone.locator("[data-chapter] a").click()
    expect(phone.locator(".ProseMirror")).to_have_text("ฝนดี")


def test_the_preview_of_a_word_chapter_shows_its_map_and_table(site: str, phone: Page, tmp_path: Path) -> None:
    file = tmp_path / "plan.docx"
    file.write_bytes(thai_chapter())
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/plans/{LAMPANG}/import/text")
    phone.locator("#file").set_input_files(file)
    phone.locator("main .btn-primary").click()
    phone.locator("[data-added] img").scroll_into_view_if_needed()
    expect(phone.locator("[data-added] img")).to_have_js_property("naturalWidth", 900)
    expect(phone.locator("[data-added] thead tr")).to_have_count(2)
    assert flaws(phone) == []


def test_an_outline_is_corrected_and_confirmed(site: str, phone: Page, tmp_path: Path) -> None:
    file = tmp_path / "plan.docx"
    file.write_bytes(document(bold("บทที่ 1 แหล่งน้ำ"), bold("ฝาย"), TEXT, bold("อ่างเก็บน้ำ"), TEXT, bold("บ่อบาดาล"), TEXT))
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/plans/{LAMPANG}/import/text")
    phone.locator("#file").set_input_files(file)
    phone.locator("main .btn-primary").click()
    phone.locator("#level-2").select_option("0")
    phone.locator("[data-outline] [value=show]").click()
    expect(phone.locator("[data-lookalikes] li")).to_have_count(2)
    assert flaws(phone) == []
    phone.locator("[data-lookalikes] button").click()
    expect(phone.locator("#level-6")).to_have_value("0")
    phone.locator("[value=confirm]").click()
    expect(phone.locator("#take .btn-primary")).to_be_visible()
