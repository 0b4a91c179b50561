"""The form of the year-end list, which shows a long list in pages."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from flask import request
from flask_babel import gettext as _

from saanphaen.web.budget.labels import more_errors_message
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.inputs import Action, Button, Code, Flag, Query
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.workflows.budget.ledger.command_support import checked_text
from saanphaen.workflows.budget.monitoring.year_end.errors import ReturningActivityUnknown
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision, SettlementRow
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_PAGE_SIZE: Final = 200  # A province's usual year fits on one page.


class ListQuery(Query):
    """The request for all lines on one page, without inputs, so that they can be printed."""

    is_whole = Flag(name="whole")


class YearEndForm(Action):
    """The year-end list, with the amounts to carry over and to return for each activity.

    Inputs are named after the activity's id, as in `carry-7`, `returned-7` and `reason-7`. The id 0 is used for the
    money outside activities. A project's line has its first activity's id, and the further input `returner-7`.

    The changed rows of other pages are sent along as hidden inputs, and the whole list is recorded at once.
    """

    seen = Code()
    unknown_is_zero = Button()
    turns_page = Button(name="page")

    def __init__(self, settlement: Settlement) -> None:
        self.settlement = settlement
        self.is_whole = ListQuery().is_whole
        self.values: dict[str, str] = {}
        self.problems: dict[str, str] = {}
        self.decisions: dict[int | None, SettlementDecision] = {}
        self._changed_names: list[str] = []
        is_current = self.seen == settlement.digest
        for row in settlement.rows:
            key = row.key or 0
            suggestion = row.suggestion
            defaults = {
                f"carry-{key}": format_baht(suggestion.carry),
                f"returned-{key}": format_baht(suggestion.returned),
                f"reason-{key}": "",
                f"returner-{key}": "",
            }
            self.values |= defaults
            # In an outdated list, only the rows with a reason keep the user's input.
            if is_current or request.form.get(f"reason-{key}"):
                self.values |= {name: request.form.get(name, value) for name, value in defaults.items()}
                # A reason is about the amounts that the user saw, even if other ones are suggested by now.
                if any(self.values[name] != value for name, value in defaults.items()):
                    self._changed_names += [name for name in defaults if name in request.form]
                self._read_row(row)
        if self.turns_page:
            self.problems.clear()
        if request.method == "POST" and not is_current:
            self.problems["year-end"] = _("The figures have changed. Check the updated list and record it again.")

    @property
    def page(self) -> Page:
        """The page that the user has asked for, or else the first one with a problem."""
        rows = self.settlement.rows
        if self.is_whole:
            return Page("page", 1, len(rows), max(1, len(rows)))
        keys = {_row_key(name) for name in self.problems}
        first = next((index for index, row in enumerate(rows) if str(row.key or 0) in keys), None)
        values = request.values if first is None else {"page": str(first // _PAGE_SIZE + 1)}
        return offset_page("page", len(rows), size=_PAGE_SIZE, values=values)

    @property
    def rows(self) -> list[SettlementRow]:
        """The rows of the page."""
        return self.page.slice(self.settlement.rows)

    @property
    def kept_inputs(self) -> dict[str, str]:
        """What the user has changed on other pages."""
        return {name: self.values[name] for name in self._on_other_pages(self._changed_names)}

    @property
    def errors(self) -> list[FormError]:
        """The problems of this page, and the number of the others, for the summary."""
        elsewhere = set(self._on_other_pages(self.problems))
        errors = [FormError(name, message) for name, message in self.problems.items() if name not in elsewhere]
        return [*errors, FormError("year-end", more_errors_message(len(elsewhere)))] if elsewhere else errors

    @property
    def totals(self) -> dict[str, int]:
        """The sum of each column over all pages."""
        decided = [(row, self.decisions.get(row.key, row.suggestion)) for row in self.settlement.rows]
        return {
            "unpaid": sum(row.unpaid for row, _decision in decided),
            "carry": sum(decision.carry for _row, decision in decided),
            "returned": sum(decision.returned for _row, decision in decided),
            "lapsed": sum(row.lapse(decision) for row, decision in decided),
        }

    def _on_other_pages(self, names: Iterable[str]) -> list[str]:
        shown = {str(row.key or 0) for row in self.rows}
        return [name for name in names if name in self.values and _row_key(name) not in shown]

    def show(self, error: DomainError, name: str = "year-end") -> None:
        """Attach an error to the row of the activity that it names, or else to the input `name`."""
        if "activity_id" in error.facts:
            field = "returner" if isinstance(error, ReturningActivityUnknown) else "reason"
            name = f"{field}-{error.facts['activity_id'] or 0}"
        self.problems[name] = user_message(error)

    def _read_row(self, row: SettlementRow) -> None:
        key = row.key or 0
        carry = self._amount(f"carry-{key}")
        returned = self._amount(f"returned-{key}")
        if carry is None or returned is None:
            return
        activity_ids = {str(activity_id): activity_id for activity_id in (row.whole.activity_ids if row.whole else ())}
        try:
            reason = checked_text(self.values[f"reason-{key}"], "reason")
            decision = SettlementDecision(carry, returned, reason, activity_ids.get(self.values[f"returner-{key}"]))
            self.settlement.check(row, decision)
            self.decisions[row.key] = decision
        except DomainError as error:
            self.show(error, f"reason-{key}")

    def _amount(self, name: str) -> int | None:
        amount_text = self.values[name].strip()
        amount = 0 if is_blank_cell(amount_text) else parse_baht(amount_text)
        if amount is None:
            self.problems[name] = str(INVALID_AMOUNT)
            return None
        return amount


def _row_key(name: str) -> str:
    return name.rpartition("-")[2]
