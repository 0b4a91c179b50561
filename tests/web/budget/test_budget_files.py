"""A lone province imports its budget files, compares them and matches their lines."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.funds import Move, move_funds, reserve_funds
from saanphaen.workflows.budget.ledger.imports import BudgetReader, apply_statement, prepare_statement, stage_statements
from saanphaen.workflows.budget.ledger.lines import Portion
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_files import ACT, BILL, FARMING, SERVICES
from tests.support.budget.budget_pages import ENTRY, send, submit, upload
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.imports.account import send_account
from tests.support.imports.list_files import workbook
from tests.support.pages.flashed import DONE_THEN_NOT, tones_of_two_tabs
from tests.support.pages.page_text import fetch_texts

MATCHING, BUNDLE = "/budget/1/matching", "/budget/1/lines/2"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        with made.engine.unit_of_work() as uow:
            funded_year(uow, made.unit, 2570, act=False)
        yield made


def position(office):
    with office.engine.reading() as read:
        return load_year_position(read.session, 1)


def imported(browser, stage, rows):
    url = upload(browser, stage, rows).location
    assert submit(browser, url, url.replace("imports", "import")).status_code == 303
    return url


def test_confirmed_shares_follow_the_lines_from_bill_to_act(office):
    planner = office.browser("planner")
    imported(planner, "bill", BILL)
    assert position(office).unassigned.bill == 12 * MILLION
    submit(planner, MATCHING, "matching")
    assert position(office).unassigned.bill == 0

    act = imported(planner, "act", ACT)
    changes = html.fromstring(planner.get("/budget/1/comparison").text).xpath("//@data-change")
    assert changes == ["cut", "new", "unchanged"]
    assert [position(office).activities[key].act for key in (1, 2, 3)] == [6 * MILLION, 2 * MILLION, 3 * MILLION]
    for _click in range(2):
        planner.post("/budget/1/lines/3/project", {"name": "ซื้อรถพยาบาล"})
    assert (position(office).unassigned.act, len(position(office).projects)) == (0, 5)

    assert "บันทึกไว้แล้ว" in planner.get(imported(planner, "act", ACT)).text
    corrected = imported(planner, "act", BILL)
    assert planner.post(f"{act}/undo", {}).status_code == 409
    assert "data-figures" in planner.get(f"{corrected}/undo").text
    submit(planner, f"{corrected}/undo", "undo", reason="ผิดไฟล์")
    assert position(office).total.act == 12_500_000_25
    with office.engine.unit_of_work() as uow:
        reserve_funds(uow, 1, "change:1", {1: MILLION})
    refused = planner.post(f"{act}/undo", {})
    assert (refused.status_code, position(office).total.act) == (409, 12_500_000_25)
    assert not html.fromstring(refused.text).xpath("//main//form")


@pytest.mark.parametrize("stage", ["bill", "act"])
def test_the_same_file_with_another_date_corrects_the_date(office, stage):
    planner = office.browser("planner")

    def import_dated(day, number=""):
        url = upload(planner, stage, BILL).location
        details = {"v:as_of:day": str(day), "v:as_of:month": "9", "v:as_of:year": "2569", "v:reference": number}
        assert submit(planner, url, url.replace("imports", "import"), **details).status_code == 303
        return url

    def recorded():
        with office.engine.reading() as read:
            return [(statement.as_of, statement.reference) for statement in stage_statements(read.session, 1)]

    import_dated(10, "ว 1")
    submit(planner, MATCHING, "matching")
    for day in (20, 5):
        url = import_dated(day)
        assert recorded() == [(dt.date(2026, 9, day), "ว 1")]
        assert getattr(position(office).unassigned, stage) == 0
    assert "บันทึกไว้แล้ว" in planner.get(import_dated(5)).text
    submit(planner, f"{url}/undo", "undo", reason="ผิดวันที่")
    assert recorded() == [(dt.date(2026, 9, 20), "ว 1")]


def test_an_unreadable_amount_keeps_the_line_of_the_statement_that_it_replaces(office):
    rows = [BILL[0], (FARMING, "งบดำเนินงาน", SERVICES, "48,500")]
    for amount in ("236,000", "236.000"):
        file = open_file(workbook(*rows, (FARMING, "งบดำเนินงาน", "วัสดุสำนักงาน", amount)))
        with office.engine.unit_of_work() as uow:
            parsed = read_table(uow.session, BudgetReader(office.unit, 2570, "bill"), file, {"cell:D3": amount})
            stored = add_import(uow, ImportKind.BUDGET, "1", "bill.xlsx", parsed)
            apply_statement(uow, stored, prepare_statement(uow.session, stored, day_of(uow.now)))

        assert position(office).total.bill == 284_500_00


def test_a_pool_is_matched_and_corrected_with_one_save(office):
    planner = office.browser("planner")
    services = (FARMING, "งบดำเนินงาน", SERVICES, 1_996_000)
    imported(planner, "bill", [BILL[0], services, (FARMING, "งบดำเนินงาน", "วัสดุสำนักงาน", 4_000)])
    assert tones_of_two_tabs(planner, MATCHING, "match", {"match": "1,2:4"}) == DONE_THEN_NOT
    assert planner.post(MATCHING, {"match": "1,2:5", "seen": ["1:0", "2:0"]}).status_code == 409
    submit(planner, f"{MATCHING}?edit=1", "edit=1", match=["1,2:4", "1,2:5"])
    assert [position(office).activities[key].bill for key in (4, 5)] == [500_000_00, 1_500_000_00]

    imported(planner, "act", [BILL[0], services, (FARMING, "งบดำเนินงาน", "วัสดุสำนักงาน", 2_000)])
    submit(planner, MATCHING, "matching")
    assert position(office).lines["act"][1].shares == {4: 500_00, 5: 1_500_00}


def test_a_search_for_activities_keeps_the_typed_shares(office):
    planner = office.browser("planner")
    imported(planner, "bill", BILL)
    found = submit(planner, BUNDLE, BUNDLE, q="เซรามิก", **{"share-1": "1,234"})
    assert html.fromstring(found.text).xpath("//input[@name='share-1']/@value") == ["1,234"]


def test_bad_input_is_explained_and_kept(office):
    planner = office.browser("planner")
    elsewhere = upload(planner, "act", [("จังหวัดลำปาง",), *BILL])
    assert "ไม่มีแถวที่จะนำเข้า" in planner.get(elsewhere.location).text
    assert upload(planner, "", BILL).status_code == 422
    imported(planner, "bill", BILL)
    for typed in ("หก", "-5", "1000.005", "8,000,000.01"):
        answer = submit(planner, BUNDLE, BUNDLE, action="save", **{"share-1": typed})
        assert html.fromstring(answer.text).xpath("//input[@aria-invalid]/@value") == [typed]
    unnamed = submit(planner, BUNDLE, "project", name=" ")
    assert html.fromstring(unnamed.text).xpath("//input[@aria-invalid]/@name") == ["name"]
    assert 'value="2,000,000"' in submit(planner, BUNDLE, BUNDLE, q="เซรามิก").text
    assert position(office).unassigned.bill == 12 * MILLION

    submit(planner, BUNDLE, BUNDLE, action="save")
    assert submit(planner, BUNDLE, BUNDLE, action="save", version="0", **{"share-1": "5"}).status_code == 409
    planner.post(MATCHING, {"match": "2:3"})
    assert position(office).activities[1].bill == 6 * MILLION

    url = upload(planner, "act", ACT).location
    answer = planner.post(f"/budget/1{url.replace('imports', 'import')}", {"v:reference": "นร 0716/9"})
    assert (answer.status_code, position(office).total.act) == (422, None)
    assert "นร 0716/9" in answer.text
    assert office.browser("governor").get(url).status_code == 403


def answers_to(browser, url, **answers):
    """Return the inputs that answer the preview's questions about the lines whose names contain the keys."""
    page = html.fromstring(browser.get(url).text)
    assert not page.xpath("//input[starts-with(@name, 'v:meaning')][@checked]")
    path = "//fieldset[legend[contains(., $name)]]//input[@type='radio']/@name"
    return {page.xpath(path, name=name)[0]: answer for name, answer in answers.items()}


