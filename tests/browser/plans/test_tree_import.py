"""The import of a reference tree in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.imports.import_cases import ADMIN
from tests.support.imports.import_pages import TREE_FORM, TREE_ROWS, TREE_URL
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import flaws, sign_in
from tests.support.pages.drafting_site import product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_a_tree_is_corrected_and_imported(site, phone):
    page, file = phone, workbook(*TREE_ROWS, (1.1, "ยางพารา"))
    sign_in(page, site, person=ADMIN)
    page.goto(site + TREE_URL)
    page.locator("#file").set_input_files({"name": "tree.xlsx", "mimeType": "application/zip", "buffer": file})
    for name in ("title", "source", "year"):
        page.locator(f"#{name}-tree").fill(TREE_FORM[name])
    assert flaws(page) == []
    page.locator("main .btn-primary").click()
    page.locator("main input.form-control:visible").first.fill("1.10")
    assert flaws(page) == []
    page.locator("main .btn-primary").first.click()
    expect(page.locator("[data-goal] strong")).to_have_text(["1", "1.1", "1.10"])
    assert flaws(page) == []

    page.get_by_role("button", name="นำเข้าเป้าหมาย").click()
    expect(page.locator("main")).to_contain_text("แล้ว 3 รายการ")
