"""Builds the editors' forms, whose fields depend on the step, condition or form field that is edited.

The editors merge and autosave the raw inputs themselves, so they work with the bound form instead of a `Form`.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.page_forms import add_control_error, page_form
from saanphaen.web.core.record_forms import Choice, Form, FormField, Group
from saanphaen.web.core.task_forms import BoundForm, TaskForm
from saanphaen.web.processes.text.choices import PickerOption

Fields = dict[str, FormField[Any]]


class _EditorForm(Form):
    name_prefix = "v:"


def editor_form(read: Reading, fields: Fields) -> TaskForm:
    """Return a form with these fields, by key."""
    form = _EditorForm()
    for key, field in fields.items():
        form.add(key, field)
    return page_form(read, form.schema)


def grouped(label: str, fields: Fields) -> Fields:
    """Put fields under one heading, and return them."""
    group = Group(label)
    for field in fields.values():
        field.group = group
    return fields


def picker(
    label: str, options: Sequence[PickerOption], current: object = "", *, hint: str = "", hide: str = ""
) -> Choice[str]:
    """Return an optional drop-down list, which also offers the present value if that is not among the options."""
    choices = {option["value"]: option["label"] for option in options}
    if current:
        choices.setdefault(str(current), str(current))
    return Choice(label, choices, required=False, hint=hint, hide=hide)


def refuse_setting(bound: BoundForm, key: str, message: str) -> None:
    """Show an error in the summary and beside the field with this key, or else the first field."""
    controls = [control for control in bound.walk() if control.field.has_value]
    add_control_error(bound, next((control for control in controls if control.field.key == key), controls[0]), message)
