"""The edition comparison loads redlines on demand, and its suggested answer follows the selected edition."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.pages.browser import sign_in
from tests.support.pages.drafting_site import PLANNER, product
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import send, taken
from tests.support.plans.working_copy import TEXT, alter, consulted_and_returned, write
from tests.support.plans.writing import add_content_object, chapter
from tests.support.product import Product

__all__ = ["product"]


pytestmark = pytest.mark.browser


def test_from_the_question_to_the_words_that_changed(product: Product, address: str, desk: Page) -> None:
    send(taken(product, LAMPANG, "draft")[0])
    dust = add_content_object(product, chapter("ฝุ่น", TEXT.format(8)))
    consulted_and_returned(product)
    alter(product, dust, blocks=chapter("", TEXT.format(12)).blocks)
    write(product)
    sign_in(desk, address, PLANNER)
    desk.goto(f"{address}/tasks/{taken(product, LAMPANG, 'amend')[1]}")

    desk.get_by_label("ฉบับของแผน").select_option("1")
    expect(desk.locator("[data-substance]")).to_have_count(0)
    desk.get_by_label("ฉบับของแผน").select_option("2")
    desk.locator("[data-substance=changed] a").click()

    expect(desk.locator("#changed :is(del, ins)")).to_have_text(["8", "12"])
    desk.locator("#added summary").click()
    expect(desk.locator("#added ins").first).to_have_text("สร้างฝาย")
