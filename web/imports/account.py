"""The view model of the account: what an import does with each column of numbers, and in which unit of money.

The account is a part of the preview's own form, so one button answers it and imports. `imports/_account.html` draws
it, and `account_answers` reads it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cached_property
from string import digits
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.text.imports.doubts import MAX_DESCRIBED_ROWS
from saanphaen.web.core.text.imports.figures import describe_figures, format_figure
from saanphaen.web.core.text.imports.interpretation import question_text, value_label
from saanphaen.web.imports.sheet_fields import ChoiceField, ChoiceFields
from saanphaen.workflows.imports.confirmed_layouts import LayoutStanding
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.interpretation.account import (
    OTHER_BUDGET,
    UNEXPLAINED_COLUMN,
    AccountColumn,
    Fate,
)
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.pipeline.doubts import correction_of
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

ANSWER_PREFIX: Final = "account:"
OTHER_ANSWER_PREFIX: Final = "account-other:"
# The aspects of the questions about a failed check or a doubted figure.
_FIGURE_ASPECTS: Final = (
    Aspect.MISMATCH,
    Aspect.DOUBT,
    Aspect.CELL,
    Aspect.ROW,
    Aspect.SUBTOTALS,
    Aspect.MONEY_COLUMNS,
    Aspect.STORED_FIGURES,
)
_MAX_CHECKS: Final = 20
_SHOWN_DECIMALS: Final = 4


def is_account_question(question: InterpretationQuestion, interpretation: Interpretation) -> bool:
    """Return whether the account asks a question, which is so for all that concern the numbers."""
    choice = question.choice
    if choice.aspect is Aspect.COLUMN:
        return any(column.choice.key == choice.key for column in interpretation.account)
    return choice.aspect is Aspect.MONEY_UNIT or choice.aspect in _FIGURE_ASPECTS


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountControl:
    """One control of the account. It sets the same choice on every sheet that shares its layout."""

    field: ChoiceField
    """The field of the first choice. Its `entry` is the selected value, which is empty while a question is open."""
    keys: Sequence[str]
    question: InterpretationQuestion | None
    note: str
    answers: Sequence[tuple[str, str, str]]
    """The value, the label and the result of each likely answer."""

    @property
    def name(self) -> str:
        """The name of the HTML control."""
        return ANSWER_PREFIX + self.keys[0]

    @property
    def other_name(self) -> str:
        """The name of the control for an answer that is not among the likely ones."""
        return OTHER_ANSWER_PREFIX + self.keys[0]

    @property
    def other_options(self) -> Mapping[str, str]:
        """The options that are not among the likely answers."""
        likely = {value for value, _label, _result in self.answers}
        return {value: label for value, label in self.field.options.items() if value not in likely}


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountRow:
    """A column of numbers, or a run of columns with one year each."""

    letters: str
    heading: str
    sheets: str
    """The names of its sheets, if the account covers several."""
    amount: Decimal
    fate: Fate
    meaning: str
    control: AccountControl
    is_run: bool = False

    @property
    def sum(self) -> str:
        """The formatted sum."""
        return format_figure(round(self.amount, _SHOWN_DECIMALS).normalize())

    @property
    def has_control(self) -> bool:
        """Whether the user chooses the meaning here. The sheet has the controls of the other columns."""
        return bool(self.control.question) or not (self.is_run or self.fate in (Fate.CODE, Fate.DERIVED))


@dataclass(frozen=True)
class AccountForm:
    """The account of one reading."""

    fields: ChoiceFields
    standing: LayoutStanding
    further_meanings: Sequence[str] = ()
    is_requested: bool = False
    """Whether the user has asked to change a known layout."""

    @property
    def is_brief(self) -> bool:
        """Whether the layout is known, so that the account only lists the sums."""
        return self.standing.is_known and not self.is_requested

    @property
    def is_open(self) -> bool:
        """Whether a question awaits its answer."""
        return bool(self._questions)

    @property
    def is_unit_open(self) -> bool:
        """Whether a unit of money is in question, so that totals and warnings about amounts mean nothing yet."""
        return any(unit.question for unit in self.units)

    @property
    def proposes_budget(self) -> bool:
        """Whether another column is selected as the budget than the one from which the records were read."""
        return bool(self._proposed_budgets)

    @property
    def records(self) -> str:
        """The number of records, such as `12 projects`."""
        return describe_figures(self.fields.kind, self.fields.interpretation.outcome.count, None)

    @cached_property
    def rows(self) -> list[AccountRow]:
        """The columns of numbers. Those that are alike on several sheets are added up."""
        groups: defaultdict[Hashable, list[AccountColumn]] = defaultdict(list)
        for column in self.fields.interpretation.account:
            choice = column.choice
            groups[choice.subject, column.heading, column.fate, column.formula, *self._state(choice)].append(column)
        runs: list[list[AccountRow]] = []
        for row in map(self._row, groups.values()):
            if runs and _continues_years(runs[-1][-1], row):
                runs[-1].append(row)
            else:
                runs.append([row])
        return [_joined(run) if run[1:] else run[0] for run in runs]

    @cached_property
    def units(self) -> list[AccountControl]:
        """The units of money. There is only one, unless sheets or columns differ."""
        groups: defaultdict[Hashable, list[InterpretationChoice]] = defaultdict(list)
        for choice in self.fields.interpretation.choices:
            if choice.aspect is Aspect.MONEY_UNIT:
                groups[_is_proven(choice), *self._state(choice)].append(choice)
        return [self._control(choices) for choices in groups.values()]

    @cached_property
    def checks(self) -> list[AccountControl]:
        """The first questions about failed checks and doubted figures."""
        questions = [question for question in self._questions.values() if question.choice.aspect in _FIGURE_ASPECTS]
        return [self._control([question.choice]) for question in questions[:_MAX_CHECKS]]

    def corrections(self, check: AccountControl) -> list[AccountControl | None]:
        """Return the control that corrects each listed row of a doubt, for the rows that have one."""
        findings = check.question.findings[:MAX_DESCRIBED_ROWS] if check.question else ()
        return [self._correction(choice) if choice else None for choice in map(correction_of, findings)]

    @property
    def layout_controls(self) -> list[AccountControl]:
        """The controls that change how the file is read: those of the columns, the units and the doubtful rows."""
        corrections = (control for check in self.checks for control in self.corrections(check) if control)
        return [*(row.control for row in self.rows if row.has_control), *self.units, *corrections]

    @property
    def unit_names(self) -> str:
        """The units of money in words."""
        return ", ".join(dict.fromkeys(unit.field.text.lower() for unit in self.units))

    @property
    def is_unit_remembered(self) -> bool:
        """Whether a unit of money rests only on the office's confirmation, so that the button must name it."""
        return self.is_brief and not all(_is_proven(unit.field.choice) for unit in self.units)

    @property
    def errors(self) -> list[FormError]:
        """The entries of the error summary."""
        fields = (control.field for control in (*self.layout_controls, *self.checks))
        return [FormError(field.id, field.error) for field in fields if field.error]

    @cached_property
    def _questions(self) -> dict[str, InterpretationQuestion]:
        return {question.choice.key: question for question in self.fields.interpretation.questions}

    @cached_property
    def _has_several_sheets(self) -> bool:
        return len({column.choice.sheet for column in self.fields.interpretation.account}) > 1

    def _state(self, choice: InterpretationChoice) -> tuple[str, str]:
        question = self._questions.get(choice.key)
        return choice.value, question.reason if question else ""

    def _row(self, columns: Sequence[AccountColumn]) -> AccountRow:
        first = columns[0]
        control = self._control([column.choice for column in columns], first.meanings)
        meaning = control.field.text
        if first.fate is Fate.DERIVED:
            meaning = _("Not needed: it equals %(formula)s.", formula=first.formula.replace(" - ", " − "))
        elif first.fate is Fate.CODE and first.choice.value == IGNORE:
            meaning = _("Not needed: it holds codes, years or running numbers.")
        if first.choice.key in self.standing.new_columns and not control.note:
            control = replace(control, note=_("This column holds numbers for the first time."))
        return AccountRow(
            letters=first.choice.subject.rstrip(digits),
            heading=first.heading,
            sheets=_listed(column.choice.sheet or "" for column in columns) if self._has_several_sheets else "",
            amount=sum((column.sum for column in columns), Decimal(0)),
            fate=first.fate,
            meaning=meaning,
            control=control,
        )

    def _control(self, choices: Sequence[InterpretationChoice], meanings: Sequence[str] = ()) -> AccountControl:
        question = self._questions.get(choices[0].key)
        choice = question.choice if question else choices[0]
        field = self.fields.field_for(choice)
        if choice.aspect is Aspect.COLUMN:
            further = {value: value_label(choice.aspect, value, self.fields.kind) for value in self.further_meanings}
            field = replace(field, options={**field.options, **further})
            meanings = [value for value in (*meanings, *further) if value in field.options]
        entries = self.fields.submitted.entries if self.fields.submitted else {}
        entry = entries.get(ANSWER_PREFIX + choice.key, self._proposal(choice))
        return AccountControl(
            field=replace(field, id=f"account-{field.id}", entry=entry),
            keys=list(dict.fromkeys(choice.key for choice in choices)),
            question=question,
            note=_note(question, self.fields.kind) if question else "",
            answers=self._answers(choice, meanings),
        )

    def _correction(self, choice: InterpretationChoice) -> AccountControl:
        """Return an empty control. That of a row has one answer, which is the role to give it."""
        answers = (
            [(choice.value, value_label(choice.aspect, choice.value, self.fields.kind), "")] if choice.value else []
        )
        field = self.fields.field_for(replace(choice, value=""))
        entries = self.fields.submitted.entries if self.fields.submitted else {}
        field = replace(field, id=f"account-{field.id}", entry=entries.get(ANSWER_PREFIX + choice.key, ""))
        return AccountControl(field=field, keys=[choice.key], question=None, note="", answers=answers)

    def _proposal(self, choice: InterpretationChoice) -> str:
        """Return the selected value. Of all questions, only that about a budget has arithmetic to propose one."""
        if question := self._questions.get(choice.key):
            return choice.value if question.reason == OTHER_BUDGET else ""
        return IGNORE if (choice.sheet, choice.value) in self._proposed_budgets else choice.value

    @cached_property
    def _proposed_budgets(self) -> set[tuple[str | None, str]]:
        choices = (question.choice for question in self._questions.values() if question.reason == OTHER_BUDGET)
        return {(choice.sheet, choice.value) for choice in choices}

    def _answers(self, choice: InterpretationChoice, meanings: Sequence[str]) -> list[tuple[str, str, str]]:
        question = self._questions.get(choice.key)
        if choice.aspect is Aspect.COLUMN:
            proposed = [value for value, _label, _result in self.fields.likely_answers(question)] if question else []
            values = [*(value for value in (*proposed, *meanings, choice.value) if value != IGNORE), IGNORE]
        elif question:
            return self.fields.likely_answers(question)
        else:
            values = [*(choice.options or ALLOWED_VALUES[choice.aspect]), choice.value]
        return [(value, value_label(choice.aspect, value, self.fields.kind), "") for value in dict.fromkeys(values)]


