"""The form in the preview of a budget file. If a file lowers an allotment, the form also asks for the letter."""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import replace
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.budget.ledger.labels import MINUS_MEANINGS, PLUS_MEANINGS
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Parameter
from saanphaen.web.core.record_forms import Choice, Form, Group, PastDay, Text
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.core.text.imports.dates import describe_dates
from saanphaen.workflows.budget.ledger import imports
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.errors import AlreadyRecorded, LetterNumberMissing, MeaningMissing
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewStatement, earliest_statement_day, usual_statement_day
from saanphaen.workflows.budget.ledger.states import LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.typed.letter_questions import FileChange, changes_to_explain, earliest_letter_day
from saanphaen.workflows.budget.ledger.typed.manual_entry import is_number_taken
from saanphaen.workflows.core.letter_numbers import letter_number_key
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.imports.codec import dump, parse
from saanphaen.workflows.imports.drafts import draft_of
from saanphaen.workflows.imports.models import StoredImport
from saanphaen.workflows.imports.readers.values.figure_dates import usable_day

NO_LETTER: Final = "unknown"
_LETTER: Final = Group(_l("The letter that changed these totals"))


class _DayForm(Form):
    """Only the date of the document, on which the other questions depend."""

    name_prefix = "v:"

    as_of = PastDay(_l("Date of the document"))


def sent_day() -> dt.date | None:
    """Return the date that the request gives for the document, if it is valid."""
    form = _DayForm()
    return form.as_of if form.validate() else None


def initial_day(stored: StoredImport, today: dt.date) -> dt.date | None:
    """Return the date that the user entered before the file was read again, or else the one that the file gives."""
    return _drafted_values(stored).get("as_of") or usable_day(imports.load_budget_file(stored).dates, today)


class DetailsForm(_DayForm):
    """The details of the document that a file holds. `day` is the date for which the form asks about the totals."""

    reference = Text(_l("Reference number"), limit=300, required=False)
    shown = Parameter(str, default="")  # The `fingerprint` of the preview.

    def __init__(self, read: Reading, stored: StoredImport, day: dt.date) -> None:
        today = bangkok_date(read.now)
        super().__init__(_drafted_values(stored) | {"as_of": initial_day(stored, today)})
        self.change("as_of", hint=describe_dates(imports.load_budget_file(stored).dates, today))
        kind = imports.stage_of(stored)
        self._year_id = int(stored.scope)
        year = read.session.get_one(BudgetYear, self._year_id).fiscal_year
        earliest = earliest_statement_day(kind, year, today)
        self.change("as_of", after=[earliest], usually_after=[usual_statement_day(kind, year, today)])
        self.letter: NewStatement | None = None  # Set by `check`.
        self._changes: dict[str, FileChange] = {}
        if kind is StatementKind.ALLOTMENT:
            self._ask_about_totals(read, stored, day)
        if self._changes:
            self.add(
                "letter_number", Text(_l("Number of the letter"), limit=300, required=False, one_of=True, group=_LETTER)
            )
            self.add("letter_day", PastDay(_l("Date of the letter"), required=False, one_of=True, group=_LETTER))
            self.change("letter_day", after=[earliest])

    def fingerprint(self, effect: str) -> str:
        """Return a text that changes with the import's effect, and with the amounts that the form asks about."""
        amounts = repr([(key, change.line.amount) for key, change in self._changes.items()])
        return f"{effect}:{_digest(amounts)}" if self._changes else effect

    def draft(self) -> str:
        """Return the valid entries, from which the form starts after the file is read again."""
        return dump({key: value for key, value in self.values.items() if value})

    def was_shown(self, effect: str) -> bool:
        """Return whether the user has seen this effect and these amounts."""
        return self.shown in {"", self.fingerprint(effect)}

    @override
    def check(self, read: Reading, /) -> None:
        answers = {key: self.values[key] for key in self._changes}
        falls = {key for key, change in self._changes.items() if change.line.amount < 0}
        follows_transfer = any(answers[key] == LineMeaning.FOLLOWS for key in falls)
        for key, change in self._changes.items():
            if not answers[key] and (change.needs_answer or follows_transfer):
                self.add_error(
                    key, _(MeaningMissing.user_message) if key in falls else _("Choose whether this is new money.")
                )
        lines = [
            replace(self._changes[key].line, meaning=LineMeaning(answer))
            for key, answer in answers.items()
            if answer not in {None, NO_LETTER, LineMeaning.NEW}
        ]
        if not lines:
            return
        day = self.values["letter_day"]
        letter = NewStatement(
            StatementKind.ALLOTMENT, day or self.as_of, lines, self.values["letter_number"], is_partial=True
        )
        if not letter_number_key(letter.reference):
            self.add_error("letter_number", _(LetterNumberMissing.user_message))
        elif is_number_taken(read.session, self._year_id, letter):
            self.add_error("letter_number", _(AlreadyRecorded.user_message))
        if day is None or day > self.as_of:
            self.add_error("letter_day", _("Enter the letter's date, which cannot be later than the file's."))
        elif self._earliest_day and day < self._earliest_day:
            message = _(
                "The previous file includes the letters before %(day)s. Check the date.",
                day=long_date(self._earliest_day),
            )
            self.add_error("letter_day", message)
        self.letter = letter

    def _ask_about_totals(self, read: Reading, stored: StoredImport, day: dt.date) -> None:
        position = load_year_position(read.session, self._year_id)
        self._earliest_day = earliest_letter_day(position, day)
        related = imports.related_statements(read.session, self._year_id, StatementKind.ALLOTMENT)
        lines = imports.paired_lines(read.session, stored, related) if position.allotments else []
        for change in changes_to_explain(position, lines, day):
            line = change.line
            facts = {"name": line.text, "baht": format_baht(abs(line.amount))}
            if line.amount < 0:
                label = _("“%(name)s” falls by %(baht)s baht", **facts)
                choices = {**MINUS_MEANINGS, NO_LETTER: _l("I have no letter for this yet, or the line has a new name")}
            else:
                label = _("“%(name)s” rises by %(baht)s baht", **facts)
                choices = {meaning: PLUS_MEANINGS[meaning] for meaning in change.meanings}
            key = f"meaning_{_digest(line.key)}"
            self._changes[key] = change
            options = {str(value): text for value, text in choices.items()}
            self.add(key, Choice(label, options, required=False, one_of=change.needs_answer, radio=True, group=_LETTER))


def _drafted_values(stored: StoredImport) -> dict[str, Any]:
    return dict(parse(draft_of(stored).get("details", "{}")))


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]
