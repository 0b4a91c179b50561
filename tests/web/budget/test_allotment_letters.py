"""An allotment letter counts once, and the doctor reports letters that an earlier version counted twice."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.web.cli.doctor.allotments import allotment_letters
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_files import BILL
from tests.support.budget.budget_pages import ENTRY, planner_with_year, send, submit, total, upload

ARABIC = "นร 0716/4821"
THAI = "นร ๐๗๑๖/๔๘๒๑"
UNSPACED = "นร0716/4821"
OTHER = "นร 0716/5000"
CORRECT = f"{ENTRY}?correct=1"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def record(office, number, total_baht, water_baht=0, **details):
    """Record totals to date without the form's check, as an earlier version did."""
    office.clock.advance(minutes=1)
    lines = [NewLine("ถนน", total_baht * 100), NewLine("ประปา", water_baht * 100)]
    statement = NewStatement(StatementKind.ALLOTMENT, dt.date(2026, 10, 20), lines, number, **details)
    with office.engine.unit_of_work() as uow:
        return record_statement(uow, 1, statement).statement.id


def withdraw(office, statement_id):
    office.clock.advance(minutes=1)
    with office.engine.unit_of_work() as uow:
        withdraw_statement(uow, 1, statement_id, "บันทึกซ้ำ")


def reported(office):
    with office.engine.reading() as read:
        return [(finding.facts["number"], finding.facts["satang"]) for finding in allotment_letters(read.session)]


def messages(office):
    with office.engine.reading() as read:
        return [str(finding.message) for finding in allotment_letters(read.session)]


def test_a_letter_counts_once_and_keeps_its_spelling(office):
    planner = planner_with_year(office)
    first = send(planner, "1,000", reference=THAI).location

    for number in (ARABIC, UNSPACED, "ที่ นร. 0716 / 4821", "ที่", "-"):
        assert send(planner, "1,000", reference=number).status_code == 422
    assert send(planner, "500", reference="นร 0716/4822").status_code == 303

    assert total(office).allotted == 1500_00
    assert THAI in planner.get(first).text
    assert reported(office) == []


def test_an_imported_letter_cannot_be_typed_again(office):
    planner = planner_with_year(office, act=False)
    url = upload(planner, "allotment", BILL).location
    assert submit(planner, url, url.replace("imports", "import"), **{"v:reference": THAI}).status_code == 303

    assert "บันทึกหนังสือเลขที่นี้ไว้แล้ว" in send(planner, "1,000", reference=ARABIC).text


def test_the_doctor_reports_repeated_entries_until_the_totals_are_corrected(office):
    planner_with_year(office)
    record(office, ARABIC, 1000)
    record(office, THAI, 2000)
    record(office, UNSPACED, 3000)
    latest = record(office, "นร 0716/5000", 2700)  # This letter really recalls money.
    assert reported(office) == [(THAI, 1000_00), (UNSPACED, 1000_00)]

    latest = record(office, "นร 0716/5000", 1700, supersedes_id=latest)
    assert reported(office) == [(THAI, 1000_00)]

    record(office, "นร 0716/5000", 700, supersedes_id=latest)
    assert reported(office) == []


def test_a_withdrawal_reverses_an_entry_only_if_no_later_totals_include_it(office):
    planner_with_year(office)
    record(office, ARABIC, 1000)
    withdraw(office, record(office, THAI, 2000))
    assert reported(office) == []

    repeated = record(office, UNSPACED, 2000)
    record(office, "นร 0716/5000", 2500)
    withdraw(office, repeated)
    assert reported(office) == [(UNSPACED, 1000_00)]


@pytest.mark.parametrize("remedy", ["opposite entry", "imported totals", "other number"])
def test_the_doctor_accepts_other_remedies(office, remedy):
    planner_with_year(office)
    record(office, ARABIC, 1000)
    repeated = record(office, THAI, 2000)

    if remedy == "opposite entry":
        record(office, "แก้ไข 1", 1000)
    elif remedy == "imported totals":
        record(office, ARABIC, 1200, file_name="allotment.xlsx")
    else:
        record(office, "นร 0716/4822", 2000, supersedes_id=repeated)

    assert reported(office) == []


def test_a_withdrawn_letter_stays_counted_until_its_money_leaves_the_totals(office):
    planner = planner_with_year(office)
    first = send(planner, "1,000", reference=ARABIC).location
    send(planner, "500", reference=OTHER)
    office.clock.advance(minutes=1)
    planner.post(f"/take-back/statement/{first.rpartition('/')[2]}", {"reason": "บันทึกผิด"})
    office.clock.advance(minutes=1)

    refused = send(planner, "1,000", reference=ARABIC)
    assert refused.status_code == 422
    assert "แล้วเลือก “แก้ไขเอกสารนี้”" in refused.text
    assert total(office).allotted == 1500_00

    send(planner, "500", url=CORRECT)
    assert send(planner, "1,000", reference=ARABIC).status_code == 303
    assert (total(office).allotted, reported(office)) == (1500_00, [])


