"""Parses stored form-js schemas, renders them as accessible HTML and validates answers on the server."""

from __future__ import annotations

from saanphaen.web.core.task_forms.binding import TaskForm
from saanphaen.web.core.task_forms.bound_form import BoundForm, Control, FormError
from saanphaen.web.core.task_forms.descriptions import DifferentLine, differing, told
from saanphaen.web.core.task_forms.record_search import Hits, Records
from saanphaen.web.core.task_forms.schema import Field, FieldType, FormSchemaError, Option
from saanphaen.web.core.task_forms.schema_reader import parse_form

__all__ = [
    "BoundForm",
    "Control",
    "DifferentLine",
    "Field",
    "FieldType",
    "FormError",
    "FormSchemaError",
    "Hits",
    "Option",
    "Records",
    "TaskForm",
    "differing",
    "parse_form",
    "told",
]
