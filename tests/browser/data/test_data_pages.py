"""A planner goes from the catalogue to a number, its source, its map and the profile."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.data.catalogue import NAME, SOURCE, record_values
from tests.support.pages.browser import flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_planner_finds_a_number_and_compares_it(sqlite_url, tmp_path, phone):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        with product.engine.unit_of_work() as uow:
            for step, area in enumerate(("TH-52", "TH-50", "TH-51", "NORTH", "TH", "5201", "5202")):
                record_values(uow.session, {"2020": 900, "2021": None, "2022": 1200 + 50 * step}, area=area)
            record_values(uow.session, {"2022": 1250}, source="กรมการท่องเที่ยว")
        sign_in(phone, address, person=product.holder("province_strategy@TH-52").actor.id)
        phone.goto(f"{address}/tasks")
        phone.locator(".rail-more summary").click()
        phone.locator(".rail").get_by_role("link", name="ข้อมูล").click()
        expect(phone.locator("[data-measure]")).to_contain_text("1,200 คน")
        assert flaws(phone) == []
        phone.get_by_role("link", name="ข้อมูลพื้นฐาน").click()
        expect(phone.locator("[data-wider]")).to_contain_text("1,400")
        assert flaws(phone) == []
        phone.get_by_role("link", name=NAME).click()
        expect(phone.locator("[data-source]")).to_contain_text(SOURCE)
        expect(phone.locator("[data-value]")).to_be_in_viewport()
        assert flaws(phone) == []
        phone.locator("#area").select_option(label="เชียงใหม่")
        phone.locator(".data-filter button").click()
        expect(phone.locator("[data-value]")).to_have_text("1,250 คน")
        phone.get_by_role("link", name="แผนที่รายจังหวัด").click()
        expect(phone.locator("tbody tr").first).to_contain_text("1,300")
        assert flaws(phone) == []
