"""Says which amounts of progress reports have not been withdrawn."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from enum import StrEnum
from typing import Any, NamedTuple

from sqlalchemy import Row

from saanphaen.workflows.budget.ledger.models import ReportedSpending


class ReportedAmount(StrEnum):
    """What a withdrawal takes from the amounts that a report states for an activity."""

    BOTH = ""
    PAID = "paid"
    TOTAL = "total"


class StandingAmounts(NamedTuple):
    """A reported row with its amounts in satang. None means not stated, or withdrawn."""

    row: ReportedSpending | Row[Any]
    paid: int | None
    total: int | None


def standing_amounts(rows: Sequence[ReportedSpending] | Sequence[Row[Any]]) -> Iterator[StandingAmounts]:
    """Apply the withdrawals among some rows, and yield the other rows that still state an amount."""
    withdrawn = {(row.report_id, row.activity_id, row.withdrawn_amount) for row in rows if row.is_withdrawal}
    for row in rows:
        key = row.report_id, row.activity_id
        if row.is_withdrawal or (*key, ReportedAmount.BOTH) in withdrawn:
            continue
        paid = None if (*key, ReportedAmount.PAID) in withdrawn else row.paid
        total = None if (*key, ReportedAmount.TOTAL) in withdrawn else row.total
        if paid is not None or total is not None:
            yield StandingAmounts(row, paid, total)


def withdrawal_of(amounts: StandingAmounts, withdrawn: ReportedAmount = ReportedAmount.BOTH) -> ReportedSpending:
    """Return the row that withdraws one or both of these amounts."""
    names = ("report_id", "activity_id", "year_id", "as_of", "total", "paid")
    columns = {name: getattr(amounts.row, name) for name in names}
    return ReportedSpending(**columns, is_withdrawal=True, withdrawn_amount=withdrawn)
