"""Calculates the balances of each activity, project and year. No other package adds up the ledger.

A statement is a dated list of budget lines: the budget bill, the budget act, the allotments, a registered project list
or a spending sheet. Planners assign shares of each line to the activities of projects. The current budget is one
statement (the basis) plus later transfers. An activity id of None means the pool, which holds the money that activities
have given up.
"""

from saanphaen.workflows.budget.ledger.balances.budgets import TRANSFERS
from saanphaen.workflows.budget.ledger.balances.loading import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.balances.positions import BudgetPosition, YearPosition, sum_positions
from saanphaen.workflows.budget.ledger.balances.spending import year_end_amounts

__all__ = [
    "TRANSFERS",
    "BudgetPosition",
    "YearPosition",
    "load_year_position",
    "load_year_positions",
    "sum_positions",
    "year_end_amounts",
]
