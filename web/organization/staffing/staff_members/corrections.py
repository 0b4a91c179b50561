"""What was entered by mistake about a person is put right on their page: title and days, an end, an appointment."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Any, Final

from flask import request
from flask_babel import gettext as _

from web.core.composition import Reading
from web.core.forms.page_forms import page_form, reason_field, schema
from web.core.http.preferences import select_locale
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.schema import FormSchema, set_apart
from web.core.task_forms.values import clean_text
from web.core.text.formatting import bangkok_date
from web.core.text.typed_text import whole
from web.organization.staffing.edit_conflicts import was_shown
from web.organization.staffing.forms import stored_values, title_field
from web.organization.staffing.periods import first_day_field, known_days, last_day_field, optional_day
from web.organization.staffing.permissions import own_rules
from web.organization.staffing.views import LONGEST_ID
from workflows.core.form_values import as_day
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm
from workflows.organization.models import Holding, Person
from workflows.organization.positions.dates import last_day
from workflows.organization.staffing.people import UndoDeparture
from workflows.organization.staffing.preview import StaffingCommand
from workflows.organization.staffing.term_commands import CorrectTerm, UndoAppointment, UndoEnd, term_fields

CORRECT, GO_ON, CALL_OFF, RETURN = "term", "go_on", "call_off", "return"
ACTS: Final = frozenset({CORRECT, GO_ON, CALL_OFF, RETURN})
_LONGEST_REASON: Final = 2000


def chosen_holding(read: Reading, person: Person) -> Holding | None:
    """Return the holding that address or form names, if the signed-in person may say who is in that position."""
    asked = request.form.get("which", "") or request.args.get("term", "")
    if not (asked.isascii() and asked.isdecimal() and len(asked) < LONGEST_ID):
        return None
    found = read.session.get(Holding, int(asked))
    if found is None or found.person_id != person.id:
        return None
    return found if own_rules(read).may_change(found) else None


def correcting_form(read: Reading) -> TaskForm:
    """Return the form for title and days of a holding."""
    return page_form(read, _correction(select_locale()))


def open_correction(read: Reading, holding: Holding) -> BoundForm:
    """Show the form with what the register says."""
    return correcting_form(read).open(term_fields(holding))


def submit_correction(read: Reading, holding: Holding) -> BoundForm:
    """Check what was typed."""
    known = known_days(read, start=bangkok_date(holding.valid_from), end=last_day(holding.valid_to))
    return correcting_form(read).submit(known, request.form.to_dict(flat=False))


def correction_of(holding: int, form: Mapping[str, str], values: Mapping[str, object]) -> StaffingCommand[Any]:
    """Return the command that a form about a holding asks for. Only the correction of a term has `values`."""
    if form["act"] == GO_ON:
        return UndoEnd(holding)
    if form["act"] == CALL_OFF:
        reason = whole(clean_text(form.get("why", "")).strip(), _LONGEST_REASON)
        return UndoAppointment(holding, reason or str(_("entered by mistake")))
    return CorrectTerm(
        holding,
        as_day(values["start"]),
        optional_day(values.get("end")),
        title=str(values.get("title") or ""),
        reason=str(values.get("reason") or ""),
        shown=was_shown(form),
    )


def stored_correction(read: Reading, sent: StoredForm) -> StaffingCommand[Any]:
    """Convert one of these forms that an earlier release stored."""
    if sent.first("act") == RETURN:
        return UndoDeparture(sent.arguments["person_id"])
    if not sent.first("which").isdecimal():
        raise RequestOutdated
    values = stored_values(correcting_form(read), known_days(read), sent.form) if sent.first("act") == CORRECT else {}
    return correction_of(int(sent.first("which")), sent.fields, values)


@cache
def _correction(_locale: str) -> FormSchema:
    reason = {**reason_field(_("Reason")), "validate": {"required": False, "maxLength": 2000}}
    days = first_day_field(_("From")), last_day_field(_("Up to and including"), hint=_("Leave empty for no end date."))
    return set_apart(set_apart(set_apart(schema("term", title_field(), *days, reason))))
