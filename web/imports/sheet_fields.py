"""The form fields with which a user corrects how an imported sheet is read.

Each field edits one choice, such as a column's meaning, and is named `choice:<key>`. An empty value accepts the
reader's proposal. A `Window` is the part of the sheet that the page shows.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from string import digits
from typing import TYPE_CHECKING, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.imports.figures import describe_figures
from saanphaen.web.core.text.imports.interpretation import choice_label, origin_label, value_label
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
    split_key,
)
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES, NONE
from saanphaen.workflows.imports.readers.sheets import column_to_letters
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX
from saanphaen.workflows.imports.readers.values.amounts import read_number

if TYPE_CHECKING:
    from saanphaen.web.imports.sheet_window import Window

CHOICE_FIELD_PREFIX: Final = "choice:"
_MEASURE_ASPECTS: Final = (Aspect.MEASURE_NAME, Aspect.MEASURE_UNIT)
OWN_PANEL_ASPECTS: Final = (
    Aspect.ROWS_OF,
    *_MEASURE_ASPECTS,
    Aspect.COLUMN,
    Aspect.ROW,
)
"""The aspects whose controls are in the grid or in a panel of their own, and not in the list of settings."""
_MAX_DISTANT_SETTINGS: Final = 30
_MAX_LIKELY_ANSWERS: Final = 8
_YEARS: Final = {"projects": range(-5, 9), "indicators": range(-20, 9)}  # Offsets from the current year.
_HINTS: Final = {
    Aspect.RANGE: _l("Enter the first and last cell, such as A3:K120."),
    Aspect.HEADER_ROWS: _l("Enter row numbers, such as 3 or 3-4, or “none”."),
    Aspect.AREA: _l("Enter the name of a province, or of one of your districts or sub-districts."),
    Aspect.PERIOD: _l("Enter a year, such as 2026. Statistics can also have a month or quarter: 2026-12, 2026-Q4."),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class SubmittedChoices:
    """A submitted form of the preview."""

    choices: Choices
    """All choices with which to read the file again."""
    next_url: str
    # Whether to delete the office's remembered choices for such files.
    forget: bool = False
    errors: Mapping[str, str] = field(default_factory=dict)  # by the key of a choice
    # The submitted text of each input, by name.
    entries: Mapping[str, str] = field(default_factory=dict)
    # The query parameters that select the visible part of the sheet.
    window: Mapping[str, str] = field(default_factory=dict)
    is_correction: bool = False
    """Whether the form was that of the sheet, rather than a question or the account."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ChoiceField:
    """The form field of a choice, with its labels, options and error."""

    choice: InterpretationChoice
    id: str
    label: str
    # The label of the current value.
    text: str
    # The label that says where the value came from, such as the file or the user.
    origin: str
    # Whether the user has set the value.
    is_chosen: bool
    options: Mapping[str, str]
    # The text with which the input is filled.
    entry: str
    error: str
    accepts_months: bool

    @property
    def name(self) -> str:
        """The name of the HTML control."""
        return f"{CHOICE_FIELD_PREFIX}{self.choice.key}"

    @property
    def is_typed(self) -> bool:
        """Whether the user types the value. Its options are then only suggestions."""
        choice = self.choice
        is_amount = choice.aspect is Aspect.CELL and any(read_number(option) for option in choice.options)
        return is_amount or choice.aspect in (*_HINTS, Aspect.CONTEXT, Aspect.SUBJECT, Aspect.UNIT) or not self.options

    @property
    def hint(self) -> str:
        """The instruction on what to type."""
        if self.choice.aspect is Aspect.PERIOD and not self.accepts_months:
            return str(_("Enter a year, such as 2028."))
        return str(_HINTS.get(self.choice.aspect, ""))

    @staticmethod
    def id_of(key: str) -> str:
        """Return the HTML id for a key, which can contain any character."""
        return f"choice-{hashlib.sha256(key.encode()).hexdigest()[:10]}"


