"""The upgrade turns running totals into letters, and keeps the figures. Amounts are in millions of baht."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import DatabaseUnavailable
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.command_support import audit_columns
from saanphaen.workflows.budget.ledger.funds import Move, append_moves
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    append_lines,
    record_statement,
    withdraw_statement,
)
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_pages import planner_with_year, send
from tests.support.budget.ledger import MILLION
from tests.support.core.conversions import run_conversion
from tests.upgrades.schema import downgrade_schema, upgrade_database

PAVING, WEIR = 1, 3  # The act gives them 6 and 4.


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        yield made


def store(office, *entries):
    """Store movements and totals as version 1.1.0 did. A total is the weir's, the paving's, and further columns."""
    with office.engine.unit_of_work() as uow:
        for day, entry in enumerate(entries, 1):
            on = dt.date(2026, 10, day)
            if isinstance(entry, Move):
                append_moves(uow, 1, [entry._replace(amount=entry.amount * MILLION)], basis="คำสั่ง", on=on)
                continue
            amounts = {WEIR: entry[0] * MILLION, PAVING: entry[1] * MILLION}
            columns = {"reference": f"ว {day}", "file_name": "", "file_sha256": "", "sha256": "", **dict(entry[2:])}
            total = LedgerStatement(
                **audit_columns(uow, 1), **columns, kind="allotment", as_of=on, total=sum(amounts.values())
            )
            lines = [NewLine(f"งาน {key}", satang, shares={key: satang}) for key, satang in amounts.items()]
            append_lines(uow, total, lines)


def position(office):
    with office.engine.reading() as read:
        return load_year_position(read.session, 1)


FILE = ("file_name", "จัดสรร.xlsx")
INCLUDING_TRANSFER = ("last_movement", 1)
# Whether the year has an act, its entries, and the weir's allotment, budget, returned money and awaited transfer.
YEARS = {
    "recall": (True, [(4, 6), (3, 6)], (3, 4, 1, 0)),
    "recall in a file": (True, [(4, 6, FILE), (3, 6, FILE)], (3, 4, 1, 0)),
    "restored recall": (True, [(4, 6), (3, 6), (4, 6)], (4, 4, 0, 0)),
    "move": (True, [(4, 6), (3, 7)], (3, 4, 0, 1)),
    "recall and return": (True, [(4, 6), (2, 6), Move(WEIR, None, 1, "return")], (2, 4, 2, 0)),
    "included transfer": (False, [(4, 6), Move(PAVING, WEIR, 1), (5, 5, INCLUDING_TRANSFER)], (5, 5, 0, 0)),
    "fall without an act": (False, [(4, 6), (3, 6)], (3, 3, 0, 0)),
}


@pytest.mark.parametrize("name", YEARS)
def test_a_year_keeps_its_figures(office, name):
    has_act, entries, expected = YEARS[name]
    planner_with_year(office, act=has_act)
    store(office, *entries)

    for _ in range(2):  # A year that has its letters is left alone.
        run_conversion(office.engine, "allotment_letters")
        year = position(office)
        weir = year.activities[WEIR]
        amounts = (weir.allotted, weir.budget, weir.returned, weir.moved_away + weir.moved_in)
        assert amounts == tuple(amount * MILLION for amount in expected)
        assert year.unexplained_falls == []
        assert len(office.engine.tasks(element_id="review_amounts")) == 1


@pytest.mark.both_databases
def test_the_task_leads_to_each_minus_line_and_old_totals_stay_replaced(office):
    planner = planner_with_year(office)
    store(office, (4, 6), Move(WEIR, None, 1, "release"), (3, 6))
    run_conversion(office.engine, "allotment_letters")
    (task,) = office.engine.tasks(element_id="review_amounts")

    def minus_lines():
        return html.fromstring(planner.get(f"/tasks/{task.id}").text).xpath("//*[@data-minus-lines]//a/@href")

    (url,) = minus_lines()
    assert send(planner, ("-1,000,000", "leftover"), url=url).status_code == 303
    assert (position(office).pool.returned, minus_lines()) == (MILLION, [])
    assert "งาน 3" in planner.get("/budget/1/statements/3").text

    corrected = position(office).allotments[-1].statement.id
    with office.engine.unit_of_work() as uow:
        withdraw_statement(uow, 1, corrected, "บันทึกผิด")
    assert (position(office).total.allotted, position(office).total.returned) == (10 * MILLION, 0)


def test_a_withdrawn_file_takes_its_inferred_recall_along(office):
    planner_with_year(office)
    store(office, (4, 6, FILE), (3, 6, FILE))
    run_conversion(office.engine, "allotment_letters")

    wrong_file = position(office).allotments[-1].statement
    with office.engine.unit_of_work() as uow:
        withdraw_statement(uow, 1, wrong_file.id, "นำเข้าผิด")

    assert (position(office).total.allotted, position(office).total.returned) == (10 * MILLION, 0)


BEFORE_LETTERS = "20270105_1440"
NEW_LETTER = NewStatement("allotment", dt.date(2026, 10, 9), [NewLine("งาน", MILLION)], "ว 9", is_partial=True)
LATER_WORK = {
    "entered": lambda uow, _letter: record_statement(uow, 1, NEW_LETTER),
    "withdrawn": lambda uow, letter: withdraw_statement(uow, 1, letter.statement.id, "บันทึกผิด"),
    "assigned": lambda uow, letter: confirm_shares(uow, 1, {letter.lines[0].line.id: {PAVING: -MILLION}}),
}


@pytest.mark.both_databases
@pytest.mark.parametrize("work", LATER_WORK)
def test_a_downgrade_refuses_to_lose_work_on_letters(office, database_url, work):
    planner_with_year(office)
    store(office, (4, 6), (3, 6))
    run_conversion(office.engine, "allotment_letters")
    letter = position(office).allotments[-1]
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        LATER_WORK[work](uow, letter)
    before = position(office).activities

    with pytest.raises(DatabaseUnavailable, match="allotment letters"):
        downgrade_schema(database_url, BEFORE_LETTERS)

    assert position(office).activities == before


@pytest.mark.both_databases
def test_converted_letters_go_down_and_up_again(office, database_url):
    planner_with_year(office)
    store(office, (4, 6), (3, 6))
    run_conversion(office.engine, "allotment_letters")
    before = position(office).activities

    downgrade_schema(database_url, BEFORE_LETTERS)
    upgrade_database(database_url, office.clock.now().isoformat())

    assert position(office).activities == before
    assert len(office.engine.tasks(element_id="review_amounts")) == 1
