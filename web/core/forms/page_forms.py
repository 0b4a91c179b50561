"""Connects a declared form to the renderer of task forms, with the records and days that its fields look up."""

from __future__ import annotations

from typing import Final

from saanphaen.web.core.composition import Reading, evaluate
from saanphaen.web.core.forms.confirm_questions import PageForm
from saanphaen.web.core.forms.form_dates import holiday_name_lookup
from saanphaen.web.core.forms.people_picker import Offices, People, Positions, anybody
from saanphaen.web.core.task_forms import BoundForm, Control, FormError, Records, TaskForm
from saanphaen.web.core.task_forms.date_limits import Days
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.workflows.organization.roles import IN_PROVINCES

PEOPLE: Final = "people"
POSITIONS: Final = "positions"
OFFICES: Final = "offices"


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
    days = days or Days(holiday_name=holiday_name_lookup(read))
    return PageForm(form_schema, evaluate=evaluate, today=bangkok_date(read.now), records=records, days=days)


def add_control_error(bound: BoundForm, control: Control, message: str) -> None:
    """Show an error in the summary and beside a specific control."""
    control.error = message
    others = (error for error in bound.errors if error.html_id != control.first_input_id)
    bound.errors = (*others, FormError(control.first_input_id, message))