def _note(question: InterpretationQuestion, kind: str) -> str:
    """Return the wording of a question. One about a column need not repeat what its row shows."""
    if question.reason == UNEXPLAINED_COLUMN:
        return str(_("We do not know this heading."))
    if question.reason == OTHER_BUDGET:
        return str(_("Your balance in column %(balance)s starts from this column.", balance=question.facts["balance"]))
    return question_text(question, kind)


def _is_proven(unit: InterpretationChoice) -> bool:
    return unit.origin in (ChoiceOrigin.FILE, ChoiceOrigin.CHECKED)


def _year_of(row: AccountRow) -> str:
    """Return the year of a column that is imported without any remark, or else an empty string."""
    value = row.control.field.choice.value
    is_plain = row.fate is Fate.IMPORTED and not row.control.note and not row.control.field.is_chosen
    return value.removeprefix(YEAR_FIELD_PREFIX) if is_plain and value.startswith(YEAR_FIELD_PREFIX) else ""


def _continues_years(previous: AccountRow, row: AccountRow) -> bool:
    if not (_year_of(previous) and _year_of(row)) or previous.sheets != row.sheets:
        return False
    return abs(int(_year_of(row)) - int(_year_of(previous))) == 1


def _joined(run: Sequence[AccountRow]) -> AccountRow:
    first, last = run[0], run[-1]
    return replace(
        first,
        letters=f"{first.letters}–{last.letters}",
        heading=f"{first.heading} … {last.heading}",
        amount=sum((row.amount for row in run), Decimal(0)),
        meaning=_("%(first)s to %(last)s", first=first.meaning, last=last.meaning),
        is_run=True,
    )


def _listed(names: Iterable[str]) -> str:
    first, *others = dict.fromkeys(names)
    return f"{first} … {others[-1]}" if others[1:] else ", ".join([first, *others])
