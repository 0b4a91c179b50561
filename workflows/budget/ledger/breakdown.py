"""Splits a budget into the parts that every page, file and API answer shows."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, fields
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition

MAIN_PARTS: Final = ("paid", "committed", "uncommitted")
PARTS: Final = (*MAIN_PARTS, "returned", "lapsed", "unreported")
EXCESSES: Final = ("overspent", "shortfall", "paid_from_lapse", "unmatched")
"""The amounts by which the parts exceed the budget."""


@dataclass(frozen=True, slots=True)
class BudgetBreakdown:
    """A budget and its parts in satang. The parts add up to the budget plus the excesses. None means unknown."""

    budget: int | None = None
    paid: int | None = None
    committed: int | None = None  # Money that is under contract and not yet paid.
    uncommitted: int | None = None
    returned: int = 0
    lapsed: int = 0
    overspent: int = 0  # The payments that exceed the budget.
    shortfall: int = 0  # The commitments that the budget does not cover.
    paid_from_lapse: int = 0  # The payments that an outdated year end also counts as lapsed.

    @property
    def _unexplained(self) -> int:
        explained = (self.paid, self.committed, self.uncommitted, self.returned, self.lapsed)
        excess = self.overspent + self.shortfall + self.paid_from_lapse
        return (self.budget or 0) + excess - sum(filter(None, explained))

    @property
    def unreported(self) -> int:
        """The part of the budget that the spending data does not explain."""
        return max(0, self._unexplained)

    @property
    def unmatched(self) -> int:
        """The money of spending lines whose budget is elsewhere. In a sum, it offsets unreported money."""
        return max(0, -self._unexplained)

    @property
    def excesses(self) -> dict[str, int]:
        """The excesses that hold money."""
        return {name: satang for name in EXCESSES if (satang := getattr(self, name))}

    @property
    def shown_amounts(self) -> dict[str, int | None]:
        """The parts, followed by the excesses."""
        return {**self.parts, **self.excesses}

    @property
    def is_possible(self) -> bool:
        """Whether no part is negative. A sheet can state negative totals."""
        return all((satang or 0) >= 0 for satang in self.parts.values())

    @property
    def used(self) -> int | None:
        """The money that is paid or committed."""
        if self.paid is None or self.committed is None:
            return None
        return self.paid + self.committed

    @property
    def has_money(self) -> bool:
        """Whether there is a budget or any spending."""
        return bool(self.budget or self.paid or self.committed)

    @property
    def parts(self) -> dict[str, int | None]:
        """The three main parts, followed by the others that hold money."""
        return {name: getattr(self, name) for name in PARTS if name in MAIN_PARTS or getattr(self, name)}

    @property
    def bar_percentages(self) -> dict[str, Decimal]:
        """The percentage of a bar chart that each positive part fills. The sum is 100 even after overspending."""
        positive = {name: satang for name, satang in self.parts.items() if satang and satang > 0}
        whole = sum(positive.values())
        return {name: Decimal(satang) * 100 / whole for name, satang in positive.items()}

    def percent(self, name: str) -> Decimal | None:
        """Return a part, or `used`, as a percentage of the budget."""
        satang = getattr(self, name)
        if satang is None or not self.budget:
            return None
        return Decimal(satang) * 100 / self.budget


def budget_breakdown(ledger: YearPosition, position: BudgetPosition | None = None) -> BudgetBreakdown:
    """Return the breakdown of a whole year, or of the balances (`position`) of one part of it.

    A source that states only payments says nothing about contracts, so the rest of the budget is then unreported.

    In a sheet that has commitments, the rest of a row with payments and a blank contract is uncommitted. Carried money
    is still committed or uncommitted, and leftover money is uncommitted until a change uses it.
    """
    position = position or ledger.total
    uncommitted = None
    if None not in (ledger.total.budget, ledger.total.paid, ledger.total.committed):
        rest = position.outstanding - (position.committed or 0) - position.unreported - position.unknown_contracts
        rest += position.excess
        if rest or None not in (position.paid, position.committed):
            uncommitted = rest
    return BudgetBreakdown(
        position.budget,
        position.paid,
        position.committed,
        uncommitted,
        position.returned,
        position.lapsed,
        position.overspent,
        position.shortfall,
        position.paid_from_lapse,
    )


def project_breakdown(ledger: YearPosition, project_id: int) -> BudgetBreakdown:
    """Return a project's breakdown. It is empty if the project has no activities."""
    position = ledger.projects.get(project_id)
    return budget_breakdown(ledger, position) if position else BudgetBreakdown()


def sum_breakdowns(breakdowns: Iterable[BudgetBreakdown]) -> BudgetBreakdown:
    """Add up breakdowns. A sum is unknown only if all its terms are."""
    rows = list(breakdowns)
    sums: dict[str, Any] = {}
    for field in fields(BudgetBreakdown):
        known = [satang for row in rows if (satang := getattr(row, field.name)) is not None]
        if known:
            sums[field.name] = sum(known)
    return BudgetBreakdown(**sums)
