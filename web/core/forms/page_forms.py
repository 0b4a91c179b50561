"""Builds the forms of ordinary pages with the task form schema, and adds domain errors to their fields."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading, evaluate
from web.core.forms.confirm_questions import PageForm
from web.core.forms.date_ranges import WIDE_DATE_LIMITS, DateRange
from web.core.forms.form_dates import holiday_name_lookup
from web.core.forms.people_picker import Offices, People, Positions, anybody
from web.core.task_forms import BoundForm, Control, FormError, Records, TaskForm, parse_form
from web.core.task_forms.date_limits import Days
from web.core.task_forms.schema import FormSchema
from web.core.text.formatting import bangkok_date
from workflows.organization.roles import IN_PROVINCES

PEOPLE: Final = "people"
POSITIONS: Final = "positions"
OFFICES: Final = "offices"


def schema(name: str, *components: Mapping[str, object]) -> FormSchema:
    """Return a schema of these fields."""
    return parse_form(json.dumps({"type": "default", "id": name, "components": list(components)}, ensure_ascii=False))


def page_form(
    read: Reading,
    form_schema: FormSchema,
    *,
    people: People | None = None,
    positions: Positions | None = None,
    days: Days | None = None,
) -> TaskForm:
    """Return a form that can be opened and submitted.

    Args:
        read: The transaction in which the fields look up records.
        form_schema: The fields.
        people: The people who can be chosen in person fields. The default is everybody.
        positions: The positions that can be chosen in position fields.
        days: The dates that date fields are checked against. The default has only the national days off.
    """
    records: dict[str, Records] = {PEOPLE: people or anybody(read)} if PEOPLE in form_schema.searched else {}
    if positions is not None:
        records[POSITIONS] = positions
    if OFFICES in form_schema.searched:
        records[OFFICES] = Offices(read, IN_PROVINCES)
    days = days or Days(off=holiday_name_lookup(read))
    return PageForm(form_schema, evaluate=evaluate, today=bangkok_date(read.now), records=records, days=days)


def choices(pairs: Sequence[tuple[str, str]]) -> list[Mapping[str, str]]:
    """Convert pairs of a value and a label to the options of a field."""
    return [{"value": value, "label": label} for value, label in pairs]


def add_error(bound: BoundForm, key: str, message: str) -> None:
    """Show a domain error in the summary and beside the field with this key, or else the first field."""
    controls = [control for control in bound.walk() if control.field.has_value]
    add_control_error(bound, next((control for control in controls if control.field.key == key), controls[0]), message)


def add_control_error(bound: BoundForm, control: Control, message: str) -> None:
    """Show an error in the summary and beside a specific control."""
    control.error = message
    others = (error for error in bound.errors if error.html_id != control.first_input_id)
    bound.errors = (*others, FormError(control.first_input_id, message))


def last_administrator_message() -> str:
    """Explain why the last administrator's position or account cannot be ended."""
    return str(
        _(
            "This is the last administrator who can sign in. First appoint another one with no end date, and have "
            "them sign in once."
        )
    )


def text_field(key: str, label: str, *, hint: str = "", longest: int = 300, required: bool = True) -> dict[str, object]:
    """Return a single-line text field."""
    validate = {"required": required, "maxLength": longest}
    return {"type": "textfield", "key": key, "label": label, "description": hint, "validate": validate}


def reason_field(label: str, *, hint: str = "") -> dict[str, object]:
    """Return the required text area `reason`."""
    return {**text_field("reason", label, hint=hint, longest=2000), "type": "textarea"}


def date_field(
    key: str, label: str, *, hint: str = "", required: bool = True, within: DateRange = WIDE_DATE_LIMITS
) -> dict[str, object]:
    """Return a date field with the limits in `within`."""
    validate = {"required": required}
    properties = {"dateLabel": label, "description": hint, "validate": validate}
    return {"type": "datetime", "subtype": "date", "key": key, "saanphaen": dict(within), **properties}


def folded(field: Mapping[str, object], *, always: bool = False) -> dict[str, object]:
    """Collapse a rarely needed field. With `always`, it stays collapsed even though it has a default value."""
    return with_extensions(field, folded="always" if always else True)


def with_extensions(field: Mapping[str, object], **extensions: object) -> dict[str, object]:
    """Return a copy of a field with additional properties under its `saanphaen` key."""
    existing = field.get("saanphaen")
    return {**field, "saanphaen": {**(existing if isinstance(existing, dict) else {}), **extensions}}


def person_field(key: str, label: str, *, hint: str = "", required: bool = True) -> dict[str, object]:
    """Return a field that searches for a person. `page_form(…, people=…)` sets who can be chosen."""
    properties = {"label": label, "description": hint, "validate": {"required": required}}
    return {"type": "textfield", "key": key, "saanphaen": {"search": PEOPLE}, **properties}


def office_field(key: str, label: str, *, hint: str = "", required: bool = True) -> dict[str, object]:
    """Return a field that searches for an office in any province."""
    return {**person_field(key, label, hint=hint, required=required), "saanphaen": {"search": OFFICES}}


def choice_field(key: str, label: str, *, hint: str = "", required: bool = True, **more: object) -> dict[str, object]:
    """Return a single-choice field. Pass its options as `values=` or `valuesKey=`."""
    validate = {"required": required}
    return {"type": "select", "key": key, "label": label, "description": hint, "validate": validate, **more}
