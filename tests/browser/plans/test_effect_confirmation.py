"""Ending many offices' open tasks reports their number, and the page for reopening them lists the offices."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from tests.support.pages.browser import ConsoleErrors, flaws, served, sign_in
from tests.support.product import Product

pytestmark = pytest.mark.browser
LAMPHUN = "TH-51"
PLANNER = f"province_strategy@{LAMPHUN}"


@pytest.fixture
def product(product: Product) -> Product:
    """A province in which thirty further offices owe data."""
    with product.engine.unit_of_work() as uow:
        for number in range(30):
            add_office(uow.session, LAMPHUN, kind=UnitKind.AGENCY, name_th=f"สำนักงานสมมติที่ {number + 1} จังหวัดลำพูน")
    return product


def test_whose_work_ends_is_told_afterwards_and_listed_before_reopening(product: Product, phone: Page) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    task, before = product.task(key, "close_collection").id, product.open(key)
    with served(product.app) as address:
        page, complaints = phone, ConsoleErrors(phone)
        sign_in(page, address, person=product.holder(PLANNER).actor.id)
        page.goto(f"{address}/tasks/{task}")
        page.get_by_label("บันทึกการปิดรับ").fill("ปิดก่อนกำหนด")
        page.get_by_role("button", name="ปิดรับข้อมูล").click()

        expect(page.locator("#messages")).to_contain_text(f"งานที่ยังไม่เสร็จ {before.count('return_data')} งาน")
        assert product.open(key) == ["analysis"]

        page.locator("[data-undo]").click()
        expect(page.locator("[data-consequences]")).to_contain_text("สมมติที่ 17")
        page.locator("textarea[name=reason]").fill("ปิดเร็วไป")
        assert product.open(key) == ["analysis"]
        assert flaws(page) == []
        page.get_by_role("button", name="ถอนงานที่ส่งแล้ว").click()
        expect(page.get_by_label("บันทึกการปิดรับ")).to_have_value("ปิดก่อนกำหนด")
        assert product.open(key) == before
        assert complaints.serious() == []
