"""The pages that edit a measure are accessible on a desktop and a phone."""

import pytest
from playwright.sync_api import expect

from tests.support.data.catalogue import record_values
from tests.support.pages.browser import assert_accessible, sign_in

pytestmark = pytest.mark.browser


def test_a_planner_confirms_a_jump(product, address, desk, phone):
    with product.engine.unit_of_work() as uow:
        record_values(uow.session, {"2022": 1100, "2023": 1200})
        record_values(uow.session, {"2022": 1150, "2023": 1290}, source="กรมการปกครอง")

    for page, number in ((desk, "120,000"), (phone, "1,300")):
        sign_in(page, address, person=product.holder("province_strategy@TH-52").actor.id)
        for path in ("new", "1/edit", "1/sources", "1/value"):
            page.goto(f"{address}/data/measures/{path}")
            assert_accessible(page, f"data-{path.removeprefix('1/')}")
        page.locator("[name='v:number']").fill(number)
        page.keyboard.press("Enter")
        page.locator("[data-confirm]").click()
        expect(page.locator("#messages")).to_contain_text("บันทึกค่าแล้ว")
        expect(page.locator("main")).to_contain_text(number)
