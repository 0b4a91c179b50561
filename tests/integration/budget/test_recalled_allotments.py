"""Recalled money counts as returned until it is allotted again."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.funds import Move, last_transfer_id, move_funds, reserve_funds
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.errors import BelowRecall
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice

PAVING, WEIR = 1, 3  # Their budgets are 6 and 4 million baht.


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path)) as opened:
        yield opened


def run(office, command, *arguments, **options):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return command(uow, *arguments, **options)


def allot(office, day, weir, *, paving=6, is_matched=True, **options):
    lines = [
        NewLine("ถนน", paving * MILLION, shares={PAVING: paving * MILLION}),
        NewLine(
            "ฝาย" if is_matched else "ฝายน้ำล้น", weir * MILLION, shares={WEIR: weir * MILLION} if is_matched else None
        ),
    ]
    statement = NewStatement("allotment", dt.date(2027, 1, day), lines, **options)
    return run(office, lambda uow: record_statement(uow, 1, statement).statement.id)


def weir(office):
    return run(office, lambda uow: load_year_position(uow.session, 1).activities[WEIR])


@pytest.mark.both_databases
def test_recalled_money_cannot_be_contracted_unnoticed(office):
    allot(office, 4, 4)
    allot(office, 20, 3)
    run(
        office,
        record_contract,
        2,
        Terms(4 * MILLION, dt.date(2027, 2, 1), shares={ShareKey(2570, "weir"): 4 * MILLION}),
    )
    money = weir(office)
    assert (money.budget, money.returned, money.shortfall) == (4 * MILLION, MILLION, MILLION)

    planner = office.browser("planner")
    histories = [
        " ".join(html.fromstring(planner.get(f"/budget/1/projects/{key}").text).get_element_by_id("history").itertext())
        for key in (1, 2)
    ]
    assert ["20 ม.ค." in history for history in histories] == [False, True]

    allot(office, 25, 4)
    assert (weir(office).returned, weir(office).shortfall) == (0, 0)


def test_instalments_corrections_transfers_and_unmatched_lines_recall_nothing(office):
    allot(office, 2, 3)
    allot(office, 4, 3, paving=5, is_matched=False)
    assert weir(office).returned == 0

    latest = allot(office, 6, 3)
    allot(office, 6, 2, supersedes_id=latest)
    assert weir(office).returned == 0

    run(office, move_funds, 1, [Move(WEIR, PAVING, MILLION)], on=dt.date(2027, 1, 7))
    allot(office, 8, 1, paving=7, last_movement=run(office, lambda uow: last_transfer_id(uow.session, 1)))
    assert (weir(office).budget, weir(office).returned) == (3 * MILLION, 0)


@pytest.mark.parametrize(
    ("paving_before", "paving", "remaining", "recalled"),
    [(6, 7, 3, 0), (3, 4, 3, 0), (3, 7, 3, 0), (6, 7, 1, 2), (3, 6, 2, 2)],
    ids=["move", "move within the budget", "move and instalment", "move and recall", "recall and instalment"],
)
def test_a_letter_may_move_money_before_its_project_change(office, paving_before, paving, remaining, recalled):
    allot(office, 4, 4, paving=paving_before)
    allot(office, 20, remaining, paving=paving)
    assert weir(office).returned == recalled * MILLION
    assert weir(office).moved_away == (4 - remaining - recalled) * MILLION

    run(office, reserve_funds, 1, "change-1", {WEIR: (4 - recalled) * MILLION})

    assert weir(office).available == 0


@pytest.mark.parametrize(("second", "third", "recalled"), [((3, 6), (4, 5), 0), ((3, 7), (3, 6), 1)])
def test_a_recall_after_a_restored_or_moved_allotment_counts(office, second, third, recalled):
    for day, (remaining, paving) in zip((4, 10, 20), ((4, 6), second, third), strict=True):
        allot(office, day, remaining, paving=paving)
    position = run(office, lambda uow: load_year_position(uow.session, 1))
    assert (weir(office).returned, position.total.returned) == (recalled * MILLION, MILLION)


@pytest.mark.parametrize("is_included", [False, True])
def test_a_recall_counts_after_the_project_change_that_a_letter_anticipated(office, is_included):
    allot(office, 4, 4)
    allot(office, 6, 6, paving=4)
    run(office, move_funds, 1, [Move(PAVING, WEIR, 2 * MILLION)], on=dt.date(2027, 1, 7))
    transfer_id = run(office, lambda uow: last_transfer_id(uow.session, 1))
    allot(office, 8, 5, paving=4, **({"last_movement": transfer_id} if is_included else {}))

    total = run(office, lambda uow: load_year_position(uow.session, 1).total)
    assert (weir(office).returned, total.returned, total.moved_away) == (MILLION, MILLION, 0)


def test_a_move_to_an_activity_with_a_recall_keeps_the_returned_total(office):
    def returned():
        return run(office, lambda uow: load_year_position(uow.session, 1).total.returned)

    for day, remaining, paving in ((2, 4, 6), (4, 3, 6), (6, 6, 3)):
        allot(office, day, remaining, paving=paving)
    assert returned() == MILLION
    run(office, move_funds, 1, [Move(PAVING, WEIR, 3 * MILLION)], on=dt.date(2027, 1, 7))
    assert returned() == MILLION
    allot(office, 8, 4, paving=3)
    assert returned() == 3 * MILLION


def test_recalls_add_up_across_other_letters(office):
    for day, remaining, paving in ((2, 4, 1), (4, 3, 1), (6, 3, 2), (8, 3, 4), (10, 2, 4), (12, 2, 6)):
        allot(office, day, remaining, paving=paving)

    assert weir(office).returned == 2 * MILLION


def test_a_correction_can_move_a_recall_to_the_right_activity(office):
    allot(office, 4, 4)
    allot(office, 20, 3, supersedes_id=allot(office, 20, 4, paving=5))

    assert weir(office).returned == MILLION


def test_the_higher_of_a_recall_and_a_recorded_return_counts(office):
    allot(office, 4, 4)
    allot(office, 20, 3)
    with pytest.raises(BelowRecall):
        run(office, settle_year, 1, {WEIR: SettlementDecision(0, 0, "ส่งคืน")}, unknown_is_zero=True)

    run(office, settle_year, 1, {WEIR: SettlementDecision(0, 2 * MILLION, "ส่งคืน")}, unknown_is_zero=True)

    assert weir(office).returned == 2 * MILLION
