"""A planner types an allotment letter and follows its money."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.ledger import PROJECTS, funded_year
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_planner_types_an_allotment_letter(sqlite_url, tmp_path, desk, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        with product.engine.unit_of_work() as uow:
            funded_year(uow)
        for number, page in enumerate((desk, phone), 1):
            sign_in(page, address, person=product.holder("province_strategy@TH-52").actor.id)
            page.goto(f"{address}/budget")
            page.get_by_role("link", name="กรอกเอกสารงบประมาณ").click()
            page.locator("[name='v:reference']").fill(f"นร 0716/{number}")
            page.locator("input.day").fill("1")
            page.locator("select.month").select_option("10")
            page.locator("input.year").fill("2566")
            page.get_by_label("ปรับปรุงถนนลาดยาง").fill("2,000,000")
            page.get_by_role("button", name="เพิ่ม").first.click()
            page.get_by_label("รายการงบประมาณ").first.fill("ค่าครุภัณฑ์")
            page.get_by_label("จำนวนเงิน (บาท)").first.fill("100,000")
            assert_accessible(page, "ledger-entry")
            page.get_by_role("button", name="บันทึกเอกสาร").click()
            expect(page.locator("tfoot")).to_contain_text(f"{2_100_000 * number:,}")
            assert_accessible(page, "ledger-statement")
            page.goto(f"{address}/budget")
            expect(page.locator("[data-stage=allotted] [data-remainder]")).to_contain_text(f"{number}00,000")
            assert_accessible(page, "ledger-overview")
            page.get_by_role("link", name="คำของบประมาณ").click()
            assert_accessible(page, "ledger-projects")
            page.get_by_role("link", name=PROJECTS["road"][0]).click()
            expect(page.locator("[data-stage=allotted]")).to_contain_text(f"{2_000_000 * number:,}")
            assert_accessible(page, "ledger-project")
