"""The year-end list as a form that keeps what was typed."""

from __future__ import annotations

from flask import request
from flask_babel import gettext as _

from web.core.error_pages.error_messages import ERROR_MESSAGES
from web.task_forms import FormError
from workflows.budget.writing import checked_text
from workflows.core.money import MAX_SATANG, format_baht
from workflows.errors import DomainError
from workflows.lists.values.amounts import says_nothing, typed_money
from workflows.monitoring.year_end.settlement import Decision, Row, Settlement


class ListForm:
    """Inputs are named `carry-7`, `returned-7` and `reason-7`, with 0 for the money outside activities."""

    def __init__(self, settlement: Settlement) -> None:
        self.settlement = settlement
        self.values: dict[str, str] = {}
        self.problems: dict[str, str] = {}
        self.decisions: dict[int | None, Decision] = {}
        is_current = request.form.get("seen") == settlement.digest
        for row in settlement.rows:
            key, usual = row.key or 0, row.suggestion
            shown = {
                f"carry-{key}": format_baht(usual.carry),
                f"returned-{key}": format_baht(usual.returned),
                f"reason-{key}": "",
            }
            self.values |= shown
            if is_current or request.form.get(f"reason-{key}"):  # an outdated list keeps only its exceptions
                self.values |= {name: request.form.get(name, value) for name, value in shown.items()}
                self._read(row)
        if request.method == "POST" and not is_current:
            self.problems["year-end"] = _("The figures have changed. Check the updated list and record it again.")

    @property
    def errors(self) -> list[FormError]:
        """All problems, for the summary."""
        return [FormError(name, message) for name, message in self.problems.items()]

    def show(self, error: DomainError, name: str = "year-end") -> None:
        """Put an error at its row, if it names one."""
        if "activity_id" in error.facts:
            name = f"reason-{error.facts['activity_id'] or 0}"
        self.problems[name] = str(ERROR_MESSAGES[error.code])

    def _read(self, row: Row) -> None:
        key = row.key or 0
        carry, returned = self._amount(f"carry-{key}"), self._amount(f"returned-{key}")
        if carry is None or returned is None:
            return
        try:
            decision = Decision(carry, returned, checked_text(self.values[f"reason-{key}"], "reason"))
            self.settlement.moves(row, decision)
            self.decisions[row.key] = decision
        except DomainError as error:
            self.show(error, f"reason-{key}")

    def _amount(self, name: str) -> int | None:
        typed = self.values[name].strip()
        amount = 0 if says_nothing(typed) else typed_money(typed)
        if amount is None or not 0 <= amount <= MAX_SATANG:
            self.problems[name] = _("Enter an amount in baht, such as 1,250,000.50.")
            return None
        return amount
