"""One form answers the account of a file and imports it, unless the answers bring something that was not shown."""

from contextlib import closing

import pytest

from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTargets
from tests.support.budget import budget_pages
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_pages import planner_with_year
from tests.support.budget.progress_files import FAIR, WEIR, upload
from tests.support.imports.account import ACCOUNT, import_button, is_known, open_reasons, selected, send_account
from tests.support.pages.page_text import find_elements, texts_at

HEADINGS = ["โครงการ", "พรบ.", "ก้อนล่าสุด", "ก้อนที่สอง", "เบิกจ่าย", "คงเหลือ"]
CONTRACTS = {"column:D": "committed"}


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        made.client.post("/preferences/language", {"language": "en"})
        yield made


def preview(office, *rows, paid=200_000, day="30 พฤศจิกายน 2568"):
    rows = rows or (
        HEADINGS,
        [WEIR, 1_200_000, 1_000_000, 930_000, paid, 1_000_000 - paid],
        [FAIR, 750_000, 720_000, 410_000, 125_000, 595_000],
    )
    return office.client.get(upload(office, [[f"ข้อมูล ณ วันที่ {day}"], *rows]))


def totals(office):
    with office.engine.reading() as read:
        total = RowTargets(read.session, 1).balances.total
        return total.budget // 100, total.committed // 100, total.paid // 100


def is_imported(page):
    return page.status_code == 200 and not find_elements(page, ACCOUNT)


def test_a_new_layout_is_answered_in_one_form_and_next_month_takes_one_click(office):
    page = preview(office)
    meanings = {"column:B": "ignore", "column:C": "allotted", "column:D": "", "column:E": "paid", "money_unit": "baht"}
    assert selected(page) == meanings
    assert texts_at(page, "//tr[@data-fate='derived']/td") == ["1,395,000", "Not needed: it equals C − E."]

    assert is_imported(send_account(office.client, page, CONTRACTS))
    assert totals(office) == (1_720_000, 1_015_000, 325_000)

    page = preview(office, paid=300_000, day="25 ธันวาคม 2568")
    assert (is_known(page), selected(page), import_button(page)) == (True, {}, "Import the sheet, in baht")
    assert is_imported(send_account(office.client, page))
    assert totals(office) == (1_720_000, 915_000, 425_000)


def test_a_missing_answer_stops_the_import_and_keeps_the_other_entries(office):
    page = send_account(office.client, preview(office), **{"v:as_of:day": "28"})

    assert (page.status_code, open_reasons(page)) == (422, ["unexplained_column"])
    assert find_elements(page, "//*[@aria-invalid]/@name")[0].startswith("account:column:D")
    assert (selected(page)["column:C"], find_elements(page, "//*[@name='v:as_of:day']/@value")) == ("allotted", ["28"])
    assert "A1: “ข้อมูล ณ วันที่ 30 พฤศจิกายน 2568”" in page.text
    assert is_imported(send_account(office.client, page, CONTRACTS))


def test_payments_under_an_unknown_heading_make_a_progress_sheet_whose_doubts_stop_the_import(office):
    page = preview(office, ["โครงการ", "งบประมาณ", "ก้อนที่สอง"], [WEIR, 900_000, 2_100_000], [FAIR, 500_000, 40_000])

    page = send_account(office.client, page, {"column:C": "paid"})

    assert (page.status_code, find_elements(page, "//@data-doubt")) == (422, ["overspent"])


def test_a_known_layout_can_be_changed_and_a_stale_form_changes_nothing(office):
    send_account(office.client, preview(office), CONTRACTS)
    known = preview(office, day="25 ธันวาคม 2568")
    whole = office.client.get(find_elements(known, f"{ACCOUNT}//a[.='Change']/@href")[0])

    changed = send_account(office.client, whole, {"column:D": "ignore"}, imports=False)
    stale = send_account(office.client, whole, {"column:D": "open_orders"}, form_token="another tab")

    assert selected(changed)["column:D"] == selected(stale)["column:D"] == "ignore"
    assert is_imported(send_account(office.client, changed, form_token="the first tab"))
    assert "ก้อนที่สอง (1,340,000)" in texts_at(preview(office, paid=1), "//dd")


def test_a_new_question_stops_a_budget_file_and_keeps_its_details(office):
    browser = planner_with_year(office, act=False)
    rows = [("รายการ", "จำนวนเงิน (บาท)", "ก้อนที่สอง"), (WEIR, 4_000_000, 3.5), (FAIR, 800_000, 0.7)]
    url = budget_pages.upload(browser, "bill", rows).location
    page = browser.get(url)
    details = {"v:reference": "นร 0716/12", "v:as_of:day": "1", "v:as_of:month": "9", "v:as_of:year": "2026"}
    answers = {"column:B": "ignore", "column:C": selected(page)["column:B"]}

    stopped = send_account(browser, page, answers, **details)

    assert (stopped.status_code, open_reasons(stopped)) == (422, ["amounts_too_small"])
    assert details.items() <= dict(find_elements(browser.get(url), ACCOUNT)[0].form_values()).items()


def test_our_own_prefilled_sheet_is_known(office):
    send_account(office.client, preview(office), CONTRACTS)

    page = office.client.get(upload(office, office.client.get("/budget/1/sheet.xlsx").data))

    assert (is_known(page), import_button(page)) == (True, "Import the sheet")
