"""The import of several statistical tables in Chromium."""

import pytest
from playwright.sync_api import expect

from tests.support.data.statistics import HOTELS, UNNAMED, URL
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.browser import flaws, sign_in
from tests.support.pages.drafting_site import product, site

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser


def test_several_files_are_imported(site, phone):
    button = phone.locator("main .btn-primary").first
    tables = (HOTELS, HOTELS.replace("130", "13000"), UNNAMED)
    sign_in(phone, site, person=PLANNER)
    phone.goto(site + URL)
    files = [{"name": f"table-{n}.csv", "mimeType": "text/csv", "buffer": one.encode()} for n, one in enumerate(tables)]
    phone.locator("#file").set_input_files(files)
    button.click()
    overview = phone.url
    expect(phone.locator("[data-file=ready]")).to_have_count(0)
    assert flaws(phone) == []
    phone.get_by_role("link", name="table-0.csv").click()
    button.click()
    expect(phone.locator("[data-imported]")).to_be_visible()
    phone.goto(overview)
    expect(phone.locator("[data-file=applied]")).to_have_count(1)

    phone.get_by_role("link", name="table-1.csv").click()
    phone.locator("#confirmed").check()
    assert flaws(phone) == []
    button.click()
    phone.locator("[data-imported] .btn-primary").click()
    phone.get_by_role("link", name="table-2.csv").click()
    phone.locator("[data-sheet-question] [name=other]").fill("ร้านค้า (แห่ง)")
    button.click()
    phone.locator("[data-import] .btn-primary").click()
    expect(phone.locator("[data-imported]")).to_contain_text("ร้านค้า แห่ง")
    assert flaws(phone) == []


def test_a_table_is_corrected_below_its_sentences(site, phone):
    table = (
        "มันสำปะหลังโรงงานในเขตชลประทาน : เนื้อที่เก็บเกี่ยว และผลผลิต ปี 2567\n"
        "จังหวัด,เนื้อที่เก็บเกี่ยว (ไร่),ผลผลิต (ตัน)\nลำปาง,12400,8100\nพระนครศรีอยุธยา,9800,6350\n"
    )
    sign_in(phone, site, person=PLANNER)
    phone.goto(site + URL)
    phone.locator("#file").set_input_files({"name": "cassava.csv", "mimeType": "text/csv", "buffer": table.encode()})
    phone.locator("main .btn-primary").first.click()
    phone.locator("[data-examples] summary").click()
    phone.locator("[data-examples] [name='choice:subject']").fill("มันสำปะหลัง")
    assert flaws(phone) == []
    phone.locator("[data-examples] button").click()
    expect(phone.locator("[data-examples] li").nth(1)).to_contain_text("ผลผลิต (มันสำปะหลัง)")
