"""The page that sets up a committee's seats and rules."""

from __future__ import annotations

from flask import redirect, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.committees.forms import SeatsForm
from saanphaen.web.participation.committees.page import render
from saanphaen.web.participation.stakeholders.layout import writable_frame
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.participation.committees.models import Committee
from saanphaen.workflows.participation.committees.seat_holders import held_seats
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.stakeholders.office_holders import posts_at
from saanphaen.workflows.participation.stakeholders.queries import list_stakeholders


@signed_in
@describe_route(
    _l("Seats and rules"), expect.UNIT_PLANNERS_AND_SECRETARY, post=expect.UNIT_PLANNERS_AND_SECRETARY.checked
)
def seats(unit: str) -> ResponseReturnValue:
    """Edit the seats as a list, and add organisations from the register."""
    writable_frame(unit)
    with reading() as read:
        offices = {entry.code: entry.name for entry in list_stakeholders(read.session, unit, read.now)}
        committee = read.session.get(Committee, unit)
        current_seats = held_seats(read.session, committee, day_of(read.now)) if committee else []
        posts = [] if committee else posts_at(read.session, unit, read.now)
        form = SeatsForm(unit, committee, offices, [post.title for post in posts if post.is_ex_officio])
    if not (saved := form.submit(lambda uow: save_committee(uow, unit, form.listed_seats(), form.rules()))):
        return render("seats", unit, form=form, held=current_seats), form.status
    confirm_edit(saved.result, _("The committee is saved. Seats: %(count)s.", count=len(form.listed_seats())))
    return redirect(url_for("committees.index", unit=unit), 303)
