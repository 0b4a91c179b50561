"""The rules flag outliers only, and treat missing or old data as unknown."""

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.workflows.budget.ledger.balances import BudgetPosition
from saanphaen.workflows.budget.monitoring.national.figures import NationalReport, SpendingFigures
from saanphaen.workflows.budget.monitoring.national.targets import SpendingTarget, SpendingTargets, TargetSlot
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus
from saanphaen.workflows.budget.monitoring.signals import rules
from saanphaen.workflows.budget.monitoring.signals.facts import ProjectFacts, YearFacts
from saanphaen.workflows.budget.monitoring.signals.rules import UnflaggedReason, WarningFinding
from saanphaen.workflows.core.places.geography import provinces
from tests.support.budget.ledger import MILLION

JULY = dt.date(2026, 7, 3)


def facts(*projects, today=JULY, **more):
    """Each project is its (committed, paid) millions out of 100, and optionally its status."""
    rows = {}
    for key, (committed, paid, *status) in enumerate(projects):
        money = BudgetPosition(
            budget=100 * MILLION, committed=committed and committed * MILLION, paid=paid and paid * MILLION
        )
        rows[key] = ProjectFacts(key, "", money, *status)
    return YearFacts("TH-52", 2569, today, rows, **more)


def flagged(results):
    return {key for key, one in results.items() if isinstance(one, WarningFinding)}


def nation(own):
    paid = dict.fromkeys(provinces(), 60) | {"TH-52": own}
    return NationalReport(
        1, "TH", JULY, "", {unit: SpendingFigures(100 * MILLION, 0, one * MILLION) for unit, one in paid.items()}
    )


@pytest.mark.parametrize(("own", "target", "expected"), [(45, 87, {"unit"}), (46, 87, set()), (45, 45, set())])
def test_a_unit_must_be_behind_both_its_peers_and_the_target(own, target, expected):
    targets = SpendingTargets(
        {TargetSlot(10, "all", "used"): SpendingTarget(Decimal(target), dt.date(2026, 7, 31), "")}
    )
    assert flagged(rules.not_contracted(facts(national=nation(own), targets=targets))) == expected


def test_only_the_last_tenth_of_the_units_is_flagged():
    units = {unit: SpendingFigures(100 * MILLION, 0, paid * MILLION) for paid, unit in enumerate(provinces())}
    report = NationalReport(1, "TH", JULY, "", units)
    assert [one for one in units if flagged(rules.carry_over(YearFacts(one, 2569, JULY, national=report)))] == [*units][
        :8
    ]


@pytest.mark.parametrize("rule", [rules.not_contracted, rules.carry_over, rules.slipping, rules.off_pace, rules.needs])
def test_missing_and_old_data_are_unknown(rule):
    status = ReportedStatus(1, JULY, percent=0, first_end=dt.date(2026, 1, 1), expected_end=dt.date(2026, 12, 1))
    old = facts((0, 0, status), national=nation(0), today=JULY + dt.timedelta(days=121))
    assert {*rule(old).values(), *rule(facts((None, None))).values()} == {UnflaggedReason.UNKNOWN}


@pytest.mark.parametrize(("step", "expected"), [(10, {"16", "17", "18", "19"}), (1, set())])
def test_only_the_largest_slips_are_flagged(step, expected):
    ends = (JULY + dt.timedelta(days=step * number) for number in range(20))
    year = facts(*((0, 0, ReportedStatus(1, JULY, first_end=JULY, expected_end=end)) for end in ends))
    assert flagged(rules.slipping(year)) == expected


def test_leftover_money_is_offered_once_and_in_rank_order():
    assert flagged(rules.leftover(facts(*[(0, 0)] * 4, leftover=10, standby={0: 11, 1: 6, 2: 5, 3: 4}))) == {"1", "3"}


def test_rules_apply_only_in_their_months():
    assert rules.evaluate_rules(facts(today=dt.date(2025, 9, 30))) == {}
    assert "not_contracted" not in rules.evaluate_rules(facts(today=dt.date(2025, 12, 31)))
    assert list(rules.evaluate_rules(facts(today=dt.date(2026, 10, 1)))) == ["slipping"]
