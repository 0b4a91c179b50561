"""Working hours by area and day, and until when days off are announced: two settings that due dates are counted by."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.forms.page_forms import add_error, choices
from web.core.http.preferences import select_locale
from web.core.permissions.installation_scope import served_choices
from web.core.permissions.route_guards import requires_role
from web.core.task_forms import BoundForm
from web.core.text.areas import area_choices, area_name
from web.deadlines.holidays.forms import announced_form, hours_form
from web.deadlines.holidays.moved_due_dates import Moves, carry_out, look
from web.deadlines.holidays.views import blueprint
from workflows.core.calendar import USUAL, Change, Hours, read_calendar
from workflows.core.calendar.queries import hours_of
from workflows.core.form_values import as_day
from workflows.deadlines.holidays.commands import ChangeCalendar
from workflows.organization.approvals.lifecycle import RequestOutdated
from workflows.organization.approvals.stored_forms import StoredForm, converts
from workflows.organization.geography import NATION, provinces
from workflows.organization.positions.titles import unit_name
from workflows.organization.roles import ADMINISTRATOR
from workflows.organization.units import unit_names, units_below


@blueprint.get("/hours")
@requires_role(ADMINISTRATOR)
def hours() -> str:
    """Show the working hours, and ask for others."""
    with reading() as read:
        usual = {"area": NATION, "opens": USUAL.opens, "closes": USUAL.closes, "due_at": "day"}
        return _page(read, hours_form(read).open(usual | _areas(read)))


@blueprint.post("/hours")
@requires_role(ADMINISTRATOR)
def hours_submit() -> str | tuple[str, int] | Response:
    """Show what other working hours would move, or set them."""
    with reading() as read:
        bound = hours_form(read).submit(_areas(read), request.form.to_dict(flat=False))
        wanted = _described(bound)
        if wanted is None:
            return _page(read, bound), 422
        change = Change(hours=[wanted])
        if request.form.get("act") != "confirm":
            return _page(read, bound, look(read, change))
    revision = carry_out(change, note=str(bound.values["note"]))
    if revision is None:
        with reading() as read:
            return _page(read, bound, look(read, change), changed=True), 409
    flash(_("The working hours are set."), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


@blueprint.get("/announced")
@requires_role(ADMINISTRATOR)
def announced() -> str:
    """Ask until when all days off are announced."""
    with reading() as read:
        until = read_calendar(read.session, (NATION,)).announced_until
        return render_template("holidays/announced.html", form=announced_form(read).open({}), until=until)


@blueprint.post("/announced")
@requires_role(ADMINISTRATOR)
def announced_submit() -> str | tuple[str, int] | Response:
    """Set until when all days off are announced; what is due before that is final."""
    with reading() as read:
        bound = announced_form(read).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            until = read_calendar(read.session, (NATION,)).announced_until
            return render_template("holidays/announced.html", form=bound, until=until), 422
    day = bound.values["until"]
    assert isinstance(day, dt.date)
    revision = carry_out(Change(announced_until=day), note=str(bound.values["note"]), looked=False)
    flash(_("The announced holiday period has been saved."), "done")
    return redirect(url_for("holidays.change", revision=revision), code=303)


@converts("holidays.hours_submit")
def _stored_hours(read: Reading, sent: StoredForm) -> ChangeCalendar:
    area = sent.first("v:area")
    bound = hours_form(read).submit({"areas": choices([(area, area)])}, sent.form)
    if (wanted := _described(bound)) is None:
        raise RequestOutdated
    return ChangeCalendar(Change(hours=[wanted]), str(bound.values["note"]))


@converts("holidays.announced_submit")
def _stored_announcement(read: Reading, sent: StoredForm) -> ChangeCalendar:
    bound = announced_form(read).submit({}, sent.form)
    if bound.errors:
        raise RequestOutdated
    return ChangeCalendar(Change(announced_until=as_day(bound.values["until"])), str(bound.values["note"]))


def _described(bound: BoundForm) -> Hours | None:
    if bound.errors:
        return None
    values: Mapping[str, object] = bound.values
    opens, closes = (dt.time.fromisoformat(str(values[name])) for name in ("opens", "closes"))
    begins = values["valid_from"]
    assert isinstance(begins, dt.date)
    if closes <= opens:
        add_error(bound, "closes", _("The closing time must be after the opening time."))
        return None
    due_at = closes if values["due_at"] == "business" else USUAL.due_at
    return Hours(area=str(values["area"]), valid_from=begins, opens=opens, closes=closes, due_at=due_at)


def _page(read: Reading, bound: BoundForm, moves: Moves | None = None, *, changed: bool = False) -> str:
    rows = hours_of(read.session)
    offices = unit_names(read.session, {row.area for row in rows if row.area not in dict(area_choices())})
    names = {code: unit_name(office, language=select_locale()) for code, office in offices.items()}
    return render_template(
        "holidays/hours.html",
        form=bound,
        known=[(names.get(row.area) or area_name(row.area), row) for row in rows],
        usual=USUAL,
        moves=moves,
        changed=changed,
        of=_province(),
        provinces=[(code, name) for code, name in served_choices() if code in provinces()],
    )


def _province() -> str:
    """Return the province whose offices are to be chosen from, if one is asked for."""
    asked = request.values.get("of", "")
    return asked if asked in provinces() else ""


def _areas(read: Reading) -> dict[str, object]:
    """Return for whom working hours can be set: areas, and the offices of the province that is asked for."""
    offices = units_below(read.session, [_province()]) if _province() else ()
    named = [
        (unit.code, unit_name(unit, language=select_locale()))
        for unit in sorted(offices, key=lambda one: one.name_order)
    ]
    return {"areas": choices([*named, *served_choices()])}
