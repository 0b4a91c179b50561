"""Ending what dozens of offices still owe: numbers first, then names to search, one question; and it is taken back."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.browser import Complaints, flaws, served, sign_in
from tests.support.product import Product
from workflows.organization.offices import add_office
from workflows.organization.roles import UnitKind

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


def test_whose_work_ends_is_searched_confirmed_and_taken_back(product: Product, phone: Page) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    task, before = product.task(key, "close_collection").id, product.open(key)
    with served(product.app) as address:
        page, complaints = phone, Complaints(phone)
        sign_in(page, address, person=product.holder(PLANNER).actor.id)
        page.goto(f"{address}/tasks/{task}")
        page.get_by_role("button", name="รับงาน").click()
        page.get_by_label("บันทึกการปิดรับ").fill("ปิดก่อนกำหนด")
        page.get_by_role("button", name="ปิดรับข้อมูล").click()

        question = page.get_by_role("status", name="ผลที่จะเกิดขึ้น")
        expect(question).to_contain_text(f"งานที่ยังไม่เสร็จ {before.count('return_data')} งานจะสิ้นสุดลง")
        assert flaws(page) == []
        question.get_by_label("ค้นหาในรายชื่อนี้").fill("สมมติที่ 17")
        question.get_by_role("button", name="ค้นหา").click()
        expect(question.locator("tbody tr")).to_have_count(1)
        expect(page.get_by_label("บันทึกการปิดรับ")).to_have_value("ปิดก่อนกำหนด")
        assert product.open(key) == before
        page.get_by_role("button", name="ปิดรับข้อมูล").click()
        expect(page.get_by_text("เลขอ้างอิง")).to_be_visible()
        assert product.open(key) == ["analysis"]

        page.goto(f"{address}/tasks/{task}")
        page.get_by_role("link", name="ดึงงานกลับ").click()
        page.get_by_role("button", name="ดึงงานกลับ").click()
        assert flaws(page) == []
        page.get_by_role("button", name="ดึงงานกลับ").click()
        expect(page.get_by_label("บันทึกการปิดรับ")).to_have_value("ปิดก่อนกำหนด")
        assert product.open(key) == before
        assert complaints.serious() == []
