"""Applies the current safeguards to older forms, because an instance keeps the forms it started with.

The safeguards come from the shipped form, which is the one in the present release. They limit dates, stop the
minutes of a consultation from being prefilled with the planned date and time, and count each invitee once.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Final

from saanphaen.web.core.forms.form_dates import CASE_STARTED, CHANGE_EARLIEST
from saanphaen.web.core.task_forms import FieldType, parse_form
from saanphaen.web.core.task_forms.date_limits import NOT_PAST
from saanphaen.web.core.task_forms.schema import Field, FormSchema
from saanphaen.workflows.processes import definitions

_MINUTES_FORM_ID: Final = "consultation-record"
_PREFILLED_FIELDS: Final = frozenset({("held_on", "=meeting.date"), ("began_at", "=meeting.time")})
"""The fields that older minutes prefilled from the invitation, with their sources."""
_SIGNING_FORM_ID: Final = "consultation-sign"
_ROW_COUNT: Final = b"{{count(meeting.invitations)}}"
_INVITEE_COUNT: Final = b"{{count(distinct values(meeting.invitations.name))}}"


@lru_cache(maxsize=256)  # a form never changes within its version
def upgraded_form_schema(form_id: str, content: bytes) -> FormSchema:
    """Return a stored form with the current date limits and without preset facts.

    Raises:
        FormSchemaError: The stored form cannot be shown.
    """
    if form_id == _SIGNING_FORM_ID:
        content = content.replace(_ROW_COUNT, _INVITEE_COUNT)
    stored = with_date_limits(form_id, parse_form(content))
    if form_id != _MINUTES_FORM_ID or (shipped := definitions.form(form_id)) is None:
        return stored
    current = {field.key: field for field in parse_form(shipped).walk()}
    return replace(stored, fields=tuple(_with_chairs(_without_presets(field, current)) for field in stored.fields))


def _with_chairs(field: Field) -> Field:
    """Suggest names from the registers for the chair field, in every version of the minutes."""
    return replace(field, attributes=(*field.attributes, ("list", "chairs"))) if field.key == "chair" else field


def _without_presets(field: Field, current: Mapping[str, Field]) -> Field:
    """Remove the preset date or time from a field, and add the "Mark all present" button.

    That button's column ignores the attendance status that older instances stored.
    """
    if (field.key, field.source) in _PREFILLED_FIELDS:
        return replace(field, source="")
    shipped = current.get(field.key)
    if shipped and (button := shipped.mark_all) and any(option.value == button.value for option in field.options):
        return replace(field, mark_all=field.mark_all or button)
    if shipped and field.type is FieldType.LIST:
        current = {child.key: child for child in shipped.children}
    return replace(field, children=tuple(_without_presets(child, current) for child in field.children))


def with_date_limits(form_id: str, stored: FormSchema) -> FormSchema:
    """Copy the shipped form's date limits to a stored form, unless an administrator has set limits in it.

    Limits that name a variable are left out, because an older instance may use that name for something else.
    """
    dates = _date_fields(stored)
    if not dates or (shipped := definitions.any_form(form_id)) is None:
        return stored
    shipped_fields = {field.key: field for field in _date_fields(parse_form(shipped))}
    if not all(_has_older_limits(field, shipped_fields.get(field.key)) for field in dates):
        return stored
    return replace(stored, fields=tuple(_with_shipped_limits(field, shipped_fields) for field in stored.fields))


def _has_older_limits(field: Field, shipped: Field | None) -> bool:
    """Return whether a field has only the built-in limits of form-js, or the shipped ones without the case's dates."""
    shipped_limits = shipped.limits if shipped else ()
    missing_days = {CASE_STARTED, CHANGE_EARLIEST} - {limit.day for limit in field.limits}
    earlier_limits = tuple(limit for limit in shipped_limits if limit.day not in missing_days)
    return field.limits in {(), NOT_PAST} or field.limits == earlier_limits != shipped_limits


def _date_fields(schema: FormSchema) -> list[Field]:
    """Return the date fields of a form, including those in the rows of its lists."""
    return [part for field in schema.walk() for part in (field, *field.children) if part.type is FieldType.DATETIME]


def _with_shipped_limits(field: Field, shipped_fields: Mapping[str, Field]) -> Field:
    if field.type is not FieldType.DATETIME or field.key not in shipped_fields:
        return replace(field, children=tuple(_with_shipped_limits(child, shipped_fields) for child in field.children))
    added = (limit for limit in shipped_fields[field.key].limits if not limit.day.startswith("="))
    limits = tuple(dict.fromkeys((*field.limits, *added)))
    return replace(field, limits=limits, tells_day_off=shipped_fields[field.key].tells_day_off)
