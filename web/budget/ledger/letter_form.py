"""The form for typing or correcting an allotment letter, which asks what each minus line does."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from flask import abort
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.budget.ledger.entry_form import AmountInput, EntryForm
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.budget.ledger.balances.letters import apply_letters
from saanphaen.workflows.budget.ledger.balances.loading import load_budgets
from saanphaen.workflows.budget.ledger.errors import AlreadyRecorded, MeaningMissing
from saanphaen.workflows.budget.ledger.lines import AssignedLine, load_statement_lines
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewLine, get_ledger_statement
from saanphaen.workflows.budget.ledger.states import LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.typed.letter_questions import MINUS_MEANINGS, PlusLines
from saanphaen.workflows.budget.ledger.typed.manual_entry import (
    EntryRow,
    copy_line,
    entry_rows,
    is_number_taken,
)
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.core.money import format_baht

SPLIT: Final = "split"  # The answer that asks for another input, for a line whose parts mean different things.
_BELOW_ZERO: Final = _l(
    "This is more than the line has been allotted. Check the amount, or record the earlier letters first."
)


class LetterForm(EntryForm):
    """A letter's own signed amounts. A correction replaces the letter whose id is `letter_id`."""

    is_letter = True

    def __init__(self, read: Reading, year: BudgetYear, letter_id: int | None) -> None:
        corrected = get_ledger_statement(read.session, year.id, letter_id) if letter_id else None
        if corrected and not corrected.is_letter:
            abort(404)
        position = load_budgets(read.session, [year.id], without_statement=letter_id)[year.id]
        apply_letters(position)
        activities = activities_of(read.session, year.id).values()
        rows = {row.line.key: row for row in entry_rows(position, activities, StatementKind.ALLOTMENT)}
        self._stored: defaultdict[str, list[AssignedLine]] = defaultdict(list)
        for assigned in load_statement_lines(read.session, corrected) if corrected else ():
            self._stored[assigned.line.key].append(assigned)
            rows.setdefault(assigned.line.key, EntryRow(copy_line(assigned), None))
        self.plus_lines = PlusLines(position)
        # Nothing can be recalled before the first allotment.
        self.asks_meanings = bool(position.allotments) or any(
            assigned.line.meaning != LineMeaning.NEW for lines in self._stored.values() for assigned in lines
        )
        self._file_days = [file.as_of for file, _lines in position.allotments if not file.is_letter]
        super().__init__(read, year, StatementKind.ALLOTMENT, list(rows.values()), corrected)

    @override
    def _stored_inputs(self, row: EntryRow) -> list[AmountInput]:
        inputs = [
            AmountInput(_part_name(row, index), format_baht(assigned.line.amount), meaning=assigned.line.meaning or "")
            for index, assigned in enumerate(self._stored[row.line.key])
        ]
        for typed in inputs:
            typed.meaning = "" if typed.meaning == LineMeaning.NEW else typed.meaning
        return inputs or [AmountInput(row.name)]

    @override
    def _sent_inputs(self, row: EntryRow) -> list[AmountInput]:
        inputs = [AmountInput.sent(row.name)]
        while AmountInput.is_sent(name := _part_name(row, len(inputs))):
            inputs.append(AmountInput.sent(name))
        for typed in inputs.copy():
            if typed.meaning == SPLIT:
                typed.meaning_error = _("Divide the amount between these fields, and choose what each part does.")
                inputs.append(AmountInput(_part_name(row, len(inputs))))
            elif (typed.satang or 0) < 0 and not self.asks_meanings:
                typed.error = str(_BELOW_ZERO)
            elif (typed.satang or 0) < 0 and typed.meaning not in MINUS_MEANINGS:
                typed.meaning_error = _(MeaningMissing.user_message)
        return inputs

    @override
    def _lines(self) -> Iterator[NewLine]:
        beside_move = any(
            (typed.satang or 0) < 0 and typed.meaning == LineMeaning.FOLLOWS
            for inputs in self.inputs.values()
            for typed in inputs
        )
        for row in self.rows:
            inputs = self.inputs[row.name]
            if self.in_full and not any(typed.text for typed in inputs):
                inputs[0].satang = max(0, (row.expected or 0) - (row.recorded or 0)) or None
            self._check_total(row, inputs)
            for index, typed in enumerate(inputs):
                if typed.satang is not None:
                    self._check_plus_line(row, typed, beside_move=beside_move)
                    yield self._line(row, index, typed.satang, typed.meaning)

    @override
    def _check_conflicts(self, read: Reading, /) -> None:
        if is_number_taken(read.session, self._year_id, self._entered):
            self.refuse(AlreadyRecorded(field="reference"))

    def _check_total(self, row: EntryRow, inputs: Sequence[AmountInput]) -> None:
        """Refuse a recall of more than was allotted. A later file already has the letter in its totals."""
        satang = sum(typed.satang or 0 for typed in inputs)
        is_in_file = any(self.as_of <= day for day in self._file_days)
        if satang < 0 and (row.recorded or 0) + satang < 0 and not is_in_file:
            inputs[0].error = str(_BELOW_ZERO)

    def _check_plus_line(self, row: EntryRow, typed: AmountInput, *, beside_move: bool) -> None:
        satang = typed.satang or 0
        if satang <= 0:
            return
        key = row.line.key
        if not typed.meaning:
            is_unchanged = any(stored.line.amount == satang for stored in self._stored[key])
            if not is_unchanged and self.plus_lines.is_doubtful(key, satang, row.activity_ids, beside_move=beside_move):
                typed.meaning_error = _("Choose whether this is new money.")
        elif typed.meaning not in self.plus_meanings(row):
            typed.meaning_error = _("No such money has been returned. Check the sign, or choose another answer.")

    def plus_meanings(self, row: EntryRow) -> list[LineMeaning]:
        """Return what a plus line of a row can mean. A correction may keep its answer."""
        stored = {assigned.line.meaning for assigned in self._stored[row.line.key] if assigned.line.amount > 0}
        return [meaning for meaning in LineMeaning if meaning in {*stored, *self.plus_lines.meanings(row.line.key)}]

    def _line(self, row: EntryRow, index: int, satang: int, meaning: str) -> NewLine:
        """Return a line to record. A corrected line keeps its activity, or its division if its amount stays."""
        shares = {row.activity_id: satang} if row.activity_id else None
        for stored in self._stored[row.line.key][index : index + 1]:
            if stored.version and stored.line.amount == satang:
                shares = stored.shares
            elif stored.version and len(stored.shares) == 1 and not stored.remainder:
                shares = dict.fromkeys(stored.shares, satang)
        chosen = next((known for known in LineMeaning if known == meaning), LineMeaning.NEW)
        return replace(row.line, amount=satang, shares=shares, meaning=chosen)


def _part_name(row: EntryRow, index: int) -> str:
    return f"{row.name}-{index + 1}" if index else row.name
