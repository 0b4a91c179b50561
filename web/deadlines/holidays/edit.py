"""Views that add, correct and withdraw a holiday, after a preview of the due dates that will move."""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.deadlines.holidays.forms import HolidayForm, WithdrawalForm
from saanphaen.web.deadlines.holidays.moved_due_dates import (
    MovedDueDates,
    apply_calendar_change,
    preview_moved_due_dates,
)
from saanphaen.web.deadlines.holidays.views import blueprint
from saanphaen.workflows.core.calendar.commands import withdrawal_of
from saanphaen.workflows.core.calendar.errors import HolidayNotFound, HolidayRefused
from saanphaen.workflows.core.calendar.queries import StoredHoliday, get_holiday
from saanphaen.workflows.organization.roles import ADMINISTRATOR


class NewHolidayQuery(Query):
    """The name that a link suggests for a new holiday."""

    name = Code()


@blueprint.get("/new")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The form for a holiday"), expect.ADMINS)
def new() -> str:
    """Show the form for a new holiday."""
    return _render_edit_page(HolidayForm(name=NewHolidayQuery().name))


@blueprint.post("/new")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Add a holiday"), expect.ADMINS.checked)
def add() -> str | tuple[str, int] | Response:
    """Preview the due dates that a new holiday would move, or add it once confirmed."""
    return _submit(None)


@blueprint.get("/<int:holiday_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The form for correcting a holiday"), expect.RECORD_ADMINS)
def correct(holiday_id: int) -> str:
    """Show the form for correcting a holiday."""
    with reading() as read:
        existing = get_holiday(read.session, holiday_id)
        return _render_edit_page(HolidayForm(existing), existing)


@blueprint.post("/<int:holiday_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Correct a holiday"), expect.RECORD_ADMINS.checked)
def correct_submit(holiday_id: int) -> str | tuple[str, int] | Response:
    """Preview the due dates that a correction would move, or save it once confirmed."""
    try:
        return _submit(holiday_id)
    except HolidayNotFound:  # A colleague has replaced or removed it. The entries can still be added as a new one.
        form = HolidayForm()
        form.validate()
        form.problems.append(_("This item no longer exists. Check the current status."))
        return _render_edit_page(form), 404


@blueprint.get("/<int:holiday_id>/withdraw")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Preview cancelling a holiday"), expect.RECORD_ADMINS)
def withdraw(holiday_id: int) -> str:
    """Preview the due dates that withdrawing a holiday would move, and ask for a reason."""
    with reading() as read:
        existing = get_holiday(read.session, holiday_id)
        change = withdrawal_of(read.session, holiday_id, read.now)
        return _render_withdrawal_page(existing, WithdrawalForm(), preview_moved_due_dates(read, change))


@blueprint.post("/<int:holiday_id>/withdraw")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Cancel a holiday"), expect.RECORD_ADMINS.checked)
def withdraw_submit(holiday_id: int) -> str | tuple[str, int] | Response:
    """Withdraw a holiday."""
    with reading() as read:
        existing = get_holiday(read.session, holiday_id)
        change = withdrawal_of(read.session, holiday_id, read.now)
        form = WithdrawalForm()
        if not form.validate() or not form.is_confirmed:
            return _render_withdrawal_page(existing, form, preview_moved_due_dates(read, change)), form.status
    revision = apply_calendar_change(change, form.previewed_revision, note=form.note)
    if revision is None:
        with reading() as read:
            return _render_withdrawal_page(existing, form, preview_moved_due_dates(read, change), changed=True), 409
    flash(
        _(
            "“%(name)s” on %(day)s has been removed from the calendar.",
            name=existing.name,
            day=short_date(existing.date),
        ),
        "done",
    )
    return redirect(url_for("holidays.change", revision=revision), code=303)


def _submit(holiday_id: int | None) -> str | tuple[str, int] | Response:
    """Preview or save a holiday. If the calendar has changed since the preview, preview it again with status 409."""
    with reading() as read:
        existing = get_holiday(read.session, holiday_id) if holiday_id is not None else None
        form = HolidayForm(existing)
        if not form.validate():
            return _render_edit_page(form, existing), form.status
        if form.is_unchanged:
            flash(_("Nothing was changed."), "due")
            return redirect(url_for("holidays.index"), code=303)
        holiday = form.holiday()
        change = form.calendar_change()
        if not form.is_confirmed:
            return _render_edit_page(form, existing, preview_moved_due_dates(read, change))
    try:
        revision = apply_calendar_change(change, form.previewed_revision, note=form.reason())
    except (HolidayRefused, HolidayNotFound):  # Somebody else changed the calendar first.
        revision = None
    if revision is None:
        with reading() as read:
            return _render_edit_page(form, existing, preview_moved_due_dates(read, change), changed=True), 409
    facts = {"name": holiday.name, "day": short_date(holiday.date)}
    if existing is None:
        flash(_("“%(name)s” on %(day)s has been added to the calendar.", **facts), "done")
    else:
        flash(_("The entry is corrected to “%(name)s” on %(day)s.", **facts), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


def _render_edit_page(
    form: Form, existing: StoredHoliday | None = None, moves: MovedDueDates | None = None, *, changed: bool = False
) -> str:
    return render_template("holidays/edit.html", form=form, existing=existing, moves=moves, changed=changed)


def _render_withdrawal_page(existing: StoredHoliday, form: Form, moves: MovedDueDates, *, changed: bool = False) -> str:
    return render_template("holidays/withdraw.html", form=form, existing=existing, moves=moves, changed=changed)
