"""A run keeps the forms with which it began; where those knew no limits of dates yet, today's hold."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache

from web.task_forms import FieldType, parse_form
from web.task_forms.date_limits import NOT_PAST
from web.task_forms.schema import Field, FormSchema
from workflows import definitions


@lru_cache(maxsize=256)  # a form never changes within its version
def schema_of(form_id: str, content: bytes) -> FormSchema:
    """Return a stored form; one with no limits of dates but form-js's own gets those of the shipped one of its name.

    Those that name a variable are left out: an older run may mean something else by it.

    Raises:
        FormSchemaError: The stored form cannot be shown.
    """
    stored = parse_form(content)
    dates = _dates(stored)
    is_older = dates and all(field.limits in {(), NOT_PAST} for field in dates)
    shipped = definitions.form(form_id) if is_older else None
    if shipped is None:
        return stored
    today = {field.key: field for field in _dates(parse_form(shipped))}
    return replace(stored, fields=tuple(_limited(field, today) for field in stored.fields))


def _dates(schema: FormSchema) -> list[Field]:
    """Return the date fields of a form, also those in the rows of its lists."""
    return [one for field in schema.walk() for one in (field, *field.children) if one.type is FieldType.DATETIME]


def _limited(field: Field, today: Mapping[str, Field]) -> Field:
    if field.type is not FieldType.DATETIME or field.key not in today:
        return replace(field, children=tuple(_limited(child, today) for child in field.children))
    limits = field.limits + tuple(one for one in today[field.key].limits if not one.day.startswith("="))
    return replace(field, limits=limits, tells_day_off=today[field.key].tells_day_off)