def earlier_allotment(planner):
    url = upload(planner, "allotment", BILL).location
    date = {"v:as_of:day": "1", "v:as_of:month": "9", "v:as_of:year": "2569"}
    assert submit(planner, url, url.replace("imports", "import"), **date).status_code == 303
    submit(planner, MATCHING, "matching")


def letter_of(day, number="นร 0716/245"):
    return {"v:letter_number": number, "v:letter_day:day": day, "v:letter_day:month": 9, "v:letter_day:year": 2569}


@pytest.mark.both_databases
def test_a_file_that_lowers_a_total_asks_for_the_letter_and_is_undone_with_it(office):
    planner = office.browser("planner")
    earlier_allotment(planner)
    url = upload(planner, "allotment", ACT).location  # The weir's line is one million lower.
    action = url.replace("imports", "import")
    recall = answers_to(planner, url, ฝาย="activity")
    for incomplete in (letter_of(2), recall, recall | letter_of(1), recall | letter_of(2, "ไม่มี")):
        assert submit(planner, url, action, **incomplete).status_code == 422

    assert submit(planner, url, action, **recall, **letter_of(2)).status_code == 303
    weir = position(office).activities[3]
    assert (weir.allotted, weir.budget, weir.returned) == (3 * MILLION, 4 * MILLION, MILLION)

    submit(planner, f"{url}/undo", "undo", reason="ผิดไฟล์")
    assert (position(office).total.allotted, position(office).total.returned) == (12 * MILLION, 0)


