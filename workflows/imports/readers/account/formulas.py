"""Finds the formula by which other columns give a column in every imported row.

One row that differs refutes a formula. A mere copy is no formula, because two years can have the same amounts.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from itertools import combinations, permutations, product
from typing import Any, Final

from saanphaen.workflows.imports.readers.account.numbers import NumberColumn
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

_TOLERANCE: Final = 0.011  # Rounding to two decimals can cause this difference.
_NEIGHBOURS: Final = 9  # A formula is sought among so many columns, which bounds the search.
_MAX_TERMS: Final = 6
_MIN_DISTINCT_RESULTS: Final = 2  # Round amounts often fit a formula by chance in a single row.


class Operation(Enum):
    """How a formula combines its columns."""

    SUM = auto()
    DIFFERENCE = auto()
    MEAN = auto()
    SHARE = auto()  # in per cent
    GROWTH = auto()  # in per cent


@dataclass(frozen=True, slots=True)
class Formula:
    """An operation on some columns."""

    operation: Operation
    terms: Sequence[NumberColumn]

    @property
    def text(self) -> str:
        """The formula with the letters of its columns, such as `D - F`."""
        letters = [term.letters for term in self.terms]
        first, last = letters[0], letters[-1]
        return {
            Operation.SUM: " + ".join(letters),
            Operation.DIFFERENCE: " - ".join(letters),
            Operation.MEAN: f"({' + '.join(letters)}) / {len(letters)}",
            Operation.SHARE: f"{first} / {last} × 100",
            Operation.GROWTH: f"({first} - {last}) / {last} × 100",
        }[self.operation]

    def result(self, index: int) -> float:
        """Return the formula's value in one of the imported rows."""
        first, *rest = numbers = [term.numbers[index] for term in self.terms]
        match self.operation:
            case Operation.SUM:
                return sum(numbers)
            case Operation.DIFFERENCE:
                return first - sum(rest)
            case Operation.MEAN:
                return sum(numbers) / len(numbers)
            case Operation.SHARE:
                return 100 * first / rest[0] if rest[0] else 0
            case Operation.GROWTH:
                return 100 * first / rest[0] - 100 if rest[0] else 0


def find_formula(
    target: NumberColumn, imported: Sequence[NumberColumn], unread: Sequence[NumberColumn], rules: AccountRules[Any]
) -> Formula | None:
    """Return how the imported columns give a column, or None if it holds figures of its own.

    A percentage is no money, so it may also compare one of the `unread` columns with an imported one.
    """
    near = _nearest(target, imported)
    exact = [*_sums(near, imported, rules), *_differences(near, rules)]
    rounded = [Formula(Operation.SHARE, pair) for pair in permutations(near, 2)]
    rounded += [Formula(Operation.SHARE, pair) for pair in product(_nearest(target, unread), near) if rules.spending]
    if len(set(target.numbers)) < _MIN_DISTINCT_RESULTS:
        # Only a percentage beside amounts of money is plain from a single row.
        exact, rounded = [], rounded if rules.spending else []
    else:
        rounded += [Formula(Operation.GROWTH, pair) for pair in _later_and_earlier_years(near)]
        if imported[1:] and imported[-1].header.at < target.header.at:  # A year between two others is often their mean.
            rounded.append(Formula(Operation.MEAN, imported))
    return _first_fitting(target, exact, _TOLERANCE) or _first_fitting(target, rounded, _last_digit(target.numbers))


def find_balance(
    target: NumberColumn, budgets: Sequence[NumberColumn], spending: Sequence[NumberColumn]
) -> Formula | None:
    """Return how a column is what remains of one of the `budgets` after some of the `spending`."""
    groups = list(_groups(_nearest(target, spending), smallest=1))
    balances = [
        Formula(Operation.DIFFERENCE, (budget, *spent)) for budget in _nearest(target, budgets) for spent in groups
    ]
    return _first_fitting(target, balances, _TOLERANCE)


def _sums(near: Sequence[NumberColumn], imported: Sequence[NumberColumn], rules: AccountRules[Any]) -> list[Formula]:
    if not any(rules.is_amount(column.meaning) for column in imported):
        return []  # In a table without a budget, the sum of payments and contracts may be that budget.
    return [Formula(Operation.SUM, terms) for terms in (*_groups(near, smallest=2), imported) if terms[1:]]


def _differences(columns: Sequence[NumberColumn], rules: AccountRules[Any]) -> Iterator[Formula]:
    """Yield the balances and the changes between two years. What a total has beyond its parts is another part."""
    for first in columns:
        spending = [column for column in columns if column.meaning in rules.spending and column is not first]
        yield from (Formula(Operation.DIFFERENCE, (first, *spent)) for spent in _groups(spending, smallest=1))
    yield from (Formula(Operation.DIFFERENCE, pair) for pair in _later_and_earlier_years(columns))


def _later_and_earlier_years(columns: Sequence[NumberColumn]) -> list[tuple[NumberColumn, NumberColumn]]:
    years = [column for column in columns if column.meaning.startswith(YEAR_FIELD_PREFIX)]
    return [(later, earlier) for later, earlier in permutations(years, 2) if later.meaning > earlier.meaning]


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


def _last_digit(numbers: Sequence[float]) -> float:
    """Return just under the last digit that some numbers show. People cut further digits as often as they round."""
    digits = next((digits for digits in (0, 1) if all(round(number, digits) == number for number in numbers)), 2)
    return 0.99 / float(10**digits)
