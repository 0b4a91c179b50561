"""Requires an explicit yes or no to the question whether the substance of a plan has changed.

A plan whose substance has changed must go through consultation again.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.task_forms.schema import Field, FieldType, FormSchema, Option

SUBSTANCE: Final = "substance_changed"


def with_substance_question(schema: FormSchema) -> FormSchema:
    """Replace the checkbox of a stored form, because overlooking it would skip the consultation."""
    if not any(field.key == SUBSTANCE for field in schema.walk()):
        return schema
    return replace(schema, fields=tuple(map(_as_question, schema.fields)))


def _as_question(field: Field) -> Field:
    if field.type is FieldType.GROUP:
        return replace(field, children=tuple(map(_as_question, field.children)))
    # A required checkbox must be ticked, so it cannot be overlooked.
    if field.key != SUBSTANCE or field.type is not FieldType.CHECKBOX or field.required or not field.has_value:
        return field
    options = (Option(str(_("yes")), value=True), Option(str(_("no")), value=False))
    return replace(field, type=FieldType.RADIO, options=options, required=True, is_declaration=True)
