"""Finds the formula by which other columns give a column in every imported row.

One row that differs refutes a formula. A mere copy is no formula, because two years can have the same amounts.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import combinations, permutations
from typing import Final

from saanphaen.workflows.imports.readers.account.numbers import NumberColumn
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

TOLERANCE: Final = 0.011
"""The difference that rounding to two decimals can cause."""
_NEIGHBOURS: Final = 9  # A formula is sought among so many columns, which bounds the search.
_MAX_TERMS: Final = 6
_MIN_DISTINCT_RESULTS: Final = 2  # Round amounts often fit a formula by chance in a single row.


@dataclass(frozen=True, slots=True)
class Formula:
    """A sum, a difference or a percentage of columns."""

    operator: str  # +, - or /
    terms: Sequence[NumberColumn]

    def __str__(self) -> str:
        text = f" {self.operator} ".join(term.letters for term in self.terms)
        return f"{text} × 100" if self.operator == "/" else text

    def result(self, index: int) -> float:
        """Return the formula's value in one of the imported rows."""
        first, *rest = (term.numbers[index] for term in self.terms)
        if self.operator == "/":
            return 100 * first / rest[0] if rest[0] else 0
        return first + sum(rest) if self.operator == "+" else first - sum(rest)


def find_formula(target: NumberColumn, imported: Sequence[NumberColumn], rules: AccountRules) -> Formula | None:
    """Return how the imported columns give a column, or None if it holds figures of its own."""
    if len(set(target.numbers)) < _MIN_DISTINCT_RESULTS:
        return None
    near = _nearest(target, imported)
    sums = [Formula("+", terms) for terms in (*_groups(near, smallest=2), imported) if terms[1:]]
    if rules.spending and not any(rules.is_amount(column.meaning) for column in imported):
        sums = []  # Without a budget, the sum of payments and contracts may be that budget.
    shares = [Formula("/", pair) for pair in permutations(near, 2)]
    return _first_fitting(target, [*sums, *_differences(near, rules)], TOLERANCE) or _first_fitting(
        target, shares, _rounding(target.numbers)
    )


def find_balance(
    target: NumberColumn, budgets: Sequence[NumberColumn], spending: Sequence[NumberColumn]
) -> Formula | None:
    """Return how a column is what remains of one of the `budgets` after some of the `spending`."""
    groups = list(_groups(_nearest(target, spending), smallest=1))
    balances = [Formula("-", (budget, *spent)) for budget in _nearest(target, budgets) for spent in groups]
    return _first_fitting(target, balances, TOLERANCE)


def _differences(columns: Sequence[NumberColumn], rules: AccountRules) -> Iterator[Formula]:
    """Yield the balances and the changes between two years. What a total has beyond its parts is another part."""
    for first in columns:
        spending = [column for column in columns if column.meaning in rules.spending and column is not first]
        yield from (Formula("-", (first, *spent)) for spent in _groups(spending, smallest=1))
    years = [column for column in columns if column.meaning.startswith(YEAR_FIELD_PREFIX)]
    yield from (Formula("-", pair) for pair in permutations(years, 2) if pair[0].meaning > pair[1].meaning)


def _nearest(target: NumberColumn, columns: Sequence[NumberColumn]) -> list[NumberColumn]:
    others = (column for column in columns if column is not target)
    nearest = sorted(others, key=lambda column: abs(column.header.at - target.header.at))[:_NEIGHBOURS]
    return sorted(nearest, key=lambda column: column.header.at)


def _groups(columns: Sequence[NumberColumn], *, smallest: int) -> Iterator[Sequence[NumberColumn]]:
    for size in range(smallest, _MAX_TERMS + 1):
        yield from combinations(columns, size)


def _first_fitting(target: NumberColumn, formulas: Sequence[Formula], tolerance: float) -> Formula | None:
    """Return the first formula that gives every row. A row that refutes one formula is tried first on the next."""
    numbers = target.numbers
    refuting = [numbers.index(max(numbers, key=abs))]
    for formula in formulas:
        rows = (index for indexes in (refuting, range(len(numbers))) for index in indexes)
        miss = next((index for index in rows if abs(formula.result(index) - numbers[index]) > tolerance), None)
        if miss is None:
            return formula
        if miss not in refuting:
            refuting.append(miss)
    return None


def _rounding(percentages: Sequence[float]) -> float:
    """Return half of the last digit that percentages show, with a margin for floating-point error."""
    digits = next((digits for digits in (0, 1) if all(round(number, digits) == number for number in percentages)), 2)
    return 0.51 / float(10**digits)
