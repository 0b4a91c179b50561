"""A letter is its own signed lines, and each minus line says whose money it returns. Amounts are in millions of baht."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.errors import (
    FallUnexplained,
    InsufficientFunds,
    MeaningMissing,
    StatementReplaced,
)
from saanphaen.workflows.budget.ledger.funds import Move, append_moves, move_funds, reserve_funds
from saanphaen.workflows.budget.ledger.matching.commands import confirm_matches
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.states import MovementKind
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.errors import BelowRecall
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice

PAVING, LIGHTS, WEIR = 1, 2, 3  # The budgets of the paving and the weir are 6 and 4.


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path)) as opened:
        yield opened


def run(office, command, *arguments, **options):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        return command(uow, *arguments, **options)


def record(office, day, lines, kind="allotment", **options):
    statement = NewStatement(kind, dt.date(2027, 1, day), lines, **options)
    return run(office, record_statement, 1, statement).statement.id


def line(activity, amount, meaning=None):
    return NewLine(f"งาน {activity}", amount * MILLION, shares={activity: amount * MILLION}, meaning=meaning)


def letter(office, day, *lines, **options):
    return record(office, day, [line(*parts) for parts in lines], is_partial=True, **options)


def file(office, day, weir, paving=6):
    return record(office, day, [line(WEIR, weir), line(PAVING, paving)])


def move(office, source, target, amount, kind=MovementKind.TRANSFER):
    run(office, move_funds, 1, [Move(source, target, amount * MILLION, kind)])


def position(office):
    return run(office, lambda uow: load_year_position(uow.session, 1))


def figures(office, activity, *names):
    money = position(office).activity_or_pool(activity)
    return tuple(getattr(money, name) / MILLION for name in names)


def history(office, project_id):
    page = html.fromstring(office.browser("planner").get(f"/budget/1/projects/{project_id}").text)
    return " ".join(page.get_element_by_id("history").itertext())


@pytest.mark.both_databases
def test_recalled_money_cannot_be_contracted_unnoticed(office):
    letter(office, 4, (WEIR, 4), (PAVING, 6))
    letter(office, 20, (WEIR, -1, "activity"))
    terms = Terms(4 * MILLION, dt.date(2027, 2, 1), shares={ShareKey(2570, "weir"): 4 * MILLION})
    run(office, record_contract, 2, terms)
    assert figures(office, WEIR, "budget", "allotted", "returned", "shortfall") == (4, 3, 1, 1)
    assert ["20 ม.ค." in history(office, project_id) for project_id in (1, 2)] == [False, True]

    letter(office, 25, (WEIR, 1, "activity"))
    move(office, PAVING, WEIR, 1)
    assert figures(office, WEIR, "budget", "returned", "available") == (5, 0, 1)


def test_a_minus_line_needs_its_meaning(office):
    with pytest.raises(MeaningMissing):
        letter(office, 4, (WEIR, -1))


def test_recalled_leftover_money_cannot_be_spent_again(office):
    letter(office, 1, (WEIR, 4))
    move(office, WEIR, None, 3, MovementKind.RELEASE)
    run(office, reserve_funds, 1, "change-1", {None: 2 * MILLION})

    letter(office, 9, (WEIR, -3, "leftover"))

    assert figures(office, None, "budget", "returned") == (3, 3)
    assert figures(office, WEIR, "budget", "returned") == (1, 0)
    assert position(office).leftover == 0
    with pytest.raises(InsufficientFunds):
        move(office, None, PAVING, 1)


def moving(day, amount, source=WEIR, target=PAVING):
    return day, (source, -amount, "follows"), (target, amount)


def recall(day, amount, activity=WEIR):
    return day, (activity, -amount, "activity")


def more(day, amount):
    return day, (PAVING, amount)


TO_PAVING = Move(WEIR, PAVING, MILLION)
# The paving's first allotment, later entries, and the weir's and the paving's returned and awaited money.
STORIES = {
    "recall after a transfer": (6, [TO_PAVING, recall(8, 2)], (2, 0, 0, 0)),
    "recall beside a transfer": (6, [TO_PAVING, (*moving(8, 1), (WEIR, -2, "activity"))], (2, 0, 0, 0)),
    "restored recall": (6, [recall(20, 1), recall(25, -1)], (0, 0, 0, 0)),
    "move after its transfer": (6, [TO_PAVING, moving(8, 1)], (0, 0, 0, 0)),
    "move before its transfer": (6, [moving(20, 1)], (0, 0, 1, 1)),
    "move within the budget": (3, [moving(20, 1)], (0, 0, 1, 0)),
    "move and instalment": (3, [moving(20, 1), more(20, 3)], (0, 0, 1, 1)),
    "move and recall": (6, [moving(20, 1), recall(20, 2)], (2, 0, 1, 1)),
    "recall and instalment": (3, [recall(20, 2), more(20, 3)], (2, 0, 0, 0)),
    "recall changes hands": (6, [recall(10, 1), recall(20, -1), recall(20, 1, PAVING)], (0, 1, 0, 0)),
    "recall of moved money": (6, [moving(10, 1), recall(20, 1, PAVING)], (0, 1, 1, 1)),
    "move to a recalled activity": (6, [recall(5, 1), moving(7, 3, PAVING, WEIR)], (1, 0, 3, 3)),
    "and its transfer": (
        6,
        [recall(5, 1), moving(7, 3, PAVING, WEIR), Move(PAVING, WEIR, 3 * MILLION), recall(8, 2)],
        (3, 0, 0, 0),
    ),
    "recalls add up": (1, [recall(5, 1), more(6, 1), more(8, 2), recall(10, 1), more(12, 2)], (2, 0, 0, 0)),
    "letter after a return": (
        6,
        [Move(WEIR, None, 2 * MILLION, MovementKind.RETURN), (20, (WEIR, -2, "follows"))],
        (2, 0, 0, 0),
    ),
}


@pytest.mark.parametrize("story", STORIES)
def test_returned_and_awaited_money(office, story):
    paving, entries, expected = STORIES[story]
    letter(office, 4, (WEIR, 4), (PAVING, paving))
    for entry in entries:
        if isinstance(entry, Move):
            run(office, append_moves, 1, [entry], basis="คำสั่ง")
        else:
            letter(office, *entry)

    both = [position(office).activities[key] for key in (WEIR, PAVING)]
    amounts = (*(money.returned for money in both), *(money.moved_away + money.moved_in for money in both))
    assert amounts == tuple(amount * MILLION for amount in expected)
    assert ("data-awaits-transfer" in office.browser("planner").get("/budget/1").text) == any(expected[2:])


def test_a_withdrawn_or_corrected_letter_leaves_nothing_behind(office):
    letter(office, 1, (WEIR, 2), (PAVING, 6))
    mistyped = letter(office, 5, (WEIR, -2, "activity"))
    letter(office, 9, (WEIR, 2))

    corrected = letter(office, 6, (WEIR, -1, "activity"), supersedes_id=mistyped)
    assert figures(office, WEIR, "allotted", "returned") == (3, 1)
    assert "5 ม.ค." not in history(office, 2)
    with pytest.raises(StatementReplaced):
        run(office, withdraw_statement, 1, mistyped, "บันทึกผิด")

    run(office, withdraw_statement, 1, corrected, "บันทึกผิด")
    assert figures(office, WEIR, "allotted", "returned") == (4, 0)
    assert "6 ม.ค." not in history(office, 2)


def test_a_file_is_a_total_and_returns_nothing(office):
    file(office, 4, 4)
    file(office, 20, 2)
    file(office, 20, 3)  # It replaces the other file of its day.
    move(office, PAVING, None, 1, MovementKind.RELEASE)
    assert figures(office, WEIR, "allotted", "returned") == (3, 0)
    assert "data-unexplained-fall" in office.browser("planner").get("/budget/1/projects/2").text
    for giver in (WEIR, None):
        with pytest.raises(FallUnexplained):
            move(office, giver, LIGHTS, 1)

    letter(office, 20, (WEIR, -1, "activity"))
    assert figures(office, WEIR, "allotted", "returned") == (3, 1)
    move(office, WEIR, LIGHTS, 1)

    letter(office, 21, (WEIR, -1, "follows"))
    assert figures(office, WEIR, "allotted", "returned", "available") == (2, 1, 2)
    quick = run(office, lambda uow: load_year_positions(uow.session, [1], all_sheets=False)[1])
    assert quick.activities == position(office).activities


def test_without_an_act_new_money_is_the_budget(office):
    run(office, withdraw_statement, 1, position(office).basis.id, "ยังไม่มี")
    letter(office, 1, (WEIR, 4), (PAVING, 6))
    move(office, PAVING, WEIR, 2)

    letter(office, 8, (PAVING, -2, "follows"), (WEIR, 2, "follows"), (PAVING, -1, "activity"), (WEIR, 1))

    assert figures(office, PAVING, "allotted", "budget", "returned", "moved_away") == (3, 4, 1, 0)
    assert figures(office, WEIR, "allotted", "budget", "moved_in") == (7, 7, 0)


def test_a_recall_from_a_shared_line_holds_its_activities_until_it_is_divided(office):
    record(office, 1, [NewLine("ถนน", 8 * MILLION, shares={PAVING: 6 * MILLION, LIGHTS: 2 * MILLION})])
    record(office, 5, [NewLine("ถนน", -MILLION, meaning="activity")], is_partial=True)
    assert position(office).total.returned == MILLION
    with pytest.raises(FallUnexplained):
        move(office, LIGHTS, WEIR, 1)

    run(office, confirm_shares, 1, {position(office).undivided_recalls[0].line.id: {LIGHTS: -MILLION}})

    assert figures(office, LIGHTS, "allotted", "returned", "available") == (1, 1, 1)
    move(office, LIGHTS, WEIR, 1)


def test_the_year_end_adds_its_return_to_the_recalls(office):
    letter(office, 4, (WEIR, 4))
    letter(office, 20, (WEIR, -1, "activity"))
    with pytest.raises(BelowRecall):
        run(office, settle_year, 1, {WEIR: SettlementDecision(0, 0, "ส่งคืน")}, unknown_is_zero=True)

    run(office, settle_year, 1, {WEIR: SettlementDecision(0, 3 * MILLION, "ส่งคืน")}, unknown_is_zero=True)

    assert figures(office, WEIR, "returned", "recalled", "recorded_return") == (3, 1, 2)


def test_a_shared_line_of_a_registered_year_is_divided_like_the_registered_budgets(office):
    record(office, 1, [line(PAVING, 7), line(LIGHTS, 1)], kind="registered")
    record(office, 2, [NewLine("ถนน", 8 * MILLION)], is_partial=True)
    (shared,) = position(office).lines["allotment"]

    run(office, confirm_matches, 1, {(shared.line.id,): [PAVING, LIGHTS]}, {})

    assert figures(office, LIGHTS, "allotted", "budget", "moved_in") == (1, 1, 0)


def test_recalled_money_covers_no_commitment_at_the_year_end(office):
    letter(office, 4, (WEIR, 4))
    letter(office, 20, (WEIR, -1, "activity"))
    terms = Terms(4 * MILLION, dt.date(2027, 2, 1), shares={ShareKey(2570, "weir"): 4 * MILLION})
    run(office, record_contract, 2, terms)

    with office.engine.reading() as read:
        rows = Settlement(read.session, read.session.get_one(BudgetYear, 1), dt.date(2027, 10, 5)).rows

    assert [(row.owed, row.regular_carry) for row in rows if row.key == WEIR] == [(3 * MILLION, 3 * MILLION)]
