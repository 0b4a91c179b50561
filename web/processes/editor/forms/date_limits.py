"""Edits the earliest and latest allowed dates of a date field, as rows in the field's settings form.

A limit is a reference `day` plus an offset in `days`. With `ask`, it only warns, and `say` is a custom message. Limits
are stored under the `saanphaen` key of the field's JSON.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _

from web.core.forms.form_dates import reference_date_descriptions
from web.core.forms.page_forms import choice_field, choices, folded, text_field
from web.core.task_forms.date_limits import EARLIEST, LATEST, MAX_OFFSET_DAYS, TODAY, Limit, read_limits
from web.processes.editor.forms.document import LIST, Component, FormDocument, PlacedComponent, extension_settings
from web.processes.editor.forms.field_keys import feel_name
from web.processes.editor.forms.field_types import answer_key_of, component_label

LIMITS: Final = "limits"
LimitRow = Mapping[str, Any]


def limits_field(document: FormDocument, part: PlacedComponent) -> dict[str, object]:
    """Return the list field in which the user enters date limits."""
    sides = choices([(EARLIEST, _("not before")), (LATEST, _("not after"))])
    distance = {"min": -MAX_OFFSET_DAYS, "max": MAX_OFFSET_DAYS}
    rows = [
        choice_field("side", _("The date is"), values=sides),
        choice_field("day", _("Reference date"), values=choices(list(_reference_dates(document, part).items()))),
        {
            "type": "number",
            "key": "days",
            "label": _("Days after it (negative for before)"),
            "decimalDigits": 0,
            "validate": distance,
        },
        {"type": "checkbox", "key": "ask", "label": _("Warn only")},
        folded(text_field("say", _("The rule in your own words"), longest=1000, required=False)),
    ]
    hint = _("Anyone who enters another date sees the rule and the nearest allowed date.")
    return {
        "type": LIST,
        "path": LIMITS,
        "label": _("Earliest and latest day"),
        "description": hint,
        "components": rows,
    }


def limit_rows(component: Component) -> list[dict[str, Any]]:
    """Return the limits of a field as rows."""
    return [
        {"side": limit.side, "day": limit.day, "days": limit.days or None, "ask": limit.asks, "say": limit.say or None}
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
    options = {name: value for name, value in (("days", limit.days), ("ask", limit.asks), ("say", limit.say)) if value}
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
