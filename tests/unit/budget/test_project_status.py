"""A project's status follows from its money and its reports."""

import datetime as dt

import pytest

from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown
from saanphaen.workflows.budget.monitoring.project_status import decide_status
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus

UNKNOWN = BudgetBreakdown(100)
UNCOMMITTED = BudgetBreakdown(100, 0, 0, 100)
CONTRACTED = BudgetBreakdown(100, 0, 90, 10)


@pytest.mark.parametrize(
    ("money", "reported", "status"),
    [
        (BudgetBreakdown(0), None, "not_funded"),
        (UNKNOWN, None, "unreported"),
        (UNCOMMITTED, None, "no_contract"),
        (UNKNOWN, {"milestone": "procuring"}, "no_contract"),
        (CONTRACTED, {"milestone": "procuring"}, "in_progress"),
        (UNCOMMITTED, {"milestone": "contracted"}, "in_progress"),
        (CONTRACTED, {"days_late": 3}, "late"),
        (CONTRACTED, {"stale": True}, "stale"),
        (CONTRACTED, {"milestone": "stopped"}, "stopped"),
        (BudgetBreakdown(100, 0, 0, 0, lapsed=100), {"days_late": 182}, "lapsed"),
        (BudgetBreakdown(100, 30, 0, 0, lapsed=70), {"days_late": 182}, "lapsed"),
        (BudgetBreakdown(100, 30, 60, 0, lapsed=10), {"days_late": 182}, "late"),
        (BudgetBreakdown(100, 0, 0, 0, returned=100), None, "defunded"),
        (BudgetBreakdown(100, 90, 0, 0, lapsed=10), {"milestone": "finished"}, "finished"),
    ],
)
def test_the_status_of_an_active_project(money, reported, status):
    progress = reported and ReportedStatus(1, dt.date(2026, 9, 30), **reported)

    assert decide_status("active", money, progress) == status
