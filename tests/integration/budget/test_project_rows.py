"""A sheet's row for a whole project counts as it stands. The paving has 6 million baht, and the lights have 2."""

from contextlib import closing
from itertools import permutations

import pytest
from sqlalchemy import select

from saanphaen.workflows.budget.ledger.balances import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.balances.expiry import expired_amounts
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, budget_breakdown
from saanphaen.workflows.budget.ledger.contracts.committed import Cause
from saanphaen.workflows.budget.ledger.models import BudgetYear, Share
from saanphaen.workflows.budget.ledger.statements import withdraw_statement
from saanphaen.workflows.budget.monitoring.progress_sheet.prefilled import prefilled_sheet
from saanphaen.workflows.budget.monitoring.releases.preview import build_snapshot
from saanphaen.workflows.budget.monitoring.reports.money_input import prefilled_payments, read_money, repeated_spending
from saanphaen.workflows.budget.monitoring.reports.queries import funded_project_progress
from saanphaen.workflows.budget.monitoring.spending_history import spending_history
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.budget.monitoring.year_end.errors import AmountTooHigh, NotLeftover, ReturningActivityUnknown
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from saanphaen.workflows.budget.project_changes.compensation import lapsed_contracts
from saanphaen.workflows.budget.withdrawals.errors import YearEndRestsOnEntry
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.ledger import MILLION, PROJECTS
from tests.support.budget.project_rows import CLOSE, Road
from tests.support.budget.year_end import YearEndOffice

PAVING, LIGHTS = 1, 2
YEAR_END = ("carried", "still_carried", "lapsed", "lapsed_contract")


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(YearEndOffice(sqlite_url, tmp_path)) as opened:
        yield opened


