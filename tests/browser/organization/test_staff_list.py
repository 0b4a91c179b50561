"""The staff list import works in Chromium, is accessible and fits two screen sizes."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.organization.demo_people import ADMIN
from tests.support.organization.staff_list_pages import GOOD, NAN, UNCLEAR, workbook
from tests.support.pages.browser import ConsoleErrors, flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_list_is_sent_answered_and_taken(sqlite_url: str, tmp_path: Path, phone: Page) -> None:
    file, complaints, found = tmp_path / "บุคลากร.xlsx", ConsoleErrors(phone), []
    file.write_bytes(workbook(*GOOD, UNCLEAR))
    product = Product(sqlite_url, tmp_path)

    def look(name: str) -> None:
        found.extend(f"{name}: {said}" for said in flaws(phone))

    with served(product.app) as address:
        sign_in(phone, address, person=ADMIN)
        phone.goto(f"{address}{NAN}")
        look("form")
        phone.set_input_files("#staff-file", file)
        phone.get_by_role("button", name="อ่านรายชื่อ").click()
        expect(phone.get_by_role("heading", name="โปรดตอบคำถามต่อไปนี้")).to_be_visible()
        look("review")
        phone.get_by_label("“หน่วยเฉพาะกิจ” เป็นหน่วยงานใด").select_option("new:agency")
        phone.get_by_role("button", name="บันทึกคำตอบและดูผลอีกครั้ง").first.click()
        box = phone.get_by_role("checkbox", name="นายก้อง สมมติ")
        box.uncheck()
        expect(phone.get_by_role("button", name="นำเข้าทะเบียน 2 แถว")).to_be_visible()
        box.check()
        phone.get_by_role("button", name="นำเข้าทะเบียน 3 แถว").click()
        expect(phone.get_by_text("นำเข้าทะเบียนแล้วเมื่อ")).to_be_visible()
        look("taken")
    product.close()

    assert found == []
    assert complaints.serious() == []
