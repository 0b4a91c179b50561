"""A planner imports the bill and the act, and matches their lines."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.budget_files import ACT, BILL
from tests.support.budget.ledger import funded_year
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_planner_imports_and_matches_the_budget(sqlite_url, tmp_path, desk, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        for number, page in enumerate((desk, phone)):
            with product.engine.unit_of_work() as uow:
                year = funded_year(uow, fiscal_year=2568 + number, act=False)
            sign_in(page, address, person=product.holder("province_strategy@TH-52").actor.id)
            for stage, rows in (("bill", BILL), ("act", ACT)):
                (file := tmp_path / f"{stage}.xlsx").write_bytes(workbook(*rows))
                page.goto(f"{address}/budget/{year.id}/import?kind={stage}")
                page.locator("[name=file]").set_input_files(file)
                page.locator("main .btn-primary").click()
                assert_accessible(page, "budget-preview")
                page.get_by_role("button", name="นำเข้ารายการงบประมาณ").click()
                page.wait_for_url("**/matching?*")
            assert_accessible(page, "budget-matching")
            page.get_by_role("button", name="ยืนยันคู่ที่เลือก").click()
            expect(page.locator("[data-remainder]")).to_contain_text("1,500,000.25")
            page.locator("tr", has_text="รวม 2 รายการ").get_by_role("link", name="แก้ไขการแบ่งเงิน").click()
            page.get_by_label("ปรับปรุงถนนลาดยาง").fill("5,999,999.50")
            expect(page.locator("#remainder")).to_contain_text("0.50 จาก")
            assert_accessible(page, "budget-split")
            page.get_by_role("button", name="บันทึกการแบ่งเงิน").click()
            expect(page.locator("[data-remainder]")).to_contain_text("1,500,000.75")
            page.get_by_role("link", name="เปรียบเทียบงบประมาณ").click()
            assert_accessible(page, "budget-comparison")
