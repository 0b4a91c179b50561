"""The block in which every command withdraws an entry of a budget year. `budget.withdrawals` provides its rule."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from contextlib import AbstractContextManager
from typing import Final

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.ledger.models import LedgerRecord
from saanphaen.workflows.core.hooks import Hook

WithdrawalRule = Callable[[UnitOfWork, Sequence[LedgerRecord], str, Collection[str]], AbstractContextManager[None]]
WITHDRAWAL_RULE: Final = Hook[WithdrawalRule]("rule for what rests on a withdrawn entry")


def withdrawing(
    uow: UnitOfWork, records: Sequence[LedgerRecord], reason: str, wrong_repeats: Collection[str] = ()
) -> AbstractContextManager[None]:
    """Wrap the code that withdraws an entry. What rests on the entry is then withdrawn too, or an error names it.

    Args:
        uow: The transaction, which has locked the entry's year. It must be rolled back after an error.
        records: The rows that make up the entry.
        reason: Also recorded for everything that is withdrawn with the entry.
        wrong_repeats: The keys of the `Repeat`s that do not stand.
    """
    return WITHDRAWAL_RULE.get()(uow, records, reason, wrong_repeats)
