"""The form that describes a measure, and the log of its changes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import Reading, current_access, directory
from web.core.forms.page_forms import choice_field, choices, date_field, folded, page_form, schema, text_field
from web.core.task_forms import TaskForm
from web.core.text.formatting import long_date
from web.core.text.translated_names import translated
from web.data.labels import KINDS
from workflows.core.form_values import as_day, text
from workflows.data.expiry import DEFAULT_DELAY_DAYS
from workflows.data.measures import MAX_LENGTHS, RANGES, Description, possible_owners, recent_changes
from workflows.data.models import Measure, MeasureChange
from workflows.data.permissions import DataAccess, is_catalogue
from workflows.data.states import Direction
from workflows.organization.structure.installation_scope import planner_of
from workflows.organization.units import get_unit

_LABELS: Final = {
    "name": _l("Name of the measure"),
    "unit": _l("Unit of measure"),
    "meaning": _l("Definition"),
    "owner": _l("Data owner"),
    "direction": _l("Desired direction"),
    "period_kind": _l("Reporting period"),
    "method": _l("Collection method"),
    "method_since": _l("Method changed on"),
    "every": _l("Periods between values"),
    "delay_days": _l("Days until publication"),
    "grace_days": _l("Days of grace"),
    "discontinued": _l("No longer collected"),
    "archived": _l("Archived"),
    "created": _l("Measure added"),
}
_DIRECTIONS: Final[Mapping[str, object]] = {
    Direction.NONE: _l("No preferred direction"),
    Direction.UP: _l("Higher is better"),
    Direction.DOWN: _l("Lower is better"),
}


def measure_form(read: Reading, catalogue: str, measure: Measure | None = None) -> TaskForm:
    """Return the form. A new measure is asked only for the essentials."""
    fields = [
        _text("name", _("Imports still recognise the earlier name.") if measure else "", required=True),
        _text("unit", _("Changing it does not convert the stored values.") if measure else ""),
        _text("meaning") | {"type": "textarea"},
        _choice("direction", _DIRECTIONS),
    ]
    if current_access(DataAccess).may_manage(catalogue):
        owners = {code: _owner_name(read, code) for code in (catalogue, measure.owner if measure else catalogue)}
        owners |= {one.code: translated(one.name_th) for one in possible_owners(read.session, catalogue)}
        fields.append(_choice("owner", owners))
    if measure is None or measure.latest_period is None:
        fields.append(_choice("period_kind", KINDS))
    if measure is not None:
        since = _("Values from before and after this day are not compared.")
        delay = DEFAULT_DELAY_DAYS[measure.period_kind]
        fields += [
            {"type": "checkbox", "key": "discontinued", "label": str(_LABELS["discontinued"])},
            folded(_text("method") | {"type": "textarea"}),
            folded(date_field("method_since", str(_LABELS["method_since"]), hint=since, required=False)),
            _count("every", _("Enter 2 for a survey in every second year. If empty, the gaps in the data decide.")),
            _count("delay_days", _("Counted from the end of a period. If empty, %(days)s days apply.", days=delay)),
            _count("grace_days", _("The latest value expires this many days after the next one was expected.")),
        ]
    return page_form(read, schema("measure", *fields))


def described(values: Mapping[str, object], before: Description) -> Description:
    """Return the description that a valid form states. Choices that the form lacks stay as they were."""
    counts = {key: int(str(values[key])) for key in RANGES if values.get(key) is not None}
    return replace(
        before,
        name=text(values, "name"),
        unit=text(values, "unit"),
        meaning=text(values, "meaning"),
        direction=text(values, "direction"),
        owner=text(values, "owner") or before.owner,
        period_kind=text(values, "period_kind") or before.period_kind,
        method=text(values, "method"),
        method_since=as_day(values["method_since"]) if values.get("method_since") else None,
        every=counts.get("every"),
        delay_days=counts.get("delay_days"),
        grace_days=counts.get("grace_days", before.grace_days),
        discontinued=bool(values.get("discontinued")),
    )


def change_log(read: Reading, measure: Measure) -> list[tuple[dt.datetime, str, str]]:
    """Return the time, author and wording of each recent change."""
    changes = recent_changes(read.session, measure.id)
    names = directory().names_of(read.session, {one.recorded_by for one in changes})
    return [(one.recorded_at, names.get(one.recorded_by, _("System")), change_text(read, one)) for one in changes]


def change_text(read: Reading, change: MeasureChange) -> str:
    """Return the field that changed, with its old and new value."""
    values = [change.after] if change.field == "created" else [change.before, change.after]
    return f"{_LABELS[change.field]}: {' → '.join(_shown(read, change.field, value) for value in values)}"


def _shown(read: Reading, field: str, value: str) -> str:
    if not value:
        return "–"
    if field == "owner":
        return _owner_name(read, value)
    if field == "method_since":
        return long_date(dt.date.fromisoformat(value))
    if field in {"archived", "discontinued"}:
        return str(_("Yes") if value == "True" else _("No"))
    return str({"direction": _DIRECTIONS, "period_kind": KINDS}.get(field, {}).get(value, value))


def _owner_name(read: Reading, code: str) -> str:
    if is_catalogue(code):
        return directory().group_title(read.session, planner_of(code))
    return translated(get_unit(read.session, code).name_th)


def _text(key: str, hint: str = "", *, required: bool = False) -> dict[str, object]:
    return text_field(key, str(_LABELS[key]), hint=hint, longest=MAX_LENGTHS[key], required=required)


def _choice(key: str, options: Mapping[str, object]) -> dict[str, object]:
    return choice_field(key, str(_LABELS[key]), values=choices([(code, str(name)) for code, name in options.items()]))


def _count(key: str, hint: str) -> dict[str, object]:
    low, high = RANGES[key]
    field = {"type": "number", "key": key, "label": str(_LABELS[key]), "description": hint, "decimalDigits": 0}
    return folded({**field, "validate": {"min": low, "max": high}}, always=True)
