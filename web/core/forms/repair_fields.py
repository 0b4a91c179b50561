"""Reads and validates the form in which an administrator corrects a variable of a process instance."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final
from unicodedata import category

from flask import request
from flask_babel import gettext as _

from saanphaen.web.core.composition import evaluate_typed_feel
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.task_forms.process_variables import UnreadableValue, ValueKind, Variable, read_value
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH

MAX_NAME_LENGTH: Final = 200


@dataclass(slots=True, kw_only=True)
class TypedRepair:
    """The input of a repair form, with its validation errors.

    The administrator either picks an existing value to correct, or types a variable's name, kind and value.
    """

    entry: str = ""  # the path of the picked value; if empty, `name`, `kind` and `value` are used
    answers: Mapping[str, Sequence[str]] | None = None  # all fields of forms, as typed
    picked: Mapping[str, object] = field(default_factory=dict)  # the variable that has the picked value
    name: str = ""
    kind: str = ValueKind.TEXT
    value: str = ""
    reason: str = ""
    # `value` after parsing
    parsed_value: object = None
    errors: list[FormError] = field(default_factory=list)

    @property
    def changes(self) -> dict[str, object]:
        """The variable that is corrected, with its new value."""
        return dict(self.picked) or ({self.name: self.parsed_value} if self.name else {})

    def error_of(self, html_id: str) -> str:
        """Return the error message of a field, or an empty string."""
        return next((error.message for error in self.errors if error.html_id == html_id), "")

    def refuse(self, html_id: str, message: str) -> None:
        """Record an error for a field."""
        self.errors.append(FormError(html_id, message))

    def load_from_request(self) -> None:
        """Copy the input from the submitted form."""
        form = request.form
        self.entry = form.get("entry", "")
        self.answers = form.to_dict(flat=False)
        self.name = form.get("name", "").strip()
        self.kind = form.get("kind", "")
        self.value = form.get("value", "")
        self.reason = form.get("reason", "").strip()

    def check_entry(self) -> None:
        """Parse the value, and record any errors in the name, kind and value."""
        if not self.name or len(self.name) > MAX_NAME_LENGTH:
            self.refuse("name", _("Enter the name of the value to correct."))
        if self.kind not in set(ValueKind):
            self.refuse("kind", _("Choose what kind of value it is."))
            return
        try:
            self.parsed_value = read_value(self.kind, self.value, evaluate_typed_feel)
        except UnreadableValue as error:
            self.refuse("value", str(error))

    def check_reason(self) -> None:
        """Record an error if the reason is missing or too long."""
        if problem := reason_problem(self.reason):
            self.refuse("reason", problem)

    def prefill_value(self, variables: list[Variable]) -> None:
        """Prefill the current value of the named variable if the user has not typed a value yet."""
        chosen = next((variable for variable in variables if variable.name == self.name), None)
        if chosen is not None and not self.errors and not self.value:
            self.kind = chosen.kind
            self.value = chosen.typed


def has_words(typed: str) -> bool:
    """Return whether a text contains words. A dash, a number or a single letter does not count."""
    return any(char.isalpha() for char in typed) and sum(category(char)[0] in "LMN" for char in typed) > 1


def reason_problem(reason: str) -> str:
    """Validate a reason that stays on record. Return an error message, or an empty string."""
    if not has_words(reason):
        return str(_("Enter a reason. It stays on record."))
    if len(reason) > MAX_REASON_LENGTH:
        return str(_("The reason is longer than 5,000 characters: shorten it."))
    return ""
