"""A planner types an allotment letter and follows its money."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.ledger import PROJECTS, funded_year
from tests.support.pages.browser import choose_action, flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def type_letter(page, address, reference):
    page.goto(f"{address}/budget")
    choose_action(page, "กรอกเอกสารงบประมาณ")
    page.locator("[name='v:reference']").fill(reference)
    page.locator("input.day").fill("1")
    page.locator("select.month").select_option("10")
    page.locator("input.year").fill("2567")
    page.get_by_role("textbox", name="ปรับปรุงถนนลาดยาง").fill("2,000,000")
    page.get_by_role("button", name="เพิ่ม").first.click()
    page.get_by_label("รายการงบประมาณ").first.fill("ค่าครุภัณฑ์")
    page.get_by_label("จำนวนเงิน (บาท)").first.fill("100,000")


def test_a_planner_types_an_allotment_letter(sqlite_url, tmp_path, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        with product.engine.unit_of_work() as uow:
            funded_year(uow)
        sign_in(phone, address, person=product.holder("province_strategy@TH-52").actor.id)
        type_letter(phone, address, "นร 0716/1")
        assert flaws(phone) == []
        phone.get_by_role("button", name="บันทึกเอกสาร").click()
        expect(phone.locator("tfoot")).to_contain_text("2,100,000")

        # A second letter adds to the first, including its line that has no project.
        type_letter(phone, address, "นร 0716/2")
        phone.get_by_role("button", name="บันทึกเอกสาร").click()
        expect(phone.locator("tfoot")).to_contain_text("2,100,000")
        assert flaws(phone) == []
        phone.goto(f"{address}/budget")
        expect(phone.locator("[data-stage=allotted] [data-remainder]")).to_contain_text("200,000")
        assert flaws(phone) == []
        phone.get_by_role("link", name="คำของบประมาณ").click()
        assert flaws(phone) == []
        phone.get_by_role("link", name=PROJECTS["road"][0]).click()
        expect(phone.locator("#history").get_by_text("จัดสรรแล้ว · 2,000,000 บาท")).to_have_count(2)
        assert flaws(phone) == []
