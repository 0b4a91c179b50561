"""Task forms: the stored form-js schema, read, shown as accessible HTML, and checked on the server."""

from __future__ import annotations

from web.task_forms.binding import TaskForm
from web.task_forms.bound import BoundForm, Control, FormError
from web.task_forms.descriptions import DifferentLine, differing, told
from web.task_forms.reader import parse_form
from web.task_forms.records import Hits, Records
from web.task_forms.schema import Field, FieldType, FormSchemaError, Option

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
