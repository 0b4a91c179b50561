"""Declared forms: `Form` creates or acts, and `EditForm` changes a record without overwriting a colleague's work.

The recipe `docs/recipes/add-a-form.md` shows how to declare a form, handle it in a view and render it.
"""

from __future__ import annotations

from saanphaen.web.core.record_forms.days import Day, PastDay, PlannedDay, TypedDay
from saanphaen.web.core.record_forms.edit_form import EditForm, conflict_message
from saanphaen.web.core.record_forms.field_set import FieldSet, FormField, Group, Rows
from saanphaen.web.core.record_forms.fields import (
    Checkbox,
    Checklist,
    Choice,
    Lines,
    LongText,
    Money,
    Number,
    Password,
    Search,
    Text,
    TimeOfDay,
    WholeNumber,
)
from saanphaen.web.core.record_forms.form import FilterForm, Form, Saved
from saanphaen.web.core.record_forms.parameters import Hidden, RowId
from saanphaen.web.core.record_forms.uploads import FileField, Upload

__all__ = [
    "Checkbox",
    "Checklist",
    "Choice",
    "Day",
    "EditForm",
    "FieldSet",
    "FileField",
    "FilterForm",
    "Form",
    "FormField",
    "Group",
    "Hidden",
    "Lines",
    "LongText",
    "Money",
    "Number",
    "Password",
    "PastDay",
    "PlannedDay",
    "RowId",
    "Rows",
    "Saved",
    "Search",
    "Text",
    "TimeOfDay",
    "TypedDay",
    "Upload",
    "WholeNumber",
    "conflict_message",
]
