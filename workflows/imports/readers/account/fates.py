"""Gives each column of numbers its fate, and asks about those that nothing explains."""

from __future__ import annotations

from dataclasses import replace
from decimal import Decimal
from math import fsum, inf
from typing import Any, Final

from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.imports.readers.account.formulas import Formula, find_balance, find_formula
from saanphaen.workflows.imports.readers.account.numbers import NumberColumn, NumberTable
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.columns import IGNORE, NOT_READ
from saanphaen.workflows.imports.readers.interpretation.account import (
    OTHER_BUDGET,
    UNEXPLAINED_COLUMN,
    AccountColumn,
    Fate,
)
from saanphaen.workflows.imports.readers.interpretation.choices import ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, plain_heading

_CODE_MEANINGS: Final = ("number", "code", "area_code", "year", "mark")
_MIN_AMOUNT_AMONG_TEXT: Final = 10_000


class TableAccount:
    """The account of one table."""

    def __init__(self, table: NumberTable, rules: AccountRules[Any]) -> None:
        self._rules = rules
        self._listed = [column for column in table.columns if self._is_listed(column)]
        self._imported = [column for column in self._listed if self._holds_figures(column) and any(column.numbers)]
        first_figures = min((column.header.at for column in self._imported), default=inf)
        self._unread = [
            column
            for column in self._listed
            if column.meaning == IGNORE and not column.holds_codes(follows_figures=column.header.at > first_figures)
        ]
        self._formulas = {
            column: formula
            for column in self._unread
            if (formula := find_formula(column, self._imported, self._unread, rules))
        }
        self._balances = self._balances_of_unread_budgets()
        self._formulas |= self._balances

    def columns(self) -> list[AccountColumn]:
        """Return the columns of numbers, from left to right."""
        return [
            AccountColumn(
                choice=column.choice,
                heading=column.heading,
                sum=_sum(column),
                fate=(fate := self._fate(column)),
                formula=self._formulas[column].text if fate is Fate.DERIVED else "",
                meanings=self._rules.figures,
            )
            for column in self._listed
        ]

    def questions(self) -> list[InterpretationQuestion]:
        """Return a question for each unexplained column."""
        return [self._question(column) for column in self._listed if self._fate(column) is Fate.UNEXPLAINED]

    def _holds_figures(self, column: NumberColumn) -> bool:
        return self._rules.is_amount(column.meaning) or column.meaning in self._rules.figures

    def _is_listed(self, column: NumberColumn) -> bool:
        if self._holds_figures(column):
            return True
        # A column of contracts may hold one amount among remarks such as "tender under way".
        may_hold_money = column.meaning == IGNORE and max(column.numbers) >= _MIN_AMOUNT_AMONG_TEXT
        is_text = column.is_mostly_text and not may_hold_money
        return any(column.numbers) and not is_text and not column.holds_personal_numbers()

    def _balances_of_unread_budgets(self) -> dict[NumberColumn, Formula]:
        """Return the balances that start from an unread column, which is therefore the budget that counts."""
        spending = [column for column in self._imported if column.meaning in self._rules.spending]
        candidates = [column for column in self._unread if column not in self._formulas]
        balances: dict[NumberColumn, Formula] = {}
        for column in candidates if spending else ():
            # The reverse, payments that are a budget less its balance, would fit too. A balance stands last.
            budgets = [budget for budget in candidates if budget.header.at < column.header.at]
            if formula := find_balance(column, budgets, spending):
                balances[column] = formula
        return balances

    def _balance_from(self, budget: NumberColumn) -> NumberColumn | None:
        """Return a balance that starts from a column, unless the user has chosen another column as the budget."""
        if any(self._rules.is_amount(column.meaning) and column.header.is_chosen for column in self._imported):
            return None
        return next((column for column, formula in self._balances.items() if formula.terms[0] is budget), None)

    def _fate(self, column: NumberColumn) -> Fate:
        if self._lacks_its_year(column):
            return Fate.UNEXPLAINED
        if column.meaning != IGNORE:
            return Fate.CODE if column.meaning in _CODE_MEANINGS else Fate.IMPORTED
        if column in self._formulas:
            return Fate.DERIVED
        if column.choice.origin is ChoiceOrigin.USER:
            return Fate.LEFT_OUT
        if column not in self._unread:
            return Fate.CODE
        return Fate.LEFT_OUT if self._is_known(column) and not self._balance_from(column) else Fate.UNEXPLAINED

    def _lacks_its_year(self, column: NumberColumn) -> bool:
        """Return whether a column passes for the total of the years only because it shares their upper heading."""
        header = column.header
        if column.meaning != self._rules.amounts[0] or header.is_chosen or not header.levels[1:]:
            return False
        years = [other for other in self._imported if other.meaning.startswith(YEAR_FIELD_PREFIX)]
        is_beside_years = any(other.header.levels[:1] == header.levels[:1] for other in years)
        return is_beside_years and any(column.numbers) and not find_formula(column, years, (), self._rules)

    def _is_known(self, column: NumberColumn) -> bool:
        """Return whether the reader leaves a column out on purpose. That is no reason if it imports no figures."""
        header = column.header
        lowest_heading = plain_heading(header.levels[-1] if header.levels else header.heading)
        is_known = column.is_dismissed or header.field == NOT_READ or self._rules.knows_heading(lowest_heading)
        return bool(is_known and self._imported)

    def _question(self, column: NumberColumn) -> InterpretationQuestion:
        facts = {"column": column.letters, "text": column.heading or "–", "sum": format_trimmed(_sum(column))}
        meanings = [meaning for meaning in self._rules.figures if meaning in column.choice.options]
        choice = replace(column.choice, options=(*meanings, IGNORE))
        if (balance := self._balance_from(column)) is None:
            return InterpretationQuestion(choice=choice, reason=UNEXPLAINED_COLUMN, facts=facts)
        budget = self._rules.amounts[0]
        return InterpretationQuestion(
            choice=replace(choice, value=budget, options=(budget, IGNORE)),
            reason=OTHER_BUDGET,
            facts={**facts, "balance": balance.letters, "formula": self._balances[balance].text},
        )


def _sum(column: NumberColumn) -> Decimal:
    """Return the sum of a column, in the 15 digits that a spreadsheet keeps."""
    return Decimal(f"{round(fsum(column.numbers), 9):.15g}")
