"""The form for typing a statement: an amount for each known line, and any further lines.

A statement is the budget bill, the budget act or the allotments to date. It records the last transfer between projects
that its amounts already include, so that the ledger does not count that transfer twice.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING, Final, cast

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.web.core.inputs import Button, OneOf, Query
from saanphaen.web.core.record_forms import (
    Checkbox,
    FieldSet,
    Form,
    Hidden,
    Money,
    PastDay,
    Rows,
    Text,
)
from saanphaen.web.core.task_forms import Field
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.workflows.budget.ledger.command_support import MAX_TEXT
from saanphaen.workflows.budget.ledger.errors import BudgetChanged, TotalMismatch
from saanphaen.workflows.budget.ledger.follow_up import DOCUMENTS
from saanphaen.workflows.budget.ledger.funds import last_transfer_id
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    earliest_statement_day,
    usual_statement_day,
)
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

if TYPE_CHECKING:
    from saanphaen.workflows.budget.ledger.typed.manual_entry import EntryRow

MAX_ROWS: Final = 600
INCLUDES_TRANSFERS: Final = _l("The allotted amounts already reflect the recorded transfers")


class EntryQuery(Query):
    """The kind of statement, and whether the entry corrects the current one."""

    kind = OneOf(DOCUMENTS, default=StatementKind.ALLOTMENT)
    correct = Button()


class FurtherLine(FieldSet):
    """A budget line that the ledger does not have yet."""

    text = Text(_l("Budget line"), limit=MAX_TEXT)
    amount = Money(_l("Amount (baht)"))


class PastedLines(Rows[FurtherLine]):
    """A list of further lines, into which a table can be pasted."""

    @override
    def schema_field(self, numbers: Iterator[int], name_prefix: str) -> Field:
        return replace(super().schema_field(numbers, name_prefix), pasted=True)


class EntryForm(Form):
    """The form for entering a budget statement by hand.

    An allotment letter adds to the earlier letters. Any other entry replaces the current statement of its kind.
    """

    name_prefix = "v:"

    revision = Hidden(int)
    reference = Text(_l("Document number"), limit=300)
    as_of = PastDay(_l("Document date"))
    stated_total = Money(_l("Total in the document (baht)"), required=False, signed=True)
    in_full = Checkbox(_l("Lines that I leave empty receive their full amount"))
    includes_transfers = Checkbox(INCLUDES_TRANSFERS)
    lines = PastedLines(_l("Further lines"), FurtherLine, required=False)

    _entered: NewStatement  # Set by `check`.

    def __init__(self, read: Reading, year: BudgetYear) -> None:
        from saanphaen.workflows.budget.ledger.typed.manual_entry import entry_rows

        query = EntryQuery()
        self.kind = query.kind
        self.previous, self.rows = entry_rows(read.session, year.id, self.kind)
        self.previous_id = self.previous.id if self.previous else 0
        self.is_letter = self.kind == StatementKind.ALLOTMENT and not (self.previous and query.correct)
        # The statement that this entry corrects, if any.
        self.corrected = None if self.is_letter else self.previous
        self.is_too_long = len(self.rows) > MAX_ROWS
        self.typed = {
            row.name: format_baht(row.recorded) for row in self.rows if self.corrected and row.recorded is not None
        }
        self.amount_errors: dict[str, str] = {}
        self._year_id = year.id
        self._included_movement_id = self.previous.last_movement if self.previous else 0
        self._last_transfer_id = last_transfer_id(read.session, year.id) if self.kind == StatementKind.ALLOTMENT else 0
        self._included_all_transfers = bool(self.corrected and self._included_movement_id == self._last_transfer_id)
        corrected = self.corrected
        values = {"as_of": corrected.as_of, "reference": corrected.reference} if corrected else {}
        super().__init__({**values, "includes_transfers": self._included_all_transfers, "revision": self.previous_id})
        self.change("reference", required=self.is_letter)
        today = day_of(read.now)
        self.change(
            "as_of",
            after=[earliest_statement_day(self.kind, year.fiscal_year, today)],
            usually_after=[usual_statement_day(self.kind, year.fiscal_year, today)],
            stored_days=[corrected.as_of] if corrected else [],
        )
        if not self._last_transfer_id:
            self.omit("includes_transfers")
        self._amounts: dict[str, int | None] = {}
        if request.method == "POST":
            self.typed = {row.name: request.form.get(row.name, "").strip() for row in self.rows}
            self._amounts = {row.name: self._read_amount(row) for row in self.rows}

    @property
    @override
    def errors(self) -> tuple[FormError, ...]:
        return (*super().errors, *(FormError(name, message) for name, message in self.amount_errors.items()))

    @override
    def check(self, read: Reading, /) -> None:
        from saanphaen.workflows.budget.ledger.typed.manual_entry import statement_to_record, typing_mistakes

        lines = [row.with_amount(amount) for row in self.rows if (amount := self._amount(row)) is not None]
        self._entered = NewStatement(
            self.kind,
            self.as_of,
            [*lines, *(NewLine(line.text, line.amount) for line in self.lines)],
            reference=self.reference,
            stated_total=self.stated_total,
            supersedes_id=self.corrected.id if self.corrected else None,
            last_movement=self._last_movement(read),
        )
        if self.in_full and any(row.recorded and row.expected is None for row in self.rows):
            self.add_error(
                "in_full", _("Some recorded lines have no full amount. Clear this box and type the amounts.")
            )
        for mistake in typing_mistakes(self._entered):
            self.show_refusal(mistake)
        if self.errors:
            return
        if not self.is_letter and self.revision != self.previous_id:
            self.refuse(BudgetChanged())
            return
        try:  # A repeated letter is refused before the form asks to confirm its amounts.
            statement_to_record(read.session, self.previous, self.rows, self._entered)
        except DomainError as error:
            self.refuse(error)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, TotalMismatch):
            total = format_baht(cast("int", error.facts["total"]))
            self.add_error("stated_total", _("The lines add up to %(baht)s baht. Check them.", baht=total))
        else:
            super().show_refusal(error)

    def save(self, uow: UnitOfWork) -> tuple[int, bool]:
        """Record the statement, and return its id and whether it is new."""
        from saanphaen.workflows.budget.ledger.typed.manual_entry import record_typed_statement

        recorded, created = record_typed_statement(uow, self._year_id, self._entered, seen_id=self.previous_id)
        return recorded.id, created

    @override
    def questions(self, read: Reading, /) -> list[str]:
        from saanphaen.workflows.budget.ledger.typed.manual_entry import large_amounts

        statement = self._entered
        large = large_amounts(read.session, self._year_id, self.rows, statement.lines, is_additive=self.is_letter)
        return [amount_question(amount.line or _("Total"), amount.satang, amount.reference) for amount in large]

    def _last_movement(self, read: Reading) -> int:
        """Return the id of the last movement that the statement's amounts already include."""
        if self.includes_transfers:
            return max(self._included_movement_id, last_transfer_id(read.session, self._year_id, self.as_of))
        return 0 if self._included_all_transfers else self._included_movement_id

    def _amount(self, row: EntryRow) -> int | None:
        if self.in_full and not self.typed[row.name]:
            return max(0, (row.expected or 0) - self._already_recorded(row)) or None
        return self._amounts[row.name]

    def _already_recorded(self, row: EntryRow) -> int:
        return (row.recorded or 0) if self.is_letter else 0

    def _read_amount(self, row: EntryRow) -> int | None:
        amount_text = self.typed[row.name]
        if is_blank_cell(amount_text):
            return None
        amount = parse_baht(amount_text, signed=True)
        if amount is None:
            self.amount_errors[row.name] = str(INVALID_AMOUNT)
        elif self._already_recorded(row) + amount < 0:
            self.amount_errors[row.name] = _("A line's total cannot fall below zero. Check the amount.")
        return amount
