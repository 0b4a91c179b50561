"""An administrator rescues a stuck plan from its own page with two clicks and a reason."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.processes.changed_plans import ADMIN, JOIN, REVIEW, UNIT, ProductStory, deploy_with
from tests.support.product import Product

pytestmark = pytest.mark.browser


def test_a_stuck_plan_is_rescued_from_its_page(phone, sqlite_url, tmp_path):
    with closing(Product(sqlite_url, tmp_path)) as product, served(product.app) as address:
        deploy_with(product.engine, JOIN, before="work_plan")
        story = ProductStory(product)
        deploy_with(product.engine, REVIEW, before="sign_submission")
        sign_in(phone, address, person=product.holder(ADMIN).actor.id)
        phone.goto(f"{address}/plans/{story.key(UNIT)}")
        assert_accessible(phone, "stuck-plan")

        phone.get_by_role("link", name="ย้ายไปใช้รุ่นล่าสุด").click()
        expect(phone.locator("[data-outlook=will]")).to_contain_text("ตรวจสอบข้อกฎหมาย")
        assert_accessible(phone, "stuck-plan-preview")
        phone.locator("#reason").fill("แก้แผนภาพแล้ว")
        phone.locator("form:has(#reason) .btn-primary").click()
        phone.wait_for_url("**/moved")
        product.engine.run_due()

        assert story.open(UNIT) == ["cluster_input", "work_plan"]
