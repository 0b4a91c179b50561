"""The preview of projects or indicators leads with what decides the import."""

import pytest

from tests.support.imports.account import OPEN
from tests.support.imports.list_files import workbook
from tests.support.imports.project_lists import UNITLESS, answer_sheet_question, sentence, take, upload
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import find_elements, texts_at

HEADS = ("ชื่อโครงการ", "ปี 2571 (บาท)")
ROWS = [(f"ฝายที่ {number}", 50_000 + number) for number in range(14)]
STATISTICS = ("ตัวชี้วัด", "จังหวัด", "ปี 2566", "ปี 2567")


@pytest.fixture
def planner(drafting):
    browser = drafting.browser(PLANNER)
    browser.post("/preferences/language", {"language": "en"})
    return browser


def preview(browser, *rows):
    return browser.get(upload(browser, workbook(*rows)).location)


def test_a_clean_file_shows_its_rows_once_and_folds_the_sheet(planner):
    page = preview(planner, HEADS, *ROWS)

    assert find_elements(page, "//@id[.='sheet' or .='take' or .='lines']") == ["take", "sheet", "lines"]
    assert find_elements(page, "//*[@id='lines'][@open]")
    (link,) = find_elements(page, "//details[not(@open)]/*[@id='sheet']//a[contains(@href, 'sheet_edit')]/@href")[:1]
    assert not find_elements(planner.get(link), "//details//*[@id='sheet']")


def test_only_a_new_version_of_the_whole_list_lacks_projects(planner):
    take(planner, preview(planner, HEADS, *ROWS).request.path)
    assert not find_elements(
        preview(planner, HEADS, ROWS[0], ("ถนน", 70_000)), "//*[@data-lacking or @data-may-double]"
    )

    shown = preview(planner, HEADS, *ROWS[:7], ("ถนน", 70_000))
    assert texts_at(shown, "//*[@data-may-double]/a") == ["Projects missing from this list (7)"]
    for page in (shown, take(planner, shown.request.path)):
        assert "7 projects of 350,070 baht" in texts_at(page, "//*[@data-lacking]/p")[0]
        assert texts_at(page, "//*[@data-lacking]//details//a") == ["ฝายที่ 12", "ฝายที่ 13"]
        assert planner.get(find_elements(page, "//*[@data-lacking]//@href")[0]).status_code == 200


def test_one_unmatched_name_is_reported_in_the_singular(planner):
    page = preview(planner, (*HEADS, "แผนงาน"), (*ROWS[0], "แผนงานที่ไม่มีในแผน"))

    (notice,) = texts_at(take(planner, page.request.path), "//*[@data-unmatched]")

    assert notice.startswith("1 name has not been matched yet.")


def test_undated_money_links_to_the_period(planner):
    rows = [(name, f"ปี 2571: {baht:,} บาท") for name, baht in ROWS]
    page = preview(planner, ("ชื่อโครงการ", "งบประมาณ"), *rows, ("ถนน", "70,000 บาท"))

    url, field = find_elements(page, "//a[.='Choose their fiscal year']/@href")[0].split("#")
    assert find_elements(planner.get(url), f"//*[@id='{field}']/@name") == ["choice:period@รายชื่อ"]


def test_statistics_open_on_the_imported_rows_or_say_why_there_are_none(planner):
    national = [(f"ผลผลิตชนิดที่ {number}", "ทั่วราชอาณาจักร", 500, 600) for number in range(25)]
    assert sentence(preview(planner, STATISTICS, *national)).startswith("Nothing goes into the plan: this table")

    page = preview(planner, STATISTICS, *national, ("รายได้", "ลำปาง", 5, 6))
    assert find_elements(page, "//tr/@data-role") == ["heading", "data"]
    assert "rejected" in find_elements(
        planner.get(find_elements(page, "//nav[@class='sheet-tabs']/a/@href")[0]), "//tr/@data-role"
    )


def test_no_total_is_claimed_while_the_unit_is_open(planner):
    page = planner.get(upload(planner, UNITLESS).location)

    assert sentence(page).startswith("We read 2 projects. ")
    assert "What unit are the amounts in? If they are in “Baht”" in texts_at(page, OPEN)[0]
    assert not find_elements(page, "//*[@data-total or @data-on-total]")


def test_a_year_that_is_left_out_is_named_above_the_sheet(planner):
    page = preview(planner, ("ตัวชี้วัด", "จังหวัด", "ม.ค. 2566", "ก.พ. 2566"), ("ผู้เยี่ยมเยือน", "ลำปาง", 500, 600))

    assert "2023" in texts_at(answer_sheet_question(planner, page, "sum"), "//*[@data-read]/p/strong")[0]


def test_the_total_says_how_many_amounts_it_omits(planner):
    rows = [(1, "ฝาย", "48,500"), (2, "ถนน", "236.000"), (3, "สระ", "150.000"), (4, "ตลาด", "310,000")]

    shown = sentence(preview(planner, ("ที่", *HEADS), *rows))

    assert shown.startswith("We read 4 projects and 358,500 baht.")
    assert "2 amounts are unreadable and are missing from the total that we read." in shown


def test_the_preview_says_that_a_budget_is_kept(planner):
    def listed(amount):
        return preview(
            planner, ("ปีงบประมาณ 2571",), ("ชื่อโครงการ", "งบประมาณ (บาท)"), ("ฝาย", "48,500"), ("ถนน", amount)
        )

    take(planner, listed("236,000").request.path)

    assert "an amount in the file is unreadable, so the plan keeps “236,000" in listed("236.000").text


def test_an_odd_point_is_not_explained_as_millions(planner):
    content = workbook(HEADS, *ROWS[:3], ("ถนน", 236), three_decimals=["B5"])

    page = planner.get(upload(planner, content).location)

    assert "either thousands or decimals" in texts_at(page, "//*[@data-account-question]")[0]
    assert "millions" not in page.text
