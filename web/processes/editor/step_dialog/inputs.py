"""The step dialog's form. Its template draws the inputs, and its script shows an error at the input of that name."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.inputs import Action, ByKey, Code, Flag
from saanphaen.web.core.record_forms import Choice, Form, Lines, LongText, Text
from saanphaen.web.core.record_forms.field_set import Submission
from saanphaen.web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
from saanphaen.web.processes.roles import describe_role_error
from saanphaen.workflows.core.calendar.durations import CALENDAR, MONTHS, WORKING, read_duration, read_months
from saanphaen.workflows.core.calendar.late_choice import LAPSE, LateAction, LateChoice, read_late_choice
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import BAHT, parse_number
from saanphaen.workflows.organization.positions.role_names import RoleNameTaken
from saanphaen.workflows.organization.staffing.added_roles import RoleInvalid
from saanphaen.workflows.processes.step_edits import (
    MAX_CONDITIONS,
    MAX_DAYS,
    MAX_NAME,
    MAX_NOTICE,
    MAX_ROLES,
    MAX_UNIT_DUES,
    Condition,
    NewStep,
    StepConditionRefused,
    UnitDue,
)

_MAX_LIST_LENGTH: Final = 10_000  # characters
_MAX_MONTHS: Final = 36
_ROW_INPUT: Final = re.compile(r"(\d{1,3})\.\w+")
# The input of a row at which the domain's refusal of that row is shown.
_MAIN_COLUMNS: Final = {"only_if": "values", "unit_dues": "units"}
# The attributes of `NewStep` that each setting of the dialog covers.
_ATTRIBUTES: Final = {
    "name": ("name",),
    "role": ("role", "other_roles"),
    "everyone": ("everyone",),
    "allow_requester": ("allow_requester",),
    "only_if": ("only_if",),
    "due": ("due", "unit_dues"),
    "if_late": ("if_late",),
    "return_to": ("return_to",),
    "notice": ("notice",),
}


class StepRequest(Action):
    """What the editor asks for, and at which step."""

    act = Code()
    step = Code()
    preview = Flag()  # Only describe the step.
    store = Flag()  # Edit the stored draft instead of a diagram that comes with the request.


class StepForm(Form):
    """The settings of a step. The inputs of its rows are named `<list>.<row>.<column>`."""

    name = Text(_l("Name"), limit=MAX_NAME, required=False)
    kind = Choice(_l("Type of step"), {code: code for code in ("approval", "task", "notify")}, required=False)
    who = Choice(_l("How many roles"), {code: code for code in ("one", "any", "all")}, required=False)
    role = Text(_l("Role"), limit=MAX_NAME, required=False)
    other_roles = Lines(_l("Another role"), limit=_MAX_LIST_LENGTH, required=False)
    name_th = Text(_l("Role name in Thai"), limit=MAX_NAME, required=False)
    name_en = Text(_l("In English (optional)"), limit=MAX_NAME, required=False)
    level = Text(_l("Where the role exists"), limit=MAX_NAME, required=False)
    notice = LongText(_l("Message"), limit=MAX_NOTICE, required=False, hide='=kind != "notify"')
    due = Text(_l("Number of days"), limit=MAX_NAME, required=False)
    due_kind = Text(_l("Due"), limit=MAX_NAME, required=False)
    if_late = Choice(_l("If it is late"), {code: code for code in ("tell", "pass", "lapse")}, required=False)
    late_role = Text(_l("Who is told if it is late"), limit=MAX_NAME, required=False)
    return_to = Text(_l("Returned work goes to"), limit=MAX_NAME, required=False)
    requester = Code()
    condition_inputs = ByKey("only_if.")
    unit_due_inputs = ByKey("unit_dues.")

    def __init__(self, choices: StepChoices, *, is_preview: bool = False) -> None:
        super().__init__()
        self._choices = choices
        self._is_preview = is_preview
        self._settings = choices.initial
        self._condition_rows = _row_names("only_if", self.condition_inputs)[: MAX_CONDITIONS + 1]
        self._unit_due_rows = _row_names("unit_dues", self.unit_due_inputs)[: MAX_UNIT_DUES + 1]
        for row in self._condition_rows:
            self.add(f"{row}.subject", Choice(_("Value"), {name: name for name in choices.subjects}, required=False))
            self.add(f"{row}.operator", Text(_("Comparison"), limit=MAX_NAME, required=False))
            self.add(f"{row}.values", Lines(_("Compared with"), limit=_MAX_LIST_LENGTH, required=False))
        for row in self._unit_due_rows:
            self.add(f"{row}.units", Lines(_("In which unit"), limit=_MAX_LIST_LENGTH, required=False))
            self.add(f"{row}.due", Text(_("Number of days"), limit=MAX_NAME, required=False))
            self.add(f"{row}.due_kind", Text(_("Due"), limit=MAX_NAME, required=False))

    @property
    def input_errors(self) -> list[tuple[str, str]]:
        """The name and message of each input that has an error. The name is empty if the error concerns none."""
        errors = [(control.field.key, control.error) for control in self.bound.walk() if control.error]
        return errors or [("", self.errors[0].message)]

    @property
    def first_message(self) -> str:
        """The message of the first error."""
        return self.input_errors[0][1]

    def settings(self, *, new_role: str = NEW_ROLE) -> NewStep:
        """Return the settings of a valid form. `new_role` is the code of the role that the user has added."""
        role, *other_roles = (new_role if code == NEW_ROLE else code for code in self._settings.roles)
        return replace(self._settings, role=role, other_roles=tuple(other_roles))

    @override
    def submission(self) -> Submission:
        """Join the inputs that share a name, such as the lists of several roles, into lines."""
        submission = super().submission()
        lists = (key for key, field in self.fields.items() if isinstance(field, Lines))
        return submission | {key: ["\n".join(submission.get(key, ()))] for key in lists}

    @override
    def check(self, _read: Reading, /) -> None:
        """Read the settings. Those that the dialog cannot edit keep their values."""
        choices = self._choices
        if not self._is_preview:  # The dialog describes a step before it is complete.
            self._check_complete()
        if "{{" in self.notice:
            self.add_error("notice", _("A notice is sent as typed and cannot include answers. Remove the braces."))
        step = NewStep(
            name=choices.initial.name if self.name == choices.shown_name else self.name,
            role=self.role,
            other_roles=self._read_other_roles(),
            everyone=self.who == "all" and self.kind != "notify",
            approval=self.kind == "approval",
            allow_requester=self.requester == "allowed",
            only_if=tuple(map(self._read_condition, self._condition_rows)),
            due=self._read_due("due"),
            unit_dues=tuple(map(self._read_unit_due, self._unit_due_rows)),
            if_late=self._read_late_choice(),
            return_to=self.return_to,
            notice=self.notice if self.kind == "notify" else None,
        )
        kept = (name for setting, names in _ATTRIBUTES.items() if not choices.can_edit(setting) for name in names)
        self._settings = replace(step, **{name: getattr(choices.initial, name) for name in kept})

    @override
    def show_refusal(self, error: DomainError) -> None:
        field = str(error.facts.get("field", ""))
        if isinstance(error, RoleInvalid | RoleNameTaken):
            self.add_error(field, describe_role_error(error))
        elif field in _MAIN_COLUMNS:
            self.add_error(f"{field}.{error.facts.get('row', 0)}.{_MAIN_COLUMNS[field]}", _(error.user_message))
        else:
            super().show_refusal(error)

    def _check_complete(self) -> None:
        """Report what is missing. A required field would stop the validation before the other settings are read."""
        if not self.name:
            self.add_error("name", _("Enter the name of the step."))
        if self._choices.is_new and not (self.role or self._choices.current_assignee):
            self.add_error("role", _("Choose a role from the list."))
        if self.kind == "notify" and not self.notice:
            self.add_error("notice", _("Enter the message."))

    def _read_other_roles(self) -> tuple[str, ...]:
        if self.who not in {"any", "all"}:
            return ()
        if not self.role:
            self.add_error("role", _("Choose a role from the list."))
        if not 0 < len(self.other_roles) < MAX_ROLES:
            self.add_error("other_roles", _("Choose from 2 to %(number)s roles.", number=MAX_ROLES))
        return self.other_roles

    def _read_condition(self, row: str) -> Condition:
        subject = self._choices.subjects.get(self.values[f"{row}.subject"])
        operator = self.values[f"{row}.operator"]
        field = f"{row}.values"
        if subject is None:
            self.add_error(f"{row}.subject", _("Choose what is compared."))
            return Condition("", operator, ())
        if operator not in subject.operators:
            self.add_error(f"{row}.operator", _(StepConditionRefused.user_message))
        if not self.values[field]:
            self.add_error(field, _("Say what it is compared with."))
        values = (self._read_value(text, subject.kind, field) for text in self.values[field])
        return Condition(subject.name, operator, tuple(dict.fromkeys(values)))

    def _read_value(self, text: str, kind: str, field: str) -> str:
        if kind == "number":
            if (number := parse_number(text, BAHT)) is not None:
                return f"{number:f}"
            self.add_error(field, _("Enter a number, such as 250,000 or 100 million."))
        elif kind == "date":
            if day := read_date(text):
                return day.isoformat()
            self.add_error(field, _("Enter a date with its day, month and year."))
        return text

    def _read_unit_due(self, row: str) -> UnitDue:
        units = tuple(dict.fromkeys(self.values[f"{row}.units"]))
        if not units or not self._choices.units.keys() >= set(units):
            self.add_error(f"{row}.units", _("Choose the units that get this due date."))
        return UnitDue(units, self._read_due(f"{row}.due"))

    def _read_late_choice(self) -> LateChoice:
        if self.if_late == LateAction.LAPSE:
            return LAPSE
        if self.if_late == LateAction.PASS and not self.late_role:
            self.add_error("late_role", _("Choose a role from the list."))
        return read_late_choice(f"{self.if_late}:{self.late_role}")

    def _read_due(self, field: str) -> str:
        """Return `<kind>:<number>` for a period, in the unit that was typed. Other options are due dates already."""
        kind: str = self.values[f"{field}_kind"]
        if kind not in {WORKING, CALENDAR, MONTHS}:
            return kind
        typed = self.values[field]
        duration = read_duration(typed, exact=True)
        months = read_months(typed) if kind == MONTHS or duration is None else None
        if months is not None and 1 <= months <= _MAX_MONTHS:
            return f"{MONTHS}:{months}"
        if months is None and duration is not None and 1 <= duration.days <= MAX_DAYS:
            return f"{duration.kind or (CALENDAR if kind == MONTHS else kind)}:{duration.days}"
        if kind == MONTHS or (duration is None and read_duration(typed)):
            self.add_error(field, _("Enter a whole number of months from 1 to %(number)s.", number=_MAX_MONTHS))
        else:
            self.add_error(field, _("Enter a number of days from 1 to %(number)s.", number=MAX_DAYS))
        return ""


def _row_names(list_name: str, inputs: Mapping[str, str]) -> list[str]:
    """Return the prefixes of the rows that were sent, such as `only_if.0`."""
    matches = filter(None, map(_ROW_INPUT.fullmatch, inputs))
    return list(dict.fromkeys(f"{list_name}.{match[1]}" for match in matches))
