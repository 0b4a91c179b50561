"""The sheet preview shows how a file is read, asks one question at a time, and takes corrections."""

import pytest

from tests.support.imports.account import import_button, is_known, open_reasons, selected, send_account
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import (
    QUESTION,
    UNITLESS,
    UNITLESS_HEADS,
    UNITLESS_ROWS,
    answer_sheet_question,
    send_sheet_form,
    sentence,
    take,
    upload,
)
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements, texts_at

CLEAN = workbook(
    ("หน่วย : ล้านบาท",), UNITLESS_HEADS, *UNITLESS_ROWS, (None, "รวม", None, 6.5), merged=["A1:D1"], sheet="S"
)
SHEET = "//form[@id='sheet']"
REMEMBERED = "//form[@data-remembered]"


@pytest.fixture
def planner(drafting):
    browser = drafting.browser(PLANNER)
    browser.post("/preferences/language", {"language": "en"})
    return browser


def correct(browser, url, **values):
    entries = {f"choice:{key.replace('__', ':')}@S": value for key, value in values.items()}
    return send_sheet_form(browser, browser.get(f"{url}?sheet_edit=1"), SHEET, entries)


def test_a_clean_file_is_compared_and_marked_without_any_control(planner):
    page = planner.get(upload(planner, CLEAN).location)

    assert sentence(page).startswith("We read 2 projects and 6,500,000 baht.")
    assert find_elements(page, "//tr/@data-role") == ["heading", "heading", "data", "data", "total"]
    assert find_elements(page, "//@data-column")[1:] == ["name", "ignore", "year:2028"]
    assert "สร้างฝาย <b>" in texts_at(page, f"{SHEET}//td")
    assert not find_elements(page, f"{QUESTION} | {SHEET}//select")
    source = planner.get(find_elements(page, "//*[@class='sheet-choices']//a[.='cell A1']/@href")[0])
    assert texts_at(source, "//td[@id='sheet-cell'][@colspan='4']") == ["หน่วย : ล้านบาท"]


def test_an_answer_is_required_then_remembered_and_can_be_forgotten(planner):
    url = upload(planner, UNITLESS).location
    page = planner.get(url)
    assert "Million baht → 2 projects and 6,500,000 baht" in texts_at(page, "//option")
    assert (take(planner, url).status_code, selected(page)["money_unit"]) == (422, "")
    assert not find_elements(send_account(planner, page, {"money_unit": "million"}, act="all"), SHEET)

    again = planner.get(upload(planner, UNITLESS).location)
    assert is_known(again)
    assert "million" in texts_at(again, REMEMBERED)[0].lower()
    assert open_reasons(send_sheet_form(planner, again, REMEMBERED, {"act": "forget"})) == ["amounts_too_small"]
    assert not find_elements(planner.get(upload(planner, UNITLESS).location), REMEMBERED)


def test_corrections_change_the_result_and_can_be_reset(planner):
    url = upload(planner, CLEAN).location
    assert not find_elements(correct(planner, url), "//button[@value='reset']"), "an unchanged form chooses nothing"

    page = correct(planner, url, row__4="note", column__C="unit")
    assert ("We read 1 project and 2,500,000 baht." in sentence(page), len(open_reasons(page))) == (True, 1)
    assert find_elements(page, "//@data-column")[2] == "unit"
    assert "2 projects and 6,500,000" in sentence(send_sheet_form(planner, page, SHEET, {"act": "reset"}))


def test_an_accepted_difference_is_asked_again_after_a_correction(planner):
    url = upload(planner, CLEAN).location
    assert not open_reasons(answer_sheet_question(planner, correct(planner, url, row__4="note"), "accept"))

    assert open_reasons(correct(planner, url, row__4="", row__3="note"))


def test_a_bad_value_is_refused_at_its_field_and_nothing_is_lost(planner):
    url = upload(planner, CLEAN).location
    for key, value in (("range", "top"), ("range", "A90:D99"), ("header_rows", "900"), ("header_rows", "9" * 5000)):
        page = correct(planner, url, column__C="unit", **{key: value})
        (field,) = find_elements(page, "//*[@aria-invalid]")
        assert (page.status_code, field.name, field.value) == (422, f"choice:{key}@S", value)
        assert find_elements(page, "//*[@data-error-summary]//a/@href") == [f"#{field.get('id')}"]
        assert find_elements(page, f"{SHEET}//option[@selected]/@value") == ["unit"]


