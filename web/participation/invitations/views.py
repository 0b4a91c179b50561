"""A unit's consultation meetings, the invitees of one, and the page of one invitee."""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask import flash, redirect, render_template, request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from web.core.composition import reading, transact
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.participation.invitations import labels
from web.participation.invitations.page import (
    LETTERS_PER_FILE,
    MEETING,
    Meeting,
    address_of,
    blueprint,
    chart_of,
    open_meeting,
)
from web.participation.stakeholders.layout import add_tab, unit_frame
from workflows.participation.invitations import issuing, queries
from workflows.participation.invitations.replies import record_reply
from workflows.participation.invitations.report import by_sector, total_of

if TYPE_CHECKING:
    from engine import UnitOfWork

add_tab("invitations.index", _l("Meeting invitations"), 20)


@blueprint.get("")
@signed_in
def index(unit: str) -> str:
    """List the consultations whose invitation is signed."""
    frame = unit_frame(unit)
    with reading() as read:
        meetings = [Meeting(frame, one) for one in queries.meetings_of(read.session, unit)]
        return render_template("invitations/index.html", frame=frame, meetings=meetings)


@blueprint.get(MEETING)
@signed_in
def show(unit: str, round_id: int) -> str:
    """Show the figures by sector and, to those who keep the records, the invitees."""
    with reading() as read:
        meeting, session = open_meeting(read, unit, round_id, to_write=False), read.session
        found = queries.invitees(session, round_id, request.args.get("q", "")) if meeting.frame.may_write else []
        if (reply := request.args.get("reply")) in {*labels.REPLIES, "none"}:
            found = [one for one in found if (one.participation.reply or "none") == reply]
        sectors, page = by_sector(session, meeting.round), offset_page("page", len(found))
        return meeting.render(
            "show",
            sectors=sectors,
            total=total_of(sectors.values()),
            shares=chart_of(sectors),
            invitees=page.slice(found),
            page=page,
            presences=queries.presences(session, meeting.round),
            is_open=queries.is_open(session, meeting.round),
            per_file=LETTERS_PER_FILE,
        )


@blueprint.post(MEETING)
@signed_in
def add(unit: str, round_id: int) -> Response:
    """Invite somebody who is not on the signed list."""

    def act(uow: UnitOfWork) -> str:
        meeting, form = open_meeting(uow, unit, round_id), request.form
        added = issuing.add_invitee(uow, meeting.round, form.get("name", ""), form.get("sector", ""))
        return meeting.url("invitee", invitation_id=added)

    target = transact(act)
    flash(_("The invitee has been added. Send them their letter or link."), "done")
    return redirect(target, 303)


@blueprint.get(f"{MEETING}/<int:invitation_id>")
@signed_in
def invitee(unit: str, round_id: int, invitation_id: int) -> str:
    """Show one invitee's reply and link."""
    with reading() as read:
        meeting = open_meeting(read, unit, round_id)
        one = queries.get_invitee(read.session, round_id, invitation_id)
        address = address_of(one) if one.link.is_valid(read.now) else ""
        return meeting.render("invitee", one=one, address=address, is_open=queries.is_open(read.session, meeting.round))


@blueprint.post(f"{MEETING}/<int:invitation_id>/<any(reply, email, revoke, reissue):action>")
@signed_in
def change(unit: str, round_id: int, invitation_id: int, action: str) -> Response:
    """Record an invitee's reply, or email, revoke or replace their link."""

    def act(uow: UnitOfWork) -> tuple[str, str]:
        meeting, form = open_meeting(uow, unit, round_id), request.form
        back = meeting.url("invitee", invitation_id=invitation_id)
        if action == "reply":
            record_reply(uow, meeting.round, invitation_id, form.get("reply", ""), form.get("representative", ""))
            return meeting.url("show"), _("The reply to the invitation is saved.")
        if action == "email":
            issuing.send_link(uow, meeting.round, invitation_id, form.get("email", ""))
            return back, _("The email will be sent shortly.")
        if action == "revoke":
            issuing.revoke_link(uow, meeting.round, invitation_id)
            return back, _("The link and its QR code no longer work.")
        issuing.reissue_link(uow, meeting.round, invitation_id)
        return back, _("The old link no longer works. Send the new letter or link to the invitee.")

    target, message = transact(act)
    flash(message, "done")
    return redirect(target, 303)
