"""Adding, correcting and withdrawing a day off: describe it, look at which due dates move, confirm."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.forms.page_forms import add_error
from web.core.permissions.route_guards import requires_role
from web.core.task_forms import BoundForm
from web.core.text.formatting import short_date
from web.deadlines.holidays.forms import holiday_form, withdrawal_form
from web.deadlines.holidays.moved_due_dates import Moves, carry_out, look
from web.deadlines.holidays.views import blueprint
from workflows.core.calendar import Change, Kind, SeedHoliday
from workflows.core.calendar.errors import HolidayNotFound, HolidayRefused
from workflows.core.calendar.queries import HeldHoliday, get_holiday, holidays_of
from workflows.deadlines.holidays.commands import ChangeCalendar
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.geography import NATION
from workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/new")
@requires_role(ADMINISTRATOR)
def new() -> str:
    """Ask for a day off."""
    with reading() as read:
        bound = holiday_form(read).open(
            {"kind": str(Kind.SPECIAL), "area": NATION, "name": request.args.get("name", "")}
        )
        return _page(bound)


@blueprint.post("/new")
@requires_role(ADMINISTRATOR)
def add() -> str | tuple[str, int] | Response:
    """Show what a new day off would move, or add it."""
    return _submit(None)


@blueprint.get("/<int:holiday_id>")
@requires_role(ADMINISTRATOR)
def correct(holiday_id: int) -> str:
    """Ask for what is right about a day off."""
    with reading() as read:
        held = get_holiday(read.session, holiday_id)
        known: dict[str, object] = {"name": held.name, "area": held.area, "source": held.source}
        if held.kind is not Kind.AWAITED:
            known |= {"date": held.date, "announced_on": held.announced_on}
        kind = Kind.ANNUAL if held.kind is Kind.AWAITED else held.kind
        return _page(holiday_form(read).open(known | {"kind": str(kind)}), held)


@blueprint.post("/<int:holiday_id>")
@requires_role(ADMINISTRATOR)
def correct_submit(holiday_id: int) -> str | tuple[str, int] | Response:
    """Show what the correction would move, or make it."""
    return _submit(holiday_id)


@blueprint.get("/<int:holiday_id>/withdraw")
@requires_role(ADMINISTRATOR)
def withdraw(holiday_id: int) -> str:
    """Show what moves when a day off is worked, and ask why."""
    with reading() as read:
        held = get_holiday(read.session, holiday_id)
        return _withdrawal(held, withdrawal_form(read).open({}), look(read, Change(withdraw=[held.id])))


@blueprint.post("/<int:holiday_id>/withdraw")
@requires_role(ADMINISTRATOR)
def withdraw_submit(holiday_id: int) -> str | tuple[str, int] | Response:
    """Withdraw a day off."""
    change = Change(withdraw=[holiday_id])
    with reading() as read:
        held = get_holiday(read.session, holiday_id)
        bound = withdrawal_form(read).submit({}, request.form.to_dict(flat=False))
        if bound.errors or request.form.get("act") != "confirm":
            return _withdrawal(held, bound, look(read, change)), 422 if bound.errors else 200
    revision = carry_out(change, note=str(bound.values["note"]))
    if revision is None:
        with reading() as read:
            return _withdrawal(held, bound, look(read, change), changed=True), 409
    flash(_("“%(name)s” on %(day)s is a working day again.", name=held.name, day=short_date(held.date)), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


def _submit(holiday_id: int | None) -> str | tuple[str, int] | Response:
    with reading() as read:
        held = get_holiday(read.session, holiday_id) if holiday_id is not None else None
        bound = holiday_form(read).submit({}, request.form.to_dict(flat=False))
        holiday = _described(read, bound, held)
        if holiday is None:
            return _page(bound, held), 422
        change = Change(add=[holiday], withdraw=[held.id] if held else [])
        if request.form.get("act") != "confirm":
            return _page(bound, held, look(read, change))
    try:
        revision = carry_out(change, note=_note(bound, holiday))
    except (HolidayRefused, HolidayNotFound):  # somebody else was faster
        revision = None
    if revision is None:
        with reading() as read:
            return _page(bound, held, look(read, change), changed=True), 409
    flash(
        _("“%(name)s” on %(day)s has been added to the calendar.", name=holiday.name, day=short_date(holiday.date)),
        "done",
    )
    return redirect(url_for("holidays.change", revision=revision), code=303)


def _note(bound: BoundForm, holiday: SeedHoliday) -> str:
    return str(bound.values.get("note") or "") or f"{holiday.name} {short_date(holiday.date)}"


@converts("holidays.add", "holidays.correct_submit")
def _stored_holiday(read: Reading, sent: StoredForm) -> ChangeCalendar:
    held = get_holiday(read.session, sent.arguments["holiday_id"]) if sent.arguments else None
    bound = holiday_form(read).submit({}, sent.form)
    if (holiday := _described(read, bound, held)) is None:
        raise RequestOutdated
    return ChangeCalendar(Change(add=[holiday], withdraw=[held.id] if held else []), _note(bound, holiday))


@converts("holidays.withdraw_submit")
def _stored_withdrawal(_read: Reading, sent: StoredForm) -> ChangeCalendar:
    return ChangeCalendar(Change(withdraw=[sent.arguments["holiday_id"]]), sent.first("v:note"))


def _described(read: Reading, bound: BoundForm, held: HeldHoliday | None) -> SeedHoliday | None:
    """Return the day off that was typed; else the form says what is wrong."""
    if bound.errors:
        return None
    values: Mapping[str, object] = bound.values
    day, area, name = values["date"], str(values["area"]), " ".join(str(values["name"]).split())
    assert isinstance(day, dt.date)
    announced = values.get("announced_on")
    same = [held.id] if held else []
    if any(known.name == name and known.id not in same for known in holidays_of(read.session, day, day, [area])):
        add_error(bound, "name", _("This holiday is already in the calendar."))
        return None
    return SeedHoliday(
        day,
        name,
        Kind(str(values["kind"])),
        area=area,
        source=str(values.get("source") or "") or None,
        announced_on=announced if isinstance(announced, dt.date) else None,
    )


def _page(
    bound: BoundForm, held: HeldHoliday | None = None, moves: Moves | None = None, *, changed: bool = False
) -> str:
    return render_template("holidays/edit.html", form=bound, held=held, moves=moves, changed=changed)


def _withdrawal(held: HeldHoliday, bound: BoundForm, moves: Moves, *, changed: bool = False) -> str:
    return render_template("holidays/withdraw.html", form=bound, held=held, moves=moves, changed=changed)