def test_an_area_is_entered_by_name_and_a_period_in_the_buddhist_era(planner):
    url = upload(
        planner, workbook(("สถิติ ปี 2565",), ("ตัวชี้วัด", "หน่วย", "จำนวน"), ("พื้นที่ป่า", "ไร่", 12), sheet="S")
    ).location

    assert correct(planner, url, area="Atlantis").status_code == 422
    shown = texts_at(correct(planner, url, area="อำเภอแม่ทะ", period="๒๕๖๖"), "//*[@class='sheet-choices']")[0]
    assert ("แม่ทะ" in shown, "2023" in shown) == (True, True)
    assert texts_at(correct(planner, url), "//*[@class='sheet-choices']") == [shown]


def test_further_rows_of_a_record_are_marked_and_a_sheet_can_be_skipped(planner):
    rows = (UNITLESS_HEADS, (1, "สร้างฝาย", "ชลประทาน", 500_000), (None, "บ้านแม่ทะ"), (2, "ขุดสระ", "เกษตร", 400_000))
    url = upload(
        planner, workbook(*rows, sheet="S", more={"T": [UNITLESS_HEADS, (1, "ถนน", "แขวง", 700_000)]})
    ).location

    assert texts_at(planner.get(url), "//tr[@class='is-continued']/th") == ["3 ↳ Continued"]
    assert "1 project and 700,000" in sentence(correct(planner, url, sheet="skip"))


def test_a_large_sheet_is_paged_and_paging_keeps_corrections(planner):
    rows = [(number, f"ถนนสาย {number}", "แขวง", 100_000, *["x"] * 30) for number in range(1, 71)]
    url = upload(planner, workbook(UNITLESS_HEADS, *rows, (None, "รวม", None, 7_000_000), sheet="S")).location
    numbers = f"{SHEET}//tbody//th/span"

    assert len(find_elements(planner.get(f"{url}?sheet=x&sheet_rows=-1&sheet_cell=%00"), f"{SHEET}//td")) == 20 * 26
    assert texts_at(planner.get(f"{url}?sheet_role=total"), numbers) == ["1", "72"]
    assert texts_at(planner.get(f"{url}?sheet_cell=AB50"), "//*[@id='sheet-cell']/../th/span") == ["50"]
    page = send_sheet_form(
        planner, planner.get(f"{url}?sheet_edit=1"), SHEET, {"choice:column:C@S": "unit", "sheet_rows": "2"}
    )
    assert (texts_at(page, numbers)[:2], find_elements(page, f"{SHEET}//option[@selected]/@value")) == (
        ["1", "21"],
        ["unit"],
    )


def test_an_undo_forgets_only_the_choices_first_made_in_its_import(planner):
    send_account(planner, planner.get(upload(planner, UNITLESS).location), {"money_unit": "million"}, act="all")
    page = planner.get(upload(planner, workbook(UNITLESS_HEADS, (1, "ถนน", "แขวง", 3), sheet="S")).location)
    assert import_button(page) == "Import into the plan, in million baht"
    send_account(planner, page, act="all")

    for number, reasons in ((2, []), (1, ["amounts_too_small"])):
        assert planner.post(f"/imports/{number}/undo", {}).status_code == 303
        page = planner.get(upload(planner, UNITLESS).location)
        assert (open_reasons(page), is_known(page)) == (reasons, not reasons)


def test_the_rows_of_other_provinces_are_taken_only_when_ticked(planner):
    file = workbook(("จังหวัด", "โครงการ", "ปี 2571"), ("ตรัง", "สร้างฝาย", 900_000), (None, "ขุดสระ", 50_000))
    owners = "//form[@id='owners']"
    page = planner.get(upload(planner, file).location)
    assert texts_at(page, f"{owners}//label") == ["(empty)", "ตรัง"]
    assert not find_elements(page, f"{owners}//*[@checked] | //form[@id='take']")

    page = send_sheet_form(planner, page, owners, {"choice:rows_of:empty": "read"})
    assert sentence(page).startswith("We read 1 project and 50,000 baht.")
    assert find_elements(page, "//form[@id='take']")

    assert "950,000" in sentence(send_sheet_form(planner, page, owners, {"act": "all_owners"}))


