"""Reads the step dialog's inputs as the settings of a step, and says at which input a refusal belongs."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from typing_extensions import override
from werkzeug.datastructures import MultiDict

from web.core.inputs import Action, Code, Flag, Input, Many
from web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
from workflows.core.calendar.durations import read_duration
from workflows.core.typed_values.dates import read_date
from workflows.core.typed_values.numbers import BAHT, parse_number
from workflows.processes.step_edits import (
    MAX_DAYS,
    MAX_NAME,
    MAX_NOTICE,
    MAX_ROLES,
    Condition,
    NewStep,
    StepEditRefused,
    UnitDue,
)

Row = Mapping[str, Sequence[str]]
# The attributes of `NewStep` that each setting of the dialog covers.
_ATTRIBUTES: Final = {
    "name": ("name",),
    "role": ("role", "other_roles"),
    "everyone": ("everyone",),
    "allow_requester": ("allow_requester",),
    "only_if": ("only_if",),
    "due": ("due", "unit_dues"),
    "return_to": ("return_to",),
    "notice": ("notice",),
}


class InputRefused(Exception):
    """An input of the dialog cannot be used. `field` is its name, and `message` tells the user what to do."""

    def __init__(self, field: str, message: str) -> None:
        super().__init__(message)
        self.field = field
        self.message = message


class _Rows(Input[list[Row]]):
    """Repeated groups of inputs, which are named `<name>.<row>.<column>`."""

    @override
    def read(self, sent: MultiDict[str, str]) -> list[Row]:
        rows: dict[str, dict[str, list[str]]] = {}
        for name, values in sent.lists():
            if name.startswith(f"{self.name}."):
                row, _dot, column = name.rpartition(".")
                rows.setdefault(row, {})[column] = values
        return list(rows.values())


class StepEdit(Action):
    """The step to insert, change or remove. The dialog stays open and shows a refusal at its field."""

    act = Code()
    step = Code()
    preview = Flag()  # Only describe the step.
    store = Flag()  # Edit the stored draft instead of a diagram that comes with the request.
    name = Code()
    kind = Code()
    who = Code()
    role = Code()
    other_roles = Many(str)
    requester = Code()
    only_if = _Rows()
    due = Code()
    due_kind = Code()
    unit_dues = _Rows()
    return_to = Code()
    notice = Code()
    name_th = Code()
    name_en = Code()
    level = Code()

    @property
    def roles(self) -> list[str]:
        """The chosen role codes."""
        return [self.role, *self.other_roles] if self._has_several_roles else [self.role]

    @property
    def _has_several_roles(self) -> bool:
        return self.who in {"any", "all"}

    def to_step(self, choices: StepChoices, *, new_role: str = NEW_ROLE) -> NewStep:
        """Return the chosen settings. `new_role` is the code of the role that the user added.

        Raises:
            InputRefused: An input is missing or unreadable.
        """
        role, *other_roles = (new_role if code == NEW_ROLE else code for code in self.roles)
        if self._has_several_roles and not role:
            raise InputRefused("role", _("Choose a role from the list."))
        if self._has_several_roles and not (other_roles and all(other_roles)):
            raise InputRefused("other_roles", _("Choose at least two roles, and leave none of them empty."))
        if self.kind == "notify" and "{{" in self.notice:
            raise InputRefused("notice", _("A notice is sent as typed and cannot include answers. Remove the braces."))
        step = NewStep(
            name=self.name,
            role=role,
            other_roles=tuple(other_roles),
            everyone=self.who == "all" and self.kind != "notify",
            approval=self.kind == "approval",
            allow_requester=self.requester == "allowed",
            only_if=tuple(_read_condition(row, number, choices) for number, row in enumerate(self.only_if)),
            due=_read_due(self.due_kind, self.due, "due"),
            unit_dues=tuple(_read_unit_due(row, number, choices) for number, row in enumerate(self.unit_dues)),
            return_to=self.return_to,
            notice=self.notice.replace("\r\n", "\n") if self.kind == "notify" else None,
        )
        kept = (name for setting, names in _ATTRIBUTES.items() if not choices.can_edit(setting) for name in names)
        return replace(step, **{name: getattr(choices.initial, name) for name in kept})


def explain_refusal(error: StepEditRefused) -> InputRefused:
    """Return the input and the message for a setting that the domain has refused."""
    field = str(error.facts.get("field", ""))
    messages = {
        "name": _("Enter a name of at most %(number)s characters.", number=MAX_NAME),
        "role": _("Choose a role from the list. A step can have at most %(number)s roles.", number=MAX_ROLES),
        "due": _days_message(),
        "return_to": _("Work cannot be returned to this step. Choose another one."),
        "only_if": _("This condition cannot be used here. Change or remove it."),
        "unit_dues": _("Give each unit only one due date."),
        "notice": _("Enter a message of at most %(number)s characters.", number=MAX_NOTICE),
    }
    column = {"only_if": "values", "unit_dues": "units"}.get(field)
    name = f"{field}.{error.facts.get('row', 0)}.{column}" if column else field
    return InputRefused(name, messages.get(field) or _(error.user_message))


def _first(row: Row, column: str) -> str:
    return next(iter(row.get(column, ())), "")


def _read_condition(row: Row, number: int, choices: StepChoices) -> Condition:
    subject = choices.subjects.get(_first(row, "subject"))
    if subject is None:
        raise InputRefused(f"only_if.{number}.subject", _("Choose what is compared."))
    operator = _first(row, "operator")
    if operator not in subject.operators:
        raise InputRefused(f"only_if.{number}.operator", _("This condition cannot be used here. Change or remove it."))
    field = f"only_if.{number}.values"
    values = [_read_value(text.strip(), subject.kind, field) for text in row.get("values", ()) if text.strip()]
    if not values:
        raise InputRefused(field, _("Say what it is compared with."))
    return Condition(subject.name, operator, tuple(dict.fromkeys(values)))


def _read_value(text: str, kind: str, field: str) -> str:
    if kind == "number":
        number = parse_number(text, BAHT)
        if number is None:
            raise InputRefused(field, _("Enter a number, such as 250,000 or 100 million."))
        return f"{number:f}"
    if kind == "date":
        day = read_date(text)
        if day is None:
            raise InputRefused(field, _("Enter a date with its day, month and year."))
        return day.isoformat()
    return text


def _read_unit_due(row: Row, number: int, choices: StepChoices) -> UnitDue:
    units = tuple(dict.fromkeys(filter(None, row.get("units", ()))))
    if not units or not choices.units.keys() >= set(units):
        raise InputRefused(f"unit_dues.{number}.units", _("Choose the units that get this due date."))
    return UnitDue(units, _read_due(_first(row, "due_kind"), _first(row, "due"), f"unit_dues.{number}.due"))


def _read_due(kind: str, typed_days: str, field: str) -> str:
    """Return `<kind>:<days>` for a period. Every other option of the list is already a due date."""
    if kind not in {"working-days", "calendar-days"}:
        return kind
    duration = read_duration(typed_days)
    if duration is None or not 1 <= duration.days <= MAX_DAYS:
        raise InputRefused(field, _days_message())
    return f"{duration.kind or kind}:{duration.days}"


def _days_message() -> str:
    return str(_("Enter a number of days from 1 to %(number)s.", number=MAX_DAYS))
