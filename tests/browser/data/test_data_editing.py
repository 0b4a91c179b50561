"""The pages that edit a measure are accessible, and a value that jumps needs a confirmation."""

import pytest
from playwright.sync_api import expect

from tests.support.data.catalogue import record_values
from tests.support.pages.browser import flaws, sign_in

pytestmark = pytest.mark.browser


def test_a_planner_confirms_a_jump(product, address, phone):
    with product.engine.unit_of_work() as uow:
        record_values(uow.session, {"2022": 1100, "2023": 1200})
        record_values(uow.session, {"2022": 1150, "2023": 1290}, source="กรมการปกครอง")

    sign_in(phone, address, person=product.holder("province_strategy@TH-52").actor.id)
    for path in ("new", "1/edit", "1/sources", "1/value"):
        phone.goto(f"{address}/data/measures/{path}")
        assert flaws(phone) == [], path
    phone.locator("[name='v:number']").fill("120,000")
    phone.keyboard.press("Enter")
    phone.locator("[data-confirm]").click()
    expect(phone.locator("#messages")).to_contain_text("บันทึกค่าแล้ว")
    expect(phone.locator("main")).to_contain_text("120,000")