def test_a_letter_that_was_withdrawn_as_the_latest_can_be_entered_again(office):
    planner = planner_with_year(office)
    send(planner, "500", reference=OTHER)
    latest = send(planner, "1,000", reference=ARABIC).location
    planner.post(f"/take-back/statement/{latest.rpartition('/')[2]}", {"reason": "บันทึกผิด"})

    assert send(planner, "1,000", reference=ARABIC).status_code == 303
    assert (total(office).allotted, reported(office)) == (1500_00, [])


@pytest.mark.parametrize(
    ("corrected_number", "number", "amount", "allotted"),
    [
        ("", ARABIC, "1,000", 1000_00),
        ("", ARABIC, "300", 1000_00),
        (OTHER, ARABIC, "1,000", 1000_00),
        (OTHER, OTHER, "300", 1000_00),
        (OTHER, ARABIC, "300", 1300_00),
        (OTHER, f"{ARABIC} (2568)", "1,000", 2000_00),
    ],
)
def test_a_renumbered_letter_counts_once_and_leaves_room_for_the_real_one(
    office, corrected_number, number, amount, allotted
):
    planner = planner_with_year(office)
    send(planner, "1,000", reference=ARABIC)
    assert send(planner, url=CORRECT, reference=corrected_number).status_code == 303

    send(planner, amount, reference=number)

    assert (total(office).allotted, reported(office)) == (allotted, [])


def test_a_correction_cannot_take_the_number_of_another_letter(office):
    planner = planner_with_year(office)
    send(planner, "1,000", reference=ARABIC)
    send(planner, "500", reference=OTHER)

    assert send(planner, url=CORRECT, reference=THAI).status_code == 422
    assert send(planner, url=CORRECT, reference="นร 0716/5001").status_code == 303
    assert send(planner, url=CORRECT, reference=OTHER).status_code == 303


def test_a_planner_can_correct_a_repeated_entry_under_its_number(office):
    planner = planner_with_year(office, act=False)
    record(office, ARABIC, 1000)
    record(office, THAI, 2000)
    blanks = [""] * (planner.get(CORRECT).text.count('name="line-') - 2)

    assert send(planner, *blanks, "1,000", url=CORRECT).status_code == 303
    assert (total(office).allotted, reported(office)) == (1000_00, [])


@pytest.mark.parametrize("corrected_number", ["", OTHER])
def test_the_doctor_reports_a_letter_that_was_entered_again_after_a_correction(office, corrected_number):
    planner_with_year(office)
    record(office, corrected_number, 1000, supersedes_id=record(office, ARABIC, 1000))
    record(office, THAI, 2000)

    assert reported(office) == [(THAI, 1000_00)]


@pytest.mark.parametrize(
    ("corrections", "is_cleared"),
    [
        ([(2500, 0)], False),
        ([(6900, 0)], False),
        ([(5500, 500)], False),
        ([(2500, 0), (1500, 0)], True),
        ([(6600, 0), (6000, 0)], True),
    ],
)
def test_only_taking_back_the_exact_amounts_ends_a_warning(office, corrections, is_cleared):
    planner_with_year(office)
    record(office, ARABIC, 1000)
    record(office, THAI, 2000)
    latest = record(office, OTHER, 7000)

    for totals in corrections:
        latest = record(office, OTHER, *totals, supersedes_id=latest)

    assert reported(office) == ([] if is_cleared else [(THAI, 1000_00)])


@pytest.mark.parametrize("right_total", [1000, 300])
def test_the_doctor_asks_to_check_entries_with_different_amounts(office, right_total):
    planner_with_year(office)
    record(office, ARABIC, 1000)
    latest = record(office, THAI, 1300)

    (message,) = messages(office)
    assert "of 1,000 baht and 300 baht" in message
    assert "take this amount" not in message

    record(office, THAI, right_total, supersedes_id=latest)
    assert reported(office) == []


def test_the_doctor_ignores_entries_without_a_number(office):
    planner_with_year(office)
    for count, number in enumerate(("-", "--", "-", "ไม่มี", "ไม่มี"), 1):
        record(office, number, count * 1000)

    assert reported(office) == []


def test_the_doctor_reports_the_money_that_a_repeated_reallocation_moves(office):
    planner_with_year(office)
    record(office, OTHER, 1000)
    record(office, ARABIC, 700, 300)
    latest = record(office, THAI, 400, 600)
    assert "moves 300 baht between lines" in messages(office)[0]

    latest = record(office, THAI, 500, 500, supersedes_id=latest)
    assert "of +300/-300 baht and +200/-200 baht" in messages(office)[0]

    record(office, THAI, 700, 300, supersedes_id=latest)
    assert reported(office) == []
