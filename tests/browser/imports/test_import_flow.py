"""Holidays go from the upload through a question to the calendar."""

import pytest
from playwright.sync_api import expect

from tests.support.imports.import_cases import CASES
from tests.support.pages.browser import flaws, sign_in

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def test_a_question_is_answered_and_the_file_is_imported(product, address, desk):
    case = CASES["holidays"]
    sign_in(desk, address, person=product.holder("system_admin@TH").actor.id)
    desk.goto(f"{address}{case.url}")
    desk.set_input_files("[type=file]", {"name": "list.xlsx", "mimeType": "text/plain", "buffer": case.doubtful()})
    desk.click("form.panel .btn-primary")
    desk.check("[data-sheet-question] [value=accept]")
    desk.click("[data-sheet-question] .btn-primary")
    expect(desk.locator("[name=take]:checked")).to_have_count(3)
    desk.locator("[name=take]").first.uncheck()
    desk.fill("[name=note]", "มติ ครม.")
    desk.locator("[data-differences] a[href*=sheet_cell]").first.click()
    desk.wait_for_url("**sheet_cell*")
    desk.locator("[name=take]").last.uncheck()
    desk.click("#sheet a[href*=sheet_edit]")
    desk.locator("#sheet .btn-primary").first.click()
    expect(desk.locator("[name=take]:checked")).to_have_count(1)
    expect(desk.locator("[name=note]")).to_have_value("มติ ครม.")
    assert flaws(desk) == []

    desk.click("[value=confirm]")
    desk.wait_for_url("**/holidays/changes/*")
    desk.goto(f"{address}{case.url}")
    expect(desk.locator("[aria-labelledby=lists] .chip-done")).to_have_count(1)
    assert flaws(desk) == []
