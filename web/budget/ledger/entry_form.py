"""The form for typing a statement: an amount for each known line, and any further lines."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import ClassVar, Final, cast

from flask import request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.confirm_questions import amount_question
from saanphaen.web.core.inputs import OneOf, Query, RecordId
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
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement
from saanphaen.workflows.budget.ledger.statements import (
    NewLine,
    NewStatement,
    earliest_statement_day,
    usual_statement_day,
)
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.typed.manual_entry import (
    EntryRow,
    large_amounts,
    record_typed_statement,
    typing_mistakes,
)
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

MAX_ROWS: Final = 600


class EntryQuery(Query):
    """The kind of statement, and the id of the letter that the entry corrects."""

    kind = OneOf(DOCUMENTS, default=StatementKind.ALLOTMENT)
    letter = RecordId()


@dataclass(slots=True)
class AmountInput:
    """The input for a line's amount, and in a letter the answer about its meaning."""

    name: str
    text: str = ""
    satang: int | None = None
    meaning: str = ""
    error: str = ""
    meaning_error: str = ""

    @classmethod
    def sent(cls, name: str) -> AmountInput:
        """Read an input from the request."""
        typed = cls(name, request.form.get(name, "").strip())
        typed.meaning = request.form.get(typed.meaning_name, "")
        if not is_blank_cell(typed.text):
            typed.satang = parse_baht(typed.text, signed=True)
            typed.error = str(INVALID_AMOUNT) if typed.satang is None else ""
        return typed

    @staticmethod
    def is_sent(name: str) -> bool:
        """Return whether the submitted form has an input with this name."""
        return name in request.form

    @property
    def meaning_name(self) -> str:
        """The name of the input for the meaning."""
        return f"meaning-{self.name.removeprefix('line-')}"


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
    """The form for entering the bill or the act, which replaces the statement `corrected`. Letters extend it."""

    is_letter: ClassVar[bool] = False
    name_prefix = "v:"

    revision = Hidden(int)
    reference = Text(_l("Document number"), limit=300)
    as_of = PastDay(_l("Document date"))
    stated_total = Money(_l("Total in the document (baht)"), required=False, signed=True)
    in_full = Checkbox(_l("Lines that I leave empty receive their full amount"))
    lines = PastedLines(_l("Further lines"), FurtherLine, required=False)

    _entered: NewStatement  # Set by `check`.

    def __init__(
        self,
        read: Reading,
        year: BudgetYear,
        kind: StatementKind,
        rows: Sequence[EntryRow],
        corrected: LedgerStatement | None,
    ) -> None:
        self.kind = kind
        self.rows = rows
        self.corrected = corrected
        self.is_too_long = len(rows) > MAX_ROWS
        self._year_id = year.id
        self._corrected_id = corrected.id if corrected else 0
        values = {"as_of": corrected.as_of, "reference": corrected.reference} if corrected else {}
        super().__init__({**values, "revision": self._corrected_id})
        self.change("reference", required=self.is_letter)
        today = day_of(read.now)
        self.change(
            "as_of",
            after=[earliest_statement_day(kind, year.fiscal_year, today)],
            usually_after=[usual_statement_day(kind, year.fiscal_year, today)],
            stored_days=[corrected.as_of] if corrected else [],
        )
        read_inputs = self._sent_inputs if request.method == "POST" else self._stored_inputs
        self.inputs = {row.name: read_inputs(row) for row in rows}

    @property
    @override
    def errors(self) -> tuple[FormError, ...]:
        line_errors = (
            FormError(name, message)
            for inputs in self.inputs.values()
            for typed in inputs
            for name, message in ((typed.name, typed.error), (typed.meaning_name, typed.meaning_error))
            if message
        )
        return (*super().errors, *line_errors)

    @override
    def check(self, read: Reading, /) -> None:
        self._entered = NewStatement(
            self.kind,
            self.as_of,
            [*self._lines(), *(NewLine(line.text, line.amount) for line in self.lines)],
            reference=self.reference,
            stated_total=self.stated_total,
            supersedes_id=self._corrected_id or None,
            is_partial=self.is_letter,
        )
        if self.in_full and any(row.recorded and row.expected is None for row in self.rows):
            self.add_error(
                "in_full", _("Some recorded lines have no full amount. Clear this box and type the amounts.")
            )
        for mistake in typing_mistakes(self._entered):
            self.show_refusal(mistake)
        if not self.errors:
            self._check_conflicts(read)

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, TotalMismatch):
            total = format_baht(cast("int", error.facts["total"]))
            self.add_error("stated_total", _("The lines add up to %(baht)s baht. Check them.", baht=total))
        else:
            super().show_refusal(error)

    def save(self, uow: UnitOfWork) -> tuple[int, bool]:
        """Record the statement, and return its id and whether it is new."""
        recorded, created = record_typed_statement(uow, self._year_id, self._entered, seen_id=self._corrected_id)
        return recorded.id, created

    @override
    def questions(self, read: Reading, /) -> list[str]:
        large = large_amounts(read.session, self._year_id, self.rows, self._entered.lines, is_additive=self.is_letter)
        return [amount_question(amount.line or _("Total"), amount.satang, amount.reference) for amount in large]

    def _stored_inputs(self, row: EntryRow) -> list[AmountInput]:
        return [AmountInput(row.name, "" if row.recorded is None else format_baht(row.recorded))]

    def _sent_inputs(self, row: EntryRow) -> list[AmountInput]:
        typed = AmountInput.sent(row.name)
        if (typed.satang or 0) < 0:
            typed.error = _("A line's total cannot fall below zero. Check the amount.")
        return [typed]

    def _lines(self) -> Iterator[NewLine]:
        for row in self.rows:
            (typed,) = self.inputs[row.name]
            satang = (row.expected or None) if self.in_full and not typed.text else typed.satang
            if satang is not None:
                yield row.with_amount(satang)

    def _check_conflicts(self, _read: Reading, /) -> None:
        """Refuse what somebody has recorded in the meantime, before the form asks to confirm any amount."""
        if self.revision != self._corrected_id:
            self.refuse(BudgetChanged())
