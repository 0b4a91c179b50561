"""Two people type in one table in their browsers."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.core.richtext.walk import full_text
from saanphaen.workflows.plans.content.objects.kinds import Section
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.plans.drafting import open_drafting
from tests.support.plans.rich_chapter import budget_table
from tests.support.plans.writing import DESK, WRITERS, add_content_object, content_of, save

pytestmark = pytest.mark.browser


def append(page: Page, cell: str, text: str) -> None:
    page.locator("#blocks td p", has_text=cell).click()
    page.keyboard.press("End")
    page.keyboard.insert_text(text)


def test_only_the_cell_that_both_changed_needs_a_choice(prepared: Path, tmp_path: Path, desk: Page, phone: Page):
    product = open_drafting(prepared, tmp_path)
    uid = add_content_object(product, Section(name="งบประมาณ", blocks=(budget_table(),)))
    with served(product.app) as address:
        for page in (desk, phone):
            sign_in(page, address, person=product.holder(WRITERS).actor.id)
            page.goto(f"{address}{DESK}/{uid}")
        append(desk, "800,000", ".1")
        append(desk, "850,000", ".2")
        save(desk)
        append(phone, "800,000", ".3")
        append(phone, "900,000", ".4")
        phone.evaluate("document.dispatchEvent(new Event('visibilitychange'))")

        expect(phone.locator("[data-table-conflict]")).to_have_text("งบประมาณรายปี: แถวที่ 4 คอลัมน์ที่ 4")
        assert_accessible(phone, "table-conflict")
        phone.click("[data-side=yours] button")
        expect(phone.locator("[data-table-conflict]")).to_have_count(0)

    assert "800,000.3\n850,000.2\n900,000.4" in full_text(content_of(product).items[uid].body.blocks[0])
