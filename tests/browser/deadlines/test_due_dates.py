"""A due date in the inbox opens its calculation by keyboard, at two screen sizes and without JavaScript."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.engine.bpmn import process
from tests.support.pages.browser import flaws, sign_in
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("product")]

DESK = "demo-th-nesdc"


@pytest.fixture
def product(sqlite_url: str, tmp_path: Path) -> Iterator[Product]:
    """Something that the ministry answers in ten working days, across Songkran."""
    product = Product(sqlite_url, tmp_path, morning="2026-04-07T02:00:00+00:00")
    letter = process("ask").start().user_task("answer", groups="nesdc@TH", due="working-days:10", form="f").end()
    product.engine.deploy({**letter.file(), "f.form": b'{"type":"default","id":"f","components":[]}'})
    product.engine.start("ask", {}, "letter 1")
    yield product
    product.close()


def test_the_due_date_of_a_row_opens_its_sum_by_keyboard(address: str, phone: Page) -> None:
    sign_in(phone, address, person=DESK)
    phone.goto(f"{address}/tasks")
    row = phone.locator("[data-task-row]")
    row.locator("summary").focus()

    phone.keyboard.press("Enter")

    expect(row.get_by_text("10 วันทำการ นับแต่วันถัดจาก")).to_be_visible()
    expect(row.get_by_text("วันสงกรานต์").first).to_be_visible()
    assert phone.url.partition("?")[0] == f"{address}/tasks"
    assert flaws(phone) == []


def test_without_script_the_due_date_of_a_row_leads_to_its_sum(address: str, own_page: Callable[..., Page]) -> None:
    page = own_page("phone", java_script_enabled=False)
    sign_in(page, address, person=DESK)
    page.goto(f"{address}/tasks")

    page.locator("[data-task-row] summary").click()
    page.locator("[data-task-row] .due-why a").click()

    expect(page.get_by_text("10 วันทำการ นับแต่วันถัดจาก")).to_be_visible()
