"""An allotment letter counts once, and the doctor reports letters that an earlier version counted twice."""

import datetime as dt
from contextlib import closing

import pytest

from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_files import BILL
from tests.web.budget.test_budget_files import submit, upload
from tests.web.budget.test_budget_pages import planner_with_year, send, total
from web.cli.doctor.allotments import allotment_letters
from workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from workflows.budget.ledger.states import StatementKind

ARABIC = "นร 0716/4821"
THAI = "นร ๐๗๑๖/๔๘๒๑"
UNSPACED = "นร0716/4821"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def record(office, number, total_baht, **details):
    """Record totals to date without the form's check, as an earlier version did."""
    office.clock.advance(minutes=1)
    lines = [NewLine("ถนน", total_baht * 100)]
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


def test_a_letter_counts_once_and_keeps_its_spelling(office):
    planner = planner_with_year(office)
    first = send(planner, "1,000", reference=THAI).location

    for number in (ARABIC, UNSPACED, "ที่ นร. 0716 / 4821", "ที่"):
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

    latest = record(office, "นร 0716/5000", 1300, supersedes_id=latest)
    assert reported(office) == [(UNSPACED, 600_00)]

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
