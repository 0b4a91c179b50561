"""The form fields for a task's due date in the list editor of process drafts.

A due date is a number of days after the task opens, a step of the planning cycle's calendar (`CYCLE`) with an optional
offset, or a free expression (`OTHER`). The field `due_side` gives the offset's direction and kind of days, and
`due_whose` the area whose holidays apply. HTML inputs are named `v:<field key>`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.record_forms import Choice, Text, WholeNumber
from saanphaen.web.core.task_forms.numbers import CALENDAR_DAYS, WORKING_DAYS, mismatched_unit, normalize_numbers
from saanphaen.web.processes.text.choices import Choices
from saanphaen.web.processes.text.editor_forms import Fields, grouped, picker
from saanphaen.web.processes.text.expressions.diagram_values import CYCLE, OTHER, Due, read_due, write_due
from saanphaen.workflows.organization.roles import UnitKind

MAX_DAYS: Final = 3650
_HOLIDAY_AREA_KINDS: Final = (UnitKind.NATION, UnitKind.REGION, UnitKind.PROVINCE)
_UNITS: Final = {"working-days": WORKING_DAYS, "calendar-days": CALENDAR_DAYS}
_BEFORE: Final = "before"


def due_field_values(text: str) -> dict[str, object]:
    """Convert a diagram's due date to the values of the form fields."""
    due = read_due(text)
    field_key = {CYCLE: "due_step", OTHER: "due_text"}.get(due.kind, "due_days")
    values: dict[str, object] = {"due_kind": due.kind, "due_whose": due.calendar_unit, field_key: due.value}
    if due.distance:
        unit, _colon, days = due.distance.partition(":")
        values |= {
            "due_days": days.removeprefix("-"),
            "due_side": f"{_BEFORE if days.startswith('-') else 'after'}:{unit}",
        }
    return values


def required_due_field(values: Mapping[str, object]) -> str:
    """Return the field that the chosen kind of due date requires, or an empty string if it needs none."""
    kind = str(values.get("due_kind") or "")
    if kind == CYCLE and values.get("due_step") is not None and values.get("due_side"):
        return "due_days"
    return {"": "", CYCLE: "due_step", OTHER: "due_text"}.get(kind, "due_days")


def strip_due_unit(form_data: Mapping[str, Sequence[str]]) -> tuple[Mapping[str, Sequence[str]], str]:
    """Remove a typed unit from the number of days. Also return an error message if it is not the chosen unit."""
    kind, side, days = (next(iter(form_data.get(f"v:due_{name}", ())), "") for name in ("kind", "side", "days"))
    day_kind = side.partition(":")[2] if kind == CYCLE else kind
    if day_kind not in _UNITS:
        return form_data, ""
    unit = _UNITS[day_kind]
    if typed_unit := mismatched_unit(days, unit):
        chosen = _("working days") if unit == WORKING_DAYS else _("calendar days")
        message = _(
            "You chose to count %(unit)s, but wrote %(other)s. Change one of the two.", unit=chosen, other=typed_unit
        )
        return form_data, message
    number = normalize_numbers(days, unit)
    if number.removeprefix("-").isdecimal():
        return {**form_data, "v:due_days": [number]}, ""
    return form_data, ""


def due_date_from_values(values: Mapping[str, object]) -> str:
    """Convert the submitted field values to a due date in the diagram's syntax."""
    kind = str(values.get("due_kind") or "")
    days = str(values.get("due_days") or "0")
    side = str(values.get("due_side") or "")
    if kind == CYCLE:
        direction, _colon, unit = side.partition(":")
        distance = f"{unit}:{'-' if direction == _BEFORE else ''}{days}" if side else ""
        return write_due(Due(kind, str(values.get("due_step") or ""), distance=distance))
    if kind == OTHER:
        return write_due(Due(kind, str(values.get("due_text") or "")))
    return write_due(Due(kind, days, calendar_unit=str(values.get("due_whose") or "")))


def due_field_group(form_values: Mapping[str, object], choices: Choices) -> Fields:
    """Return the due date fields as a group."""
    areas = [choice for kind in _HOLIDAY_AREA_KINDS for choice in choices[f"unit-{kind}"]]
    kinds = {
        "working-days": _("Working days after the task opens"),
        "calendar-days": _("Calendar days after the task opens"),
        CYCLE: _("A step of the cycle's calendar"),
        OTHER: _("By an expression"),
    }
    if not choices["steps"]:
        del kinds[CYCLE]
    sides = {
        "before:working-days": _("working days before it"),
        "after:working-days": _("working days after it"),
        "before:calendar-days": _("calendar days before it"),
        "after:calendar-days": _("calendar days after it"),
    }
    is_cycle_step = f'due_kind = "{CYCLE}"'
    has_offset = 'due_side != null and due_side != ""'
    is_day_count = 'due_kind in ("working-days", "calendar-days")'
    fields: Fields = {
        "due_kind": Choice(_("Due"), kinds, required=False),
        "due_step": picker(
            _("Step of the calendar"), choices["steps"], form_values.get("due_step"), hide=unless(is_cycle_step)
        ),
        "due_side": Choice(
            _("Before or after that step"),
            sides,
            hint=_("Leave it empty for the day itself."),
            required=False,
            hide=unless(is_cycle_step),
        ),
        "due_days": days_field(
            _("Number of days"), hide=unless(f"{is_day_count} or ({is_cycle_step} and {has_offset})")
        ),
        "due_whose": picker(
            _("Use the holidays of"),
            areas,
            form_values.get("due_whose"),
            hint=_("Leave it empty for those of the unit whose plan or case it is."),
            hide=unless(is_day_count),
        ),
        "due_text": Text(_("Expression"), required=False, limit=1000, hide=unless(f'due_kind = "{OTHER}"')),
    }
    return grouped(_("Deadline"), fields)


def unless(condition: str) -> str:
    """Return the expression that hides a field unless a condition is true."""
    return f"=not({condition})"


def days_field(label: str, *, required: bool = False, hide: str = "") -> WholeNumber[int | None]:
    """Return a field for a whole number of days."""
    return WholeNumber(label, required=required, within=range(MAX_DAYS + 1), unit=_("days"), hide=hide)
