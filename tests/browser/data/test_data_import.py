"""The import of several statistical tables in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.data.statistics import HOTELS, UNNAMED, URL
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.browser import assert_accessible, flaws, sign_in
from tests.support.pages.drafting_site import product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


@pytest.mark.parametrize("screen", ["desk", "phone"])
def test_several_files_are_imported(site, screen, request):
    page = request.getfixturevalue(screen)
    button = page.locator("main .btn-primary").first
    tables = (HOTELS, HOTELS.replace("130", "13000"), UNNAMED)
    sign_in(page, site, person=PLANNER)
    page.goto(site + URL)
    files = [{"name": f"table-{n}.csv", "mimeType": "text/csv", "buffer": one.encode()} for n, one in enumerate(tables)]
    page.locator("#file").set_input_files(files)
    button.click()
    expect(page.locator("[data-file=ready]")).to_have_count(2)
    assert_accessible(page, f"data-import-files-{screen}")
    assert flaws(page) == []
    button.click()
    expect(page.locator("[data-file=applied]")).to_have_count(1)

    page.get_by_role("link", name="table-1.csv").click()
    page.locator("#confirmed").check()
    assert_accessible(page, f"data-import-preview-{screen}")
    assert flaws(page) == []
    button.click()
    page.locator("[data-imported] .btn-primary").click()
    page.get_by_role("link", name="table-2.csv").click()
    page.locator("[data-sheet-question] [name=other]").fill("ร้านค้า (แห่ง)")
    button.click()
    page.locator("[data-import] .btn-primary").click()
    expect(page.locator("[data-imported]")).to_contain_text("ร้านค้า แห่ง")
    assert_accessible(page, f"data-import-result-{screen}")


@pytest.mark.parametrize("screen", ["desk", "phone"])
def test_a_table_is_corrected_below_its_sentences(site, screen, request):
    page = request.getfixturevalue(screen)
    table = (
        "มันสำปะหลังโรงงานในเขตชลประทาน : เนื้อที่เก็บเกี่ยว และผลผลิต ปี 2567\n"
        "จังหวัด,เนื้อที่เก็บเกี่ยว (ไร่),ผลผลิต (ตัน)\nลำปาง,12400,8100\nพระนครศรีอยุธยา,9800,6350\n"
    )
    sign_in(page, site, person=PLANNER)
    page.goto(site + URL)
    page.locator("#file").set_input_files({"name": "cassava.csv", "mimeType": "text/csv", "buffer": table.encode()})
    page.locator("main .btn-primary").first.click()
    page.locator("[data-examples] summary").click()
    page.locator("[data-examples] [name='choice:subject']").fill("มันสำปะหลัง")
    assert_accessible(page, f"data-import-examples-{screen}")
    assert flaws(page) == []
    page.locator("[data-examples] button").click()
    expect(page.locator("[data-examples] li").nth(1)).to_contain_text("ผลผลิต (มันสำปะหลัง)")
