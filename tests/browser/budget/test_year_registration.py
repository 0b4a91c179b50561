"""A planner registers a running year, and imports its next sheet on a phone."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.progress_files import FIRST, fair, sheet, weir
from tests.support.imports.account import type_missing_date
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser
SECOND = sheet(2, weir(budget=1_950_000), fair(510_000), ["N-03", "ขุดสระ", None, 70_000, None, 20_000])


def test_a_planner_registers_a_running_year(sqlite_url, tmp_path, desk, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        for page, rows, paid in ((desk, FIRST, "1,850,000"), (phone, SECOND, "930,000")):
            sign_in(page, address, person=product.holder("province_strategy@TH-52").actor.id)
            page.goto(f"{address}/budget?year=2569")
            page.get_by_role("link", name="ลงทะเบียนปีงบประมาณ").click()
            (file := tmp_path / "sheet.xlsx").write_bytes(workbook(*rows))
            page.locator("[name=file]").set_input_files(file)
            page.locator("#year").select_option("2569")
            if rows is FIRST:
                assert flaws(page) == []
            page.locator("main .btn-primary").click()
            if rows is SECOND:
                page.locator("#confirmed").check()
                assert flaws(page) == []
            type_missing_date(page, day_of(product.clock.now()))
            page.get_by_role("button", name="นำเข้าตารางนี้").click()
            page.get_by_role("link", name="งบประมาณ พ.ศ. 2569").click()
            expect(page.locator("main")).to_contain_text(paid)
