"""Keeps the process `follow-up-year` in step with the ledger."""

from __future__ import annotations

from engine import UnitOfWork
from workflows.budget.models import BudgetYear


def synchronize(uow: UnitOfWork, year: BudgetYear) -> None:
    """Start a year's process if it has none, and tell it which documents are recorded."""
