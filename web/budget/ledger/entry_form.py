"""The form for typing a statement: an amount for each known line, and any further lines.

A statement is the budget bill, the budget act or the allotments to date. It records the last transfer between projects
that its amounts already include, so that the ledger does not count that transfer twice.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.confirm_questions import amount_question, require_confirmation
from web.core.forms.page_forms import add_control_error, add_error, date_field, page_form, schema, text_field
from web.core.task_forms.bound_form import FormError
from web.core.text.formatting import long_date
from web.core.text.value_messages import INVALID_AMOUNT
from web.core.text.years import format_year
from workflows.budget.ledger.command_support import MAX_TEXT
from workflows.budget.ledger.errors import BudgetChanged
from workflows.budget.ledger.follow_up import DOCUMENTS
from workflows.budget.ledger.funds import last_transfer_id
from workflows.budget.ledger.manual_entry import (
    EntryRow,
    ensure_counted_once,
    entry_rows,
    is_far_from_year,
    large_amounts,
    totals_after_letter,
)
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.ledger.statements import NewLine, NewStatement
from workflows.budget.ledger.states import StatementKind
from workflows.core.calendar import day_of
from workflows.core.form_values import as_day, rows, text
from workflows.core.letter_numbers import letter_number_key
from workflows.core.money import format_baht
from workflows.core.typed_values.numbers import parse_baht
from workflows.imports.readers.values.amounts import is_blank_cell

MAX_ROWS: Final = 600


class EntryForm:
    """The form for entering a budget statement by hand.

    An allotment letter adds to the earlier letters. Any other entry replaces the current statement of its kind.
    """

    def __init__(self, read: Reading, year: BudgetYear) -> None:
        self._read = read
        self._fiscal_year = year.fiscal_year
        self.kind = next((kind for kind in DOCUMENTS if kind == request.args.get("kind")), StatementKind.ALLOTMENT)
        self.previous, self.rows = entry_rows(read.session, year.id, self.kind)
        self.previous_id = self.previous.id if self.previous else 0
        self.is_letter = self.kind == StatementKind.ALLOTMENT and not (self.previous and "correct" in request.args)
        # The statement that this entry corrects, if any.
        self.corrected = None if self.is_letter else self.previous
        self.is_too_long = len(self.rows) > MAX_ROWS
        self.typed = {
            row.name: format_baht(row.recorded) for row in self.rows if self.corrected and row.recorded is not None
        }
        self.problems: dict[str, str] = {}
        self._year_id = year.id
        self._included_movement_id = self.previous.last_movement if self.previous else 0
        self._last_transfer_id = last_transfer_id(read.session, year.id) if self.kind == StatementKind.ALLOTMENT else 0
        self._included_all_transfers = bool(self.corrected and self._included_movement_id == self._last_transfer_id)
        self._form = page_form(read, schema("statement", *self._fields()))
        corrected = self.corrected
        values = {"as_of": corrected.as_of.isoformat(), "reference": corrected.reference} if corrected else {}
        self.form = self._form.open({**values, "includes_transfers": self._included_all_transfers})

    def submit(self) -> NewStatement | None:
        """Return the submitted statement, or None after marking what is wrong.

        Raises:
            OpenQuestions: An amount or the date is implausible, and the user has not confirmed it.
        """
        self.form = form = self._form.submit({}, request.form.to_dict(flat=False))
        self.typed = {row.name: request.form.get(row.name, "").strip() for row in self.rows}
        lines = [row.with_amount(amount) for row in self.rows if (amount := self._amount(row)) is not None]
        form.errors = (*form.errors, *(FormError(name, message) for name, message in self.problems.items()))
        self._check_other_amounts()
        if form.errors:
            return None
        lines += [
            NewLine(text(extra_line, "text"), parse_baht(text(extra_line, "amount")) or 0)
            for extra_line in rows(form.values.get("lines"))
        ]
        as_of = as_day(form.values["as_of"])
        total = sum(line.amount for line in lines)
        stated = parse_baht(text(form.values, "stated_total"), signed=True)
        if self.is_letter and not letter_number_key(text(form.values, "reference")):
            add_error(form, "reference", _("Enter the letter's number with its digits."))
        if as_of > day_of(self._read.now):
            add_error(form, "as_of", _("The document's date cannot be in the future."))
        if form.values.get("in_full") and any(row.recorded and row.expected is None for row in self.rows):
            add_error(
                form, "in_full", _("Some recorded lines have no full amount. Clear this box and type the amounts.")
            )
        elif not lines:
            add_error(form, "in_full", _("Enter an amount for at least one line."))
        elif stated not in {None, total}:
            add_error(
                form, "stated_total", _("The lines add up to %(baht)s baht. Check them.", baht=format_baht(total))
            )
        if form.errors:
            return None
        if not self.is_letter and request.form.get("revision", type=int) != self.previous_id:
            raise BudgetChanged
        statement = NewStatement(
            self.kind,
            as_of,
            lines,
            reference=text(form.values, "reference"),
            stated_total=stated,
            supersedes_id=self.corrected.id if self.corrected else None,
            last_movement=self._last_movement(as_of),
        )
        if self.corrected:
            ensure_counted_once(self._read.session, self.corrected, statement)
        totals = (
            totals_after_letter(self._read.session, self.previous, self.rows, statement)
            if self.is_letter
            else statement
        )
        require_confirmation(form, self._questions(statement))
        return totals

    def _questions(self, statement: NewStatement) -> list[str]:
        large = large_amounts(self._read.session, self._year_id, self.rows, statement.lines, is_additive=self.is_letter)
        questions = [amount_question(amount.line or _("Total"), amount.satang, amount.reference) for amount in large]
        is_new_date = self.corrected is None or self.corrected.as_of != statement.as_of
        if is_new_date and is_far_from_year(statement.as_of, self._fiscal_year):
            values = {"date": long_date(statement.as_of), "year": format_year(self._fiscal_year)}
            questions.append(
                _("%(date)s is more than a year away from fiscal year %(year)s. Check the year.", **values)
            )
        return questions

    def _last_movement(self, as_of: dt.date) -> int:
        """Return the id of the last movement that the statement's amounts already include."""
        if self.form.values.get("includes_transfers"):
            return max(self._included_movement_id, last_transfer_id(self._read.session, self._year_id, as_of))
        return 0 if self._included_all_transfers else self._included_movement_id

    def _amount(self, row: EntryRow) -> int | None:
        amount_text = self.typed[row.name]
        already_recorded = (row.recorded or 0) if self.is_letter else 0
        if not amount_text and self.form.values.get("in_full"):
            return max(0, (row.expected or 0) - already_recorded) or None
        if is_blank_cell(amount_text):
            return None
        amount = parse_baht(amount_text, signed=True)
        if amount is None:
            self.problems[row.name] = str(INVALID_AMOUNT)
        elif already_recorded + amount < 0:
            self.problems[row.name] = _("A line's total cannot fall below zero. Check the amount.")
        return amount

    def _fields(self) -> list[dict[str, object]]:
        line = [text_field("text", _("Budget line"), longest=MAX_TEXT), text_field("amount", _("Amount (baht)"))]
        further = {"type": "dynamiclist", "path": "lines", "label": _("Further lines"), "components": line}
        return [
            text_field("reference", _("Document number"), required=self.is_letter),
            date_field("as_of", _("Document date")),
            text_field("stated_total", _("Total in the document (baht)"), required=False),
            {"type": "checkbox", "key": "in_full", "label": _("Lines that I leave empty receive their full amount")},
            *([transfers_field()] if self._last_transfer_id else []),
            further | {"saanphaen": {"paste": True}},
        ]

    def _check_other_amounts(self) -> None:
        for control in self.form.walk():
            if control.field.key in {"amount", "stated_total"} and (amount_text := control.value().strip()):
                amount = parse_baht(amount_text, signed=True)
                if amount is None or (amount < 0 and control.field.key == "amount"):
                    add_control_error(self.form, control, str(INVALID_AMOUNT))


def transfers_field() -> dict[str, object]:
    """Return the checkbox that prevents a transfer from being counted twice."""
    label = _("The allotted amounts already reflect the recorded transfers")
    return {"type": "checkbox", "key": "includes_transfers", "label": label}