@dataclass(frozen=True, slots=True, kw_only=True)
class AdditionField:
    """A field for the place or the value of a correction that has no control yet: of a cell or a range of rows."""

    name: str
    id: str
    label: str
    hint: str
    options: Mapping[str, str]
    entry: str
    error: str
    text: str = "–"
    is_chosen: bool = False

    @property
    def is_typed(self) -> bool:
        """Whether the user types the value."""
        return not self.options


@dataclass(frozen=True)
class ChoiceFields:
    """Builds the field of any choice, whether or not the reader has proposed it."""

    interpretation: Interpretation
    choices: Choices
    remembered: Choices
    kind: str
    year: int
    submitted: SubmittedChoices | None

    def field_for(self, choice: InterpretationChoice) -> ChoiceField:
        """Return the field of a choice."""
        key = choice.key
        user_value = self.choices.get(choice.key, "")
        entries, errors = (self.submitted.entries, self.submitted.errors) if self.submitted else ({}, {})
        value = choice.value or user_value
        origin = origin_label(
            replace(choice, origin=ChoiceOrigin.USER) if user_value else choice, self.interpretation.questions
        )
        choice_field = ChoiceField(
            choice=choice,
            id=ChoiceField.id_of(key),
            label=choice_label(choice),
            text=value_label(choice.aspect, value, self.kind) if value else "–",
            origin=_("remembered") if key in self.remembered else origin,
            is_chosen=bool(user_value),
            options=self._options(choice, user_value),
            entry=user_value,
            error=errors.get(key, ""),
            accepts_months=self.kind in ("indicators", "progress"),
        )
        if user_value and choice.aspect in (Aspect.AREA, Aspect.PERIOD):
            user_value = value_label(choice.aspect, user_value, self.kind)
        if choice.aspect in _MEASURE_ASPECTS and value != NONE:
            # The proposal is edited in place, so an unchanged entry is no choice. A question still needs its answer.
            is_asked = any(question.choice.key == key for question in self.interpretation.questions)
            user_value = "" if is_asked else value
        return replace(choice_field, entry=entries.get(choice_field.name, user_value))

    def find(self, aspect: Aspect, subject: str, sheet: str | None) -> ChoiceField:
        """Return the field of the reader's choice, or an empty one."""
        blank = InterpretationChoice(aspect=aspect, subject=subject, sheet=sheet, value="", origin=ChoiceOrigin.ASSUMED)
        return self.field_for(self._proposed.get(blank.key, blank))

    def column(self, window: Window, column: int) -> ChoiceField:
        """Return the meaning of a column, preferably in the table that is shown."""
        current_tables = [
            table for table in window.tables if window.table and table.header_rows == window.table.header_rows
        ]
        ignored = InterpretationChoice(
            aspect=Aspect.COLUMN, subject=column_to_letters(column), sheet=window.sheet.name, value=IGNORE
        )
        choice = next((table.columns[column] for table in current_tables if column in table.columns), ignored)
        return self.field_for(self._proposed.get(choice.key, choice) if choice is not ignored else ignored)

    def row(self, window: Window, number: int) -> ChoiceField:
        """Return the role of a row."""
        role = window.roles[number] or ""
        return self.field_for(
            InterpretationChoice(aspect=Aspect.ROW, subject=str(number), sheet=window.sheet.name, value=role)
        )

    def settings(self, window: Window, *, can_skip: bool) -> list[ChoiceField]:
        """Return the other choices of a sheet. Of very many, return the first ones and those about visible cells."""
        sheet = window.sheet.name
        basic = (Aspect.SHEET, Aspect.RANGE, Aspect.HEADER_ROWS)
        further = [
            choice
            for choice in self._proposed.values()
            if choice.sheet in (sheet, None) and choice.aspect not in (*basic, *OWN_PANEL_ASPECTS)
        ]
        fields = [self.find(aspect, "", sheet) for aspect in basic if can_skip or aspect is not Aspect.SHEET]
        fields += [
            self.field_for(choice)
            for index, choice in enumerate(further)
            if index < _MAX_DISTANT_SETTINGS or _concerns(choice, window)
        ]
        fields += [
            self.find(aspect, subject, name)
            for aspect, subject, name in map(split_key, self.choices)
            if name == sheet and (aspect is Aspect.CELL or (aspect is Aspect.ROW and "-" in subject))
        ]
        return list({setting.id: setting for setting in fields}.values())

    def additions(self) -> list[AdditionField]:
        """Return the fields for a cell and its text, followed by those for a range of rows and their role."""
        entries, errors = (self.submitted.entries, self.submitted.errors) if self.submitted else ({}, {})
        texts = {
            "cell_address": (_("Cell"), _("Enter a cell in a row with content, such as D7.")),
            "cell_text": (_("Text of that cell"), _("Enter the text to read instead, up to 300 characters.")),
            "row_range": (_("Range of rows"), _("Enter the first and last row, such as 10-40.")),
            "row_role": (_("Read those rows as"), _("Choose one of the options.")),
        }
        return [
            AdditionField(
                name=name,
                id=ChoiceField.id_of(name),
                label=label,
                hint=hint,
                options=self.find(Aspect.ROW, "", None).options if name == "row_role" else {},
                entry=entries.get(name, ""),
                error=errors.get(name, ""),
            )
            for name, (label, hint) in texts.items()
        ]

    def likely_answers(self, question: InterpretationQuestion) -> list[tuple[str, str, str]]:
        """Return the value, the label and the result of each likely answer to a question."""
        choice = question.choice
        values = list(choice.options) if len(choice.options) <= _MAX_LIKELY_ANSWERS else []
        values = values or [*filter(None, dict.fromkeys([choice.value, *question.outcomes]))][:_MAX_LIKELY_ANSWERS]
        results = {
            value: describe_figures(self.kind, outcome.count, outcome.baht)
            for value, outcome in question.differing_outcomes.items()
        }
        return [(value, value_label(choice.aspect, value, self.kind), results.get(value, "")) for value in values]

    def describe(self, key: str, value: str) -> str:
        """Return a choice as `label: value`."""
        aspect, subject, _sheet = split_key(key)
        label = choice_label(InterpretationChoice(aspect=aspect, subject=subject, value=value))
        return f"{label}: {value_label(aspect, value, self.kind)}"

    @cached_property
    def _proposed(self) -> dict[str, InterpretationChoice]:
        questioned_choices = (question.choice for question in self.interpretation.questions)
        return {choice.key: choice for choice in (*questioned_choices, *self.interpretation.choices)}

    @cached_property
    def _meanings(self) -> dict[str, str]:
        columns = [choice for choice in self._proposed.values() if choice.aspect is Aspect.COLUMN]
        named = [value for choice in columns for value in choice.options if not value.startswith(YEAR_FIELD_PREFIX)]
        years = [f"{YEAR_FIELD_PREFIX}{self.year + offset}" for offset in _YEARS.get(self.kind, ())]
        values = dict.fromkeys([IGNORE, *named, *years])
        return {value: value_label(Aspect.COLUMN, value, self.kind) for value in values}

    def _options(self, choice: InterpretationChoice, user_value: str) -> dict[str, str]:
        fixed = () if choice.options else ALLOWED_VALUES.get(choice.aspect, ())
        options = dict(self._meanings) if choice.aspect is Aspect.COLUMN else {}
        if options or fixed or choice.options:
            for value in (*fixed, *choice.options, choice.value, user_value):
                if value and value not in options:
                    options[value] = value_label(choice.aspect, value, self.kind)
        return options


def _concerns(choice: InterpretationChoice, window: Window) -> bool:
    """Return whether a choice is about the whole sheet, or about a row or column on the page."""
    rows = {str(row.number) for row in window.rows}
    place = choice.subject.partition("/")[0]
    if not place or place in rows or choice.source is None or str(choice.source.row) in rows:
        return True
    return place.islower() or place.rstrip(digits) in map(column_to_letters, window.columns)
