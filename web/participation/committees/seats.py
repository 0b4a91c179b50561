"""The page that sets up a committee's seats and rules."""

from __future__ import annotations

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from web.core.composition import reading, unit_of_work
from web.core.permissions.route_guards import signed_in
from web.participation.committees.forms import number
from web.participation.committees.labels import SHARES, SWITCHES
from web.participation.committees.page import render
from web.participation.stakeholders.layout import writable_frame
from workflows.participation.committees.errors import InvalidEntry
from workflows.participation.committees.models import Committee
from workflows.participation.committees.quorum_and_votes import Rules, Share
from workflows.participation.committees.seats import read_seats, save_committee
from workflows.participation.stakeholders.queries import stakeholders


@signed_in
def seats(unit: str) -> str | Response:
    """Edit the seats as a list, and add organisations from the register."""
    writable_frame(unit)
    with reading() as read:
        offices = {one.code: one.name for one in stakeholders(read.session, unit, read.now)}
        if request.method != "POST":
            committee = read.session.get(Committee, unit)
            return render(
                "seats", unit, committee=committee, rules=committee.rules if committee else Rules(), offices=offices
            )
    form = request.form
    listed = read_seats(form.get("seats", ""))
    chosen = dict.fromkeys(f"ผู้แทน{offices[code]}" for code in form.getlist("office") if code in offices)
    listed += [(title, "") for title in chosen if title not in dict(listed)]
    if form.get("share", "") not in SHARES:
        raise InvalidEntry(field="share")
    rules = Rules(Share(form["share"]), number("notice_days"), **{name: name in form for name in SWITCHES})
    with unit_of_work() as uow:
        save_committee(uow, unit, listed, rules, seen=form.get("seen", ""))
    flash(_("The committee is saved. Seats: %(count)s.", count=len(listed)), "done")
    return redirect(url_for("committees.index", unit=unit), 303)
