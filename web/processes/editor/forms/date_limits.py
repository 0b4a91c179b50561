"""The earliest and the latest day of a date field, as rows of the form about it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _

from web.core.forms.form_dates import day_names
from web.core.forms.page_forms import choice_field, choices, folded, text_field
from web.core.task_forms.date_limits import EARLIEST, FURTHEST, LATEST, TODAY, Limit, read_limits
from web.processes.editor.forms.document import LIST, Component, FormDocument, Part, own_part
from web.processes.editor.forms.field_keys import spelled
from web.processes.editor.forms.field_types import label_of, name_of

LIMITS: Final = "limits"
Row = Mapping[str, Any]


def limits_field(document: FormDocument, part: Part) -> dict[str, object]:
    """Return the list in which limits are said."""
    sides = choices([(EARLIEST, _("not before")), (LATEST, _("not after"))])
    distance = {"min": -FURTHEST, "max": FURTHEST}
    rows = [
        choice_field("side", _("The date is"), values=sides),
        choice_field("day", _("Reference date"), values=choices(list(_days(document, part).items()))),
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
        {"side": one.side, "day": one.day, "days": one.days or None, "ask": one.asks, "say": one.say or None}
        for one in _limits_of(component)
    ]


def write_limits(component: Component, rows: Sequence[Row]) -> None:
    """Write rows as the limits of a field, unless they say what it says."""
    said = tuple(
        Limit(row["side"], row["day"], int(row.get("days") or 0), bool(row.get("ask")), row.get("say") or "")
        for side in (EARLIEST, LATEST)
        for row in rows
        if row.get("side") == side
    )
    if said == _limits_of(component):
        return
    own = component.setdefault("saanphaen", {})
    for side in (EARLIEST, LATEST):
        own[side] = [_written(one) for one in said if one.side == side]
        if not own[side]:
            del own[side]
    if not own:
        del component["saanphaen"]


def _limits_of(component: Component) -> tuple[Limit, ...]:
    return read_limits(own_part(component))


def _written(limit: Limit) -> object:
    more = {name: value for name, value in (("days", limit.days), ("ask", limit.asks), ("say", limit.say)) if value}
    return {"day": limit.day, **more} if more else limit.day


def _days(document: FormDocument, part: Part) -> dict[str, str]:
    """Return the days that can be named; what the field names already stays among them."""
    others = (one.component for one in document.parts() if one.id != part.id)
    fields = {
        f"={spelled(name_of(one))}": f"“{label_of(one)}”"
        for one in others
        if one.get("type") == "datetime" and one.get("subtype") != "time"
    }
    known = {TODAY: str(_("today"))} | fields | day_names()
    return known | {one.day: one.day.removeprefix("=") for one in _limits_of(part.component) if one.day not in known}
