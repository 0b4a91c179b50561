"""A planner imports the bill and the act, and matches their lines."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.budget_files import ACT, BILL
from tests.support.budget.ledger import funded_year
from tests.support.imports.account import type_missing_date
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import choose_action, flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_planner_imports_and_matches_the_budget(sqlite_url, tmp_path, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        with product.engine.unit_of_work() as uow:
            year = funded_year(uow, fiscal_year=2568, act=False)
        sign_in(phone, address, person=product.holder("province_strategy@TH-52").actor.id)
        for stage, rows in (("bill", BILL), ("act", ACT)):
            (file := tmp_path / f"{stage}.xlsx").write_bytes(workbook(*rows))
            phone.goto(f"{address}/budget/{year.id}/import?kind={stage}")
            phone.locator("[name=file]").set_input_files(file)
            phone.locator("main .btn-primary").click()
            if stage == "act":
                assert flaws(phone) == []
            type_missing_date(phone, day_of(product.clock.now()))
            phone.get_by_role("button", name="นำเข้ารายการงบประมาณ").click()
            phone.wait_for_url("**/matching?*")
        assert flaws(phone) == []
        phone.get_by_role("button", name="ยืนยันคู่ที่เลือก").click()
        expect(phone.locator("[data-remainder]")).to_contain_text("1,500,000.25")
        phone.locator("tr", has_text="รวม 2 รายการ").get_by_role("link", name="แก้ไขการแบ่งเงิน").click()
        phone.get_by_label("ปรับปรุงถนนลาดยาง").fill("5,999,999.50")
        expect(phone.locator("#remainder")).to_contain_text("0.50 จาก")
        assert flaws(phone) == []
        phone.get_by_role("button", name="บันทึกการแบ่งเงิน").click()
        expect(phone.locator("[data-remainder]")).to_contain_text("1,500,000.75")
        choose_action(phone, "เปรียบเทียบงบประมาณ")
        assert flaws(phone) == []
