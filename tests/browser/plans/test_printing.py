"""Document generation shows its progress in Chromium, and a layout sample leaves the template page usable."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.documents.requested_forms import RequestedFormRenderer
from tests.support.pages.browser import ConsoleErrors, flaws, served, sign_in
from tests.support.plans.drafting import LAMPANG, open_drafting

pytestmark = pytest.mark.browser


def test_a_draft_says_that_it_is_being_printed_and_a_layout_is_tried(
    desk: Page, prepared: Path, tmp_path: Path
) -> None:
    product = open_drafting(prepared, tmp_path)
    with product.engine.unit_of_work() as uow:
        commands.add(uow, LAMPANG, Project(name="ฝาย"))
    complaints = ConsoleErrors(desk)
    with served(product.app) as site:
        sign_in(desk, site, "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดลำปาง")
        desk.goto(f"{site}/plans/{LAMPANG}?tab=documents")
        desk.locator("a[href$='/papers#forms']").first.click()
        forms = desk.locator("[data-requested-forms]")
        forms.get_by_role("button").click()
        expect(forms.get_by_role("progressbar")).to_be_visible()
        RequestedFormRenderer(product.engine, site="").print_due()
        with desk.expect_download() as download:
            forms.locator("a[href$='/papers/docx']").click()
        assert download.value.suggested_filename == "แบบ จ.1 และ จ.1-1 (ร่างฉบับที่ 1).docx"

        desk.context.clear_cookies()
        sign_in(desk, site, "ผู้ดูแลระบบ")
        desk.goto(f"{site}/forms")
        with desk.expect_download() as download:
            desk.get_by_role("button", name="Excel").click()
        assert download.value.suggested_filename == "sample.xlsx"
        desk.get_by_text("แก้ไขหัวเรื่อง แถว และคอลัมน์").click()
        desk.fill("#layout", desk.input_value("#layout").replace("{ผลผลิต}", "{ผลิต}"))
        desk.fill("#note", "แบบใหม่ของปีนี้")
        desk.locator("form[action='/forms'] .btn-primary").click()
        expect(desk.locator("[data-faulty]")).to_contain_text("{ผลิต}")
        assert (flaws(desk), complaints.serious()) == ([], [])
    product.close()