@pytest.fixture
def road(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        yield Road(uow, office.year)


def settle(road, **decisions):
    decisions = {road.year.activities[uid]: decision for uid, decision in decisions.items()}
    settle_year(road.uow, road.year.id, decisions, unknown_is_zero=True)


def year_of(road):
    return road.uow.session.get(BudgetYear, road.year.id)


def report_form(road):
    return funded_project_progress(road.uow.session, road.year.id, day_of(road.uow.now))[0].activities


def test_a_row_its_contract_and_a_report_give_the_same_money_in_any_order(road):
    for documents in permutations([("contract", 10, "paving", 5), ("row", 100, 1, 5), ("report", 110, "paving", 1, 5)]):
        with road.trial():
            road.play(*documents)
            assert road.money("paid", "committed", "uncommitted", "disputes") == (1, 4, 3, 0), documents
            assert (road.free(), LIGHTS in road.ledger.figures) == ((1, 2), False)


STORIES = {
    "alone": ([("row", 1, 1, 5)], (1, 5, None)),
    "only payments": ([("row", 1, 1, None)], (1, 1, None)),
    "paid since": ([("report", 1, "paving", 0, 6), ("report", 1, "lights", 0, 2), ("row", 2, 8, 8)], (8, 8, None)),
    "a newer commitment": ([("row", 1, 1, 1), ("report", 2, "paving", 0, 5)], (1, 6, None)),
    "an older commitment": ([("report", 1, "paving", 0, 5), ("row", 2, 1, None)], (1, 5, None)),
    "a later contract": ([("row", 1, 1, 3), ("contract", 2, "lights", 2)], (1, 5, None)),
    "one report": ([("row", 1, 3, 5), ("report", 2, "lights", 1, 1)], (3, 5, None)),
    "all reports": ([("row", 1, 3, 5), ("report", 2, "lights", 1, 1), ("report", 2, "paving", 3, 5)], (4, 6, None)),
    "below a contract": ([("contract", 1, "paving", 5), ("row", 2, 0, 4)], (0, 5, Cause.BELOW_CONTRACTS)),
    "below a report": ([("report", 1, "paving", 2, 5), ("row", 2, 1, 5)], (2, 5, Cause.BELOW_ACTIVITIES)),
    "above all reports": (
        [("row", 1, 1, 7), ("report", 2, "lights", 0, 1), ("report", 2, "paving", 1, 4)],
        (1, 5, Cause.TOTALS_DIFFER),
    ),
}


def test_the_higher_of_the_row_and_its_activities_counts_with_and_without_the_earlier_sheets(road):
    for name, (documents, expected) in STORIES.items():
        for ordered in (documents, documents[::-1]):
            with road.trial():
                ledger = road.play(("row", 0, 0, None), *ordered).ledger
                disagreement = ledger.whole_project(road.id).disagreement
                assert (*road.money("paid", "used"), disagreement and disagreement.cause) == expected, name
                shortcut = load_year_positions(road.uow.session, [road.year.id], all_sheets=False)[road.year.id]
                assert (shortcut.total, shortcut.projects, shortcut.activities, shortcut.dates) == (
                    ledger.total,
                    ledger.projects,
                    ledger.activities,
                    ledger.dates,
                ), name


def test_sheets_may_alternate_between_the_project_and_its_activities(road):
    road.sheet(1, paving=(1, 3))
    road.row(2, 2, 5)
    assert (road.money("paid", "used"), road.ledger.activities[PAVING].used) == ((2, 5), 3 * MILLION)
    road.sheet(3, paving=(2, 4))
    assert road.money("paid", "used") == (2, 5)
    road.row(4, 3, 6)
    assert road.money("paid", "used") == (3, 6)
    road.sheet(4, paving=(2, 4), lights=(0, 1))  # On the same day, the activities count.
    assert road.money("paid", "used") == (2, 5)


def test_a_row_that_fits_only_the_project_adds_to_the_activity_beside_it(road):
    road.sheet(1, paving=(1, 3), misspelt=(1, 2))
    assert road.money("paid", "used") == (2, 5)
    road.sheet(2, misspelt=(2, 2))
    assert road.money("paid", "used") == (3, 5)


def test_an_activity_gives_only_what_stays_free_if_the_undivided_money_is_its_own(road):
    road.row(1, 0, 5)
    assert (road.free(), road.money("uncommitted")) == ((1, 0), (3,))
    with pytest.raises(NotLeftover):  # The lights may not have begun.
        release_leftover(road.uow, road.year.id, {LIGHTS: 1}, "เหลือจ่าย")
    with road.trial():
        assert release_leftover(road.uow, road.year.id, {PAVING: MILLION}, "เหลือจ่าย")
    road.play(("report", 2, "paving", 0, 3), ("report", 2, "lights", 0, 2))
    assert road.free() == (3, 0)


def test_no_divided_figure_is_stored_prefilled_or_published(road):
    road.play(("contract", 10, "paving", 5), ("report", 20, "lights", 0, 1), ("row", 100, 2, 6))
    session, today = road.uow.session, day_of(road.uow.now)
    form = report_form(road)

    assert set(session.execute(select(Share.paid, Share.committed))) == {(None, None)}
    assert ([prefilled_payments(activity) for activity in form], repeated_spending(form)) == ([None, None], {})
    assert read_money(form, {"paid-1": "", "total-1": "5000000"}).problems == {"paid-1": "undivided_payments"}
    assert prefilled_sheet(session, year_of(road), today).rows[0][4:7] == (8_000_000, 4_000_000, 2_000_000)
    snapshot = build_snapshot(session, year_of(road), today)
    (line,) = snapshot.project(road.id).activities
    assert line.money == BudgetBreakdown(8 * MILLION, 2 * MILLION, 4 * MILLION, 2 * MILLION)
    assert snapshot.total == budget_breakdown(road.ledger)
    project = funded_project_progress(session, road.year.id, today)[0].project
    assert spending_history(session, road.ledger, project)[-1][:3] == (road.day(100), 6 * MILLION, 2 * MILLION)


def test_an_empty_activity_is_not_reported_as_unpaid_while_the_row_may_hold_its_payments(road):
    road.row(1, 3, 5)

    assert read_money(report_form(road), {"paid-1": "1000000", "paid-2": ""}).spending == {PAVING: (None, MILLION)}


def test_the_year_end_carries_over_one_line_and_hides_no_known_shortfall(road):
    stories = [
        ([("row", CLOSE, 3, 4)], (1, 1, 4, 0, 0)),
        ([("row", CLOSE, 3, 4), ("report", 380, "paving", 3, 3), ("report", 380, "lights", 1, 1)], (1, 0, 4, 0, 0)),
        ([("contract", 1, "paving", 7), ("row", CLOSE, 3, 7)], (3, 3, 2, 0, 1)),
    ]
    for documents, expected in stories:
        with road.trial():
            settle(road.play(*documents))
            assert road.money(*YEAR_END, "shortfall") == expected, documents
            assert road.money("uncommitted") == (0,)
            assert road.free() == (0, 0)


def test_a_disagreement_of_the_last_day_appears_only_in_the_year_end_list(road):
    road.contract(300, "paving", 5)
    settle(road)
    road.play(("row", CLOSE, 0, 4), ("report", 400, "paving", 1, 5), ("report", 400, "lights", 0, 0))

    assert (road.ledger.undecided, road.ledger.disputed_projects) == ({PAVING}, set())
    settle(road, paving=SettlementDecision(4 * MILLION, reason="ตามสัญญา"))
    assert road.ledger.undecided == set()


def test_an_exception_for_an_activity_outlasts_a_later_row(road):
    road.play(("report", CLOSE, "paving", 1, 4), ("report", CLOSE, "lights", 0, 0))
    settle(road, lights=SettlementDecision(2 * MILLION, reason="กรมบัญชีกลางอนุมัติ"))
    statement_id = road.row(400, 2, 4)
    assert road.money(*YEAR_END) == (5, 4, 2, 0)

    withdraw_statement(road.uow, road.year.id, statement_id, "ผิดไฟล์")

    assert road.money(*YEAR_END) == (5, 5, 2, 0)


def test_a_projects_line_takes_an_exception_and_asks_which_activity_returns_money(road):
    road.row(CLOSE, 3, 4)
    settlement = Settlement(road.uow.session, year_of(road), day_of(road.uow.now))
    decision = SettlementDecision(MILLION, 3 * MILLION, "ส่งคืน")
    for returned_by, error in ((None, ReturningActivityUnknown), (LIGHTS, AmountTooHigh)):
        with pytest.raises(error):
            settlement.check(settlement.rows[0], decision._replace(returned_by=returned_by))

    settle(road, paving=SettlementDecision(2 * MILLION, MILLION, "ส่งคืน", returned_by=LIGHTS))

    assert road.money("carried", "returned", "lapsed") == (2, 1, 2)
    assert road.ledger.activities[LIGHTS].returned == MILLION


def test_a_row_cannot_be_withdrawn_from_under_the_exception_for_its_line(road):
    statement_id = road.row(CLOSE, 3, 4)
    settle(road, paving=SettlementDecision(2 * MILLION, reason="กรมบัญชีกลางอนุมัติ"))

    with pytest.raises(YearEndRestsOnEntry):
        withdraw_statement(road.uow, road.year.id, statement_id, "ผิดไฟล์")


def test_a_compensation_pays_the_debt_of_the_whole_project(office):
    for day, documents in (
        ("2027-02-10", [("contract", 10, "paving", 3), ("contract", 20, "lights", 2), ("row", CLOSE, 1, 5)]),
        ("2027-04-05", [("row", 540, 2, 5)]),
    ):
        office.go_to(day)
        with office.engine.unit_of_work(office.actor("planner")) as uow:
            settle(Road(uow, office.year).play(*documents))
    with office.engine.reading() as read:
        (debt,) = lapsed_contracts(read.session, read.session.get(BudgetYear, office.later.id)).values()
    assert (debt.name, debt.amount) == (PROJECTS["road"][0], 3 * MILLION)

    office.approve(office.compensate(office.later, debt.activity.id, debt.amount))

    with office.engine.reading() as read:
        assert load_year_position(read.session, office.later.id).total.committed == 3 * MILLION
        assert lapsed_contracts(read.session, read.session.get(BudgetYear, office.later.id)) == {}
        assert expired_amounts(load_year_position(read.session, office.year_id), 1) == (3 * MILLION, 3 * MILLION)