def test_one_button_switches_the_layout_and_a_continued_row_can_become_a_record(planner):
    rows = (UNITLESS_HEADS, (1, "สร้างฝาย", "ชลประทาน", 500_000), (None, "บ้านแม่ทะ"), (2, "ขุดสระ", "เกษตร", 400_000))
    url = upload(planner, workbook(*rows, sheet="S")).location
    page = planner.get(url)
    (switch,) = find_elements(page, "//*[@data-layout='printed']/button")

    assert "3 projects" in sentence(send_sheet_form(planner, page, SHEET, {switch.get("name"): switch.get("value")}))
    assert "2 projects" in sentence(correct(planner, url, layout=""))
    assert "record" in find_elements(planner.get(f"{url}?sheet_edit=1"), "//*[@name='choice:row:3@S']/option/@value")
    assert "3 projects" in sentence(correct(planner, url, row__3="record"))


def test_every_decision_links_to_its_control(planner):
    page = planner.get(upload(planner, UNITLESS).location)

    assert find_elements(page, "//a[@class='sheet-change']")
    for link in set(find_elements(page, "//a[@class='sheet-change']/@href")):
        address, anchor = link.split("#")
        assert find_elements(planner.get(address), f"{SHEET}//*[@id='{anchor}'][@name]"), link


def test_a_cell_and_a_range_of_rows_are_corrected_and_restored(planner):
    url = upload(planner, CLEAN).location
    form = planner.get(f"{url}?sheet_edit=1")
    entries = {"cell_address": "d๓", "cell_text": "7", "row_range": "4 – 5", "row_role": "rejected"}
    for name, text in (("cell_address", "D99"), ("cell_text", ""), ("row_range", "5-4"), ("row_role", "")):
        refused = send_sheet_form(planner, form, SHEET, entries | {name: text})
        assert (refused.status_code, find_elements(refused, "//*[@aria-invalid]/@name")) == (422, [name])

    page = send_sheet_form(planner, form, SHEET, entries)
    assert "1 project and 7,000,000 baht" in sentence(page)
    assert "→ 7" in texts_at(page, f"{SHEET}//td/small")
    assert "2 projects and 6,500,000" in sentence(correct(planner, url, **{"cell__D3": "", "row__4-5": ""}))


def test_the_next_file_keeps_the_columns_but_is_asked_for_its_year(planner):
    file = workbook(("งานที่จะทำ", "ก้อนแรก"), ("สร้างฝาย", 500_000), sheet="S")
    url = upload(planner, file).location
    correct(planner, url, column__A="name", column__B="year:2028")
    take(planner, url)

    page = planner.get(upload(planner, file).location)
    assert find_elements(page, "//@data-column") == ["name", "ignore"]
    assert not find_elements(page, "//button[@value='reuse']")
    page = answer_sheet_question(planner, page, "year:2029")
    assert (find_elements(page, "//@data-column"), find_elements(page, QUESTION)) == (["name", "year:2029"], [])


def test_a_wrong_subtotal_does_not_dispute_an_equal_total(planner):
    first = [(1, "สร้างฝาย", 100_000), (2, "ขุดสระ", 250_000), (None, "รวม", 360_000)]
    second = [(3, "ปลูกป่า", 400_000), (4, "ซ่อมถนน", 70_000), (None, "รวม", 470_000)]
    file = workbook(("ที่", "ชื่อโครงการ", "ปี 2571 (บาท)"), *first, *second, (None, "รวมทั้งสิ้น", 820_000))

    page = planner.get(upload(planner, file).location)

    assert sentence(page).startswith("We read 4 projects and 820,000 baht.")
    assert "This subtotal is 360,000, but its parts add up to 350,000." in page.text
