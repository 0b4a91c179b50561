"""Reads the stored forms about deadlines and the holiday calendar."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from werkzeug.datastructures import MultiDict

from saanphaen.web.conversions.steps.step_007_stored_forms.stored_form import Converter, StoredForm, fill_from_stored
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.areas import find_area
from saanphaen.web.deadlines.escalation.forms import AssignmentForm, NewPolicyForm
from saanphaen.web.deadlines.holidays.forms import AnnouncedForm, HolidayForm, HoursForm
from saanphaen.web.deadlines.holidays.imports import chosen_area, compare_with_calendar, import_note, selected_holidays
from saanphaen.workflows.core.calendar import CalendarChange
from saanphaen.workflows.core.calendar.queries import get_holiday
from saanphaen.workflows.deadlines.due_dates.escalation_commands import AssignPolicy, SavePolicy
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.imports.readers.kinds.holidays.reader import read_lines
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated


def _stored_policy(read: Reading, stored_form: StoredForm) -> SavePolicy:
    form = NewPolicyForm()
    form.omit("name")
    return fill_from_stored(read, form, stored_form.form).command(stored_form.arguments["name"])


def _stored_assignment(read: Reading, stored_form: StoredForm) -> AssignPolicy:
    return fill_from_stored(read, AssignmentForm(read), stored_form.form).command()


def _stored_holiday(read: Reading, stored_form: StoredForm) -> ChangeCalendar:
    existing = get_holiday(read.session, stored_form.arguments["holiday_id"]) if stored_form.arguments else None
    form = fill_from_stored(read, HolidayForm(existing), stored_form.form)
    if form.is_duplicate(read):
        raise RequestOutdated
    return ChangeCalendar(form.calendar_change(), form.reason())


def _stored_withdrawal(_read: Reading, stored_form: StoredForm) -> ChangeCalendar:
    return ChangeCalendar(CalendarChange(withdraw=[stored_form.arguments["holiday_id"]]), stored_form.first("v:note"))


def _stored_holiday_list(read: Reading, stored_form: StoredForm) -> ChangeCalendar:
    form = MultiDict((name, value) for name, values in stored_form.form.items() for value in values)
    lines = compare_with_calendar(
        read, read_lines(form.get("text", ""), area_of=find_area, area=chosen_area(form)), form
    )
    if not selected_holidays(lines) or any(line.chosen and line.is_unseen for line in lines):
        raise RequestOutdated
    return ChangeCalendar(CalendarChange(add=selected_holidays(lines)), import_note(form))


def _stored_hours(read: Reading, stored_form: StoredForm) -> ChangeCalendar:
    area = stored_form.first("v:area")
    form = fill_from_stored(read, HoursForm({area: area}), stored_form.form)
    if form.closes <= form.opens:
        raise RequestOutdated
    return ChangeCalendar(form.calendar_change(), form.note)


def _stored_announcement(read: Reading, stored_form: StoredForm) -> ChangeCalendar:
    return fill_from_stored(read, AnnouncedForm(read), stored_form.form).command()


CONVERTERS: Final[Mapping[str, Converter]] = {
    "ladders.save": _stored_policy,
    "ladders.assign": _stored_assignment,
    "holidays.add": _stored_holiday,
    "holidays.correct_submit": _stored_holiday,
    "holidays.withdraw_submit": _stored_withdrawal,
    "holidays.file_submit": _stored_holiday_list,
    "holidays.hours_submit": _stored_hours,
    "holidays.announced_submit": _stored_announcement,
}
