"""Edits the earliest and latest allowed dates of a date field, as rows in the field's settings form.

A limit is a reference `day` plus an offset in `days`. With `ask`, it only warns, and `say` is a custom message. Limits
are stored under the `saanphaen` key of the field's JSON.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.forms.form_dates import reference_date_descriptions
from saanphaen.web.core.record_forms import Checkbox, Choice, FieldSet, Rows, Text, WholeNumber
from saanphaen.web.core.task_forms.date_limits import EARLIEST, LATEST, MAX_OFFSET_DAYS, TODAY, Limit, read_limits
from saanphaen.web.processes.editor.forms.document import Component, FormDocument, PlacedComponent, extension_settings
from saanphaen.web.processes.editor.forms.field_keys import feel_name
from saanphaen.web.processes.editor.forms.field_types import answer_key_of, component_label

LIMITS: Final = "limits"
LimitRow = Mapping[str, Any]


class LimitFields(FieldSet):
    """One limit of a date."""

    side: Choice[str] = Choice(_l("The date is"), {EARLIEST: _l("not before"), LATEST: _l("not after")})
    day: Choice[str] = Choice(_l("Reference date"))
    days = WholeNumber(
        _l("Days after it (negative for before)"), required=False, within=range(-MAX_OFFSET_DAYS, MAX_OFFSET_DAYS + 1)
    )
    ask = Checkbox(_l("Warn only"))
    say = Text(_l("The rule in your own words"), limit=1000, required=False, folded=True)


def limits_field(document: FormDocument, part: PlacedComponent) -> Rows[LimitFields]:
    """Return the list field in which the user enters date limits."""
    row = LimitFields()
    row.change("day", choices=_reference_dates(document, part))
    hint = _("Anyone who enters another date sees the rule and the nearest allowed date.")
    rows = Rows(_("Earliest and latest day"), LimitFields, required=False, hint=hint)
    rows.fields = row.fields
    return rows


def limit_rows(component: Component) -> list[dict[str, Any]]:
    """Return the limits of a field as rows."""
    return [
        {
            "side": limit.side,
            "day": limit.day,
            "days": limit.days or None,
            "ask": limit.can_be_confirmed,
            "say": limit.message or None,
        }
        for limit in _limits_of(component)
    ]


def write_limits(component: Component, rows: Sequence[LimitRow]) -> None:
    """Store the submitted rows as a field's date limits, unless they are unchanged."""
    limits = tuple(
        Limit(row["side"], row["day"], int(row.get("days") or 0), bool(row.get("ask")), row.get("say") or "")
        for side in (EARLIEST, LATEST)
        for row in rows
        if row.get("side") == side
    )
    if limits == _limits_of(component):
        return
    extension = component.setdefault("saanphaen", {})
    for side in (EARLIEST, LATEST):
        extension[side] = [_limit_to_json(limit) for limit in limits if limit.side == side]
        if not extension[side]:
            del extension[side]
    if not extension:
        del component["saanphaen"]


def _limits_of(component: Component) -> tuple[Limit, ...]:
    return read_limits(extension_settings(component))


def _limit_to_json(limit: Limit) -> object:
    options = {
        name: value
        for name, value in (("days", limit.days), ("ask", limit.can_be_confirmed), ("say", limit.message))
        if value
    }
    return {"day": limit.day, **options} if options else limit.day


def _reference_dates(document: FormDocument, part: PlacedComponent) -> dict[str, str]:
    """Return the labels of the dates that a limit can refer to, including those that the field already uses."""
    others = (other_part.component for other_part in document.parts() if other_part.id != part.id)
    fields = {
        f"={feel_name(answer_key_of(component))}": f"“{component_label(component)}”"
        for component in others
        if component.get("type") == "datetime" and component.get("subtype") != "time"
    }
    labels = {TODAY: str(_("today"))} | fields | reference_date_descriptions()
    return labels | {
        limit.day: limit.day.removeprefix("=") for limit in _limits_of(part.component) if limit.day not in labels
    }