def test_a_file_without_its_letter_returns_nothing(office):
    planner = office.browser("planner")
    earlier_allotment(planner)
    url = upload(planner, "allotment", [BILL[0], BILL[2], ACT[3]]).location

    submit(planner, url, url.replace("imports", "import"), **answers_to(planner, url, ฝาย="unknown"))

    assert (position(office).total.allotted, position(office).total.returned) == (11 * MILLION, 0)
    assert "data-unexplained-fall" in planner.get("/budget/1").text


def test_a_file_counts_a_transfer_once_without_an_act(office):
    planner = office.browser("planner")
    earlier_allotment(planner)
    with office.engine.unit_of_work() as uow:
        move_funds(uow, 1, [Move(3, 4, MILLION)])
    url = upload(planner, "allotment", [*ACT[:1], (*ACT[1][:3], 1_000_000), *ACT[2:]]).location
    action = url.replace("imports", "import")
    assert submit(planner, url, action, **answers_to(planner, url, ฝาย="follows"), **letter_of(2)).status_code == 422

    submit(planner, url, action, **answers_to(planner, url, ฝาย="follows", รถพยาบาล="follows"), **letter_of(2))
    with office.engine.unit_of_work() as uow:
        lines = load_year_position(uow.session, 1).lines["allotment"]
        confirm_shares(uow, 1, {assigned.line.id: {4: MILLION} for assigned in lines if assigned.remainder})

    year = position(office)
    assert [money.budget // MILLION for money in (year.activities[3], year.activities[4], year.total)] == [3, 1, 12]


@pytest.mark.parametrize("is_matched", [True, False])
def test_correcting_an_imported_act_shows_each_line_once(office, is_matched):
    planner = office.browser("planner")
    name = "ก่อสร้างฝายน้ำล้น 1 แห่ง" if is_matched else "ก่อสร้างฝายน้ำล้น"
    imported(planner, "act", [BILL[0], (*BILL[1][:2], name, 4_000_000)])
    if is_matched:
        submit(planner, MATCHING, "matching")
    url = f"{ENTRY}?kind=act"
    assert [text for text in fetch_texts(planner, url, "//tbody//label") if "ฝาย" in text] == [name]

    assert send(planner, "3,900,000", url=url).status_code == 303
    assert position(office).total.act == 3_900_000_00


def spending_line(office, line):
    with office.engine.unit_of_work() as uow:
        record_statement(uow, 1, NewStatement(StatementKind.SPENDING, uow.now.date(), [line]))
    return "/budget/1/lines/1"


def test_a_reversal_can_be_matched(office):
    url, planner = spending_line(office, NewLine("ปรับยอด", -500_00, paid=-500_00)), office.browser("planner")
    assert fetch_texts(planner, url, "//*[@name='share-1']/@inputmode") == ["text"]  # with a minus key
    assert submit(planner, url, url, action="save", **{"share-1": "-500.01"}).status_code == 422
    submit(planner, url, url, action="save", **{"share-1": "-500"})
    assert position(office).activities[1].paid == -500_00


@pytest.mark.both_databases
def test_saving_shares_keeps_the_spending_of_each_activity(office):
    shares = {1: Portion(600_00, 10_00, 100_00), 2: Portion(400_00, 0, 50_00), 3: Portion(0, 0, 5_00)}
    url = spending_line(office, NewLine("ฝาย", 1000_00, committed=10_00, paid=155_00, shares=shares))
    assert submit(office.browser("planner"), url, url, action="save", **{"share-1": "550"}).status_code == 303
    found = position(office).activities
    assert [(found[key].committed, found[key].paid) for key in shares] == [one[1:] for one in shares.values()]


@pytest.mark.parametrize("stage", ["act", "allotment"])
def test_an_older_file_is_previewed_again_and_counts_once_the_newer_one_is_undone(office, stage):
    planner = office.browser("planner")
    newer = imported(planner, stage, BILL)
    url = upload(planner, stage, ACT).location
    action = url.replace("imports", "import")
    date = {"v:as_of:day": "1", "v:as_of:month": "9", "v:as_of:year": "2569"}
    assert "เป็นประวัติ" in submit(planner, url, action, **date).text
    assert submit(planner, url, action, shown="history", **date).status_code == 303
    assert position(office).total.budget == 12 * MILLION
    submit(planner, f"{newer}/undo", "undo", reason="ผิดไฟล์")
    assert position(office).total.budget == 12_500_000_25


def test_a_doubtful_amount_needs_an_answer_and_can_be_corrected_beside_it(office):
    planner = office.browser("planner")
    rows = [("รายการ", "งบประมาณ 2570 (พันบาท)"), ("ฝาย", "4,850"), ("สระ", "23.600"), ("ถนน", "9,230"), ("ไฟ", "7,000")]

    url = upload(planner, "act", rows).location
    action = url.replace("imports", "import")
    page = html.fromstring(planner.get(url).text)
    (cell,) = page.xpath("//*[@data-doubts]/li[contains(., '23.600')]//input/@name")

    assert (submit(planner, url, action).status_code, position(office).total.act) == (422, None)
    assert submit(planner, url, action, **{cell: "23,600"}).status_code == 303
    assert position(office).total.act == 44_680_000_00


def test_the_date_comes_from_the_file_or_must_be_entered(office):
    planner = office.browser("planner")
    dated, undated = (
        planner.get(upload(planner, "act", [*title, *ACT]).location) for title in ([("ณ วันที่ 2 ก.ย. 69",)], [])
    )

    assert [
        html.fromstring(page.text).xpath("string(//*[@name='v:as_of:day']/@value)") for page in (dated, undated)
    ] == ["2", ""]
    assert "A1: “ณ วันที่ 2 ก.ย. 69”" in dated.text
    refused = send_account(planner, undated)
    assert (refused.status_code, position(office).total.act) == (422, None)
