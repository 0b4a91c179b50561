"""The latest total, with the contract changes dated after it, decides what is committed. Day 1 is 1 October."""

import datetime as dt

import pytest

from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending, Cause, in_order
from saanphaen.workflows.budget.ledger.contracts.values import Contract, PlacedShare, ShareKey, Terms, Version
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure

KEY = ShareKey(2570, "road")


def day(number):
    return dt.date(2026, 9, 30) + dt.timedelta(days=number)


def sheet(on, paid, unpaid=None):
    return SpendingFigure(day(on), unpaid, paid)


def report(on, paid, total=None):
    return SpendingFigure(day(on), None if total is None else total - paid, paid, report_id=on)


def contract(number, on, amount, *, cancelled_on=None, owed=0):
    versions = [Version(1, Terms(amount, day(on), number=number, shares={KEY: amount}), None, False, "")]
    if cancelled_on:
        terms = Terms(amount, day(on), number=number, shares={KEY: owed})
        versions.append(Version(2, terms, day(cancelled_on), True, ""))
    return versions


def spending_of(facts):
    figures = [fact for fact in facts if isinstance(fact, SpendingFigure)]
    shares = [
        PlacedShare(Contract(key, 1, 2570, 1, "", {version.id: version for version in fact}), KEY)
        for key, fact in enumerate(facts, 1)
        if isinstance(fact, list)
    ]
    sheets = [figure for figure in figures if not figure.report_id]
    return ActivitySpending(in_order(sheets, [figure for figure in figures if figure.report_id]), shares, shares)


OLDER_PAYMENT = [sheet(92, 900, 0), contract("12", 76, 2_000), report(95, 900)]
LET_AGAIN = [contract("1", 30, 12_400, cancelled_on=89), sheet(92, 0, 12_400), contract("2", 95, 12_000)]
CANCELLED = [contract("1", 10, 14_500, cancelled_on=60, owed=2_000), report(40, 2_000, 14_500)]


@pytest.mark.parametrize(
    ("facts", "committed", "cause"),
    [
        ([sheet(365, 0, 0), contract("88", 360, 3_900)], 3_900, Cause.BELOW_CONTRACTS),
        (OLDER_PAYMENT, 1_100, Cause.BELOW_CONTRACTS),
        ([*OLDER_PAYMENT, report(96, 900, 2_900)], 2_000, None),
        (LET_AGAIN, 12_400, Cause.CANCELLED_CONTRACT),
        ([*LET_AGAIN, sheet(123, 0, 12_000)], 12_000, None),
        ([contract("1", 10, 14_500), report(40, 2_000), contract("๑", 10, 14_500)], 12_500, Cause.RECORDED_TWICE),
        (CANCELLED, 0, None),
        ([*CANCELLED, contract("1", 80, 12_900)], 12_900, None),
        ([contract("1", 10, 2_000), sheet(92, 0, 7_000)], 7_000, None),
        ([sheet(92, 0, 5_000), contract("1", 100, 2_000)], 7_000, None),
        ([sheet(92, 5_000), contract("1", 100, 2_000), report(180, 5_000)], 2_000, None),
        ([sheet(30, 1_000, 4_000), sheet(60, 3_000)], 2_000, None),
        ([sheet(60, 3_000), report(90, 3_500)], None, None),
        ([report(30, 0, 5_000), sheet(60, 0, 4_000)], 4_000, Cause.TOTALS_DIFFER),
        ([report(30, 1_000, 5_000), sheet(60, 500)], 4_500, Cause.PAYMENTS_DIFFER),
    ],
)
def test_what_is_committed(facts, committed, cause):
    figure, disagreement = spending_of(facts).on()

    assert (figure.committed, disagreement and disagreement.cause) == (committed, cause)


@pytest.mark.parametrize(
    ("facts", "committed"),
    [
        ([sheet(365, 0, 0), contract("1", 370, 3_900)], 0),
        ([sheet(380, 0, 4_000), contract("1", 370, 3_000)], 1_000),
        ([sheet(300, 0, 1_000), sheet(401, 0, 4_000)], 1_000),
    ],
)
def test_the_closing_figure_leaves_out_later_contracts_and_totals_after_the_decision(facts, committed):
    assert spending_of(facts).closing(day(365), day(400)).figure.committed == committed


def test_a_contract_that_ended_on_the_day_of_its_signature_dates_the_figure():
    assert spending_of([contract("1", 10, 500, cancelled_on=10)]).on().figure[:3] == (day(10), 0, 0)
