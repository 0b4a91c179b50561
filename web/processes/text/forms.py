"""Reads the title and the field labels of a stored form."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from saanphaen.web.core.task_forms import Field, FieldType, FormSchemaError, parse_form
from saanphaen.web.core.text.translated_names import translated

_TECHNICAL_ID = re.compile(r"[\w.:-]*", re.ASCII)
_NON_INPUT_TYPES = frozenset({FieldType.TEXT, FieldType.GROUP})


def form_title(form_id: str, steps: Iterable[str]) -> str:
    """Return a form's ID as its title or, for a technical ID such as `plan-draft`, the names of its steps."""
    return (", ".join(steps) if _TECHNICAL_ID.fullmatch(form_id) else "") or form_id


def field_labels_by_key(content: bytes) -> dict[str, str]:
    """Return the labels of a form's fields by the names of their answers."""
    return {field.key: translated(field.label) or field.key for field in input_fields_in(content)}


def form_fields(content: bytes) -> list[str]:
    """Return the labels of a form's input fields, or nothing if the form cannot be read."""
    return [translated(field.label) for field in input_fields_in(content) if field.label]


def input_fields_in(content: bytes) -> Sequence[Field]:
    """Return a form's input fields, or nothing if the form cannot be read."""
    try:
        schema = parse_form(content)
    except FormSchemaError:
        return []
    return [field for field in schema.walk() if field.type not in _NON_INPUT_TYPES]
