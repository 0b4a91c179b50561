"""The pages of a consultation meeting and of each of its invitees."""

from __future__ import annotations

from typing import TYPE_CHECKING

from flask import flash, redirect
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.inputs import Code, OneOf, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.participation.invitations import labels
from saanphaen.web.participation.invitations.forms import ArrivalForm, EmailForm, NewInviteeForm, ReplyForm
from saanphaen.web.participation.invitations.page import (
    LETTERS_PER_FILE,
    MEETING_PATH,
    MeetingPage,
    blueprint,
    load_meeting_page,
    participation_chart,
    personal_url,
)
from saanphaen.workflows.participation.invitations import issuing, queries
from saanphaen.workflows.participation.invitations.check_in import name_arrived_representative
from saanphaen.workflows.participation.invitations.queries import InviteeRecords
from saanphaen.workflows.participation.invitations.replies import record_reply
from saanphaen.workflows.participation.invitations.report import count_by_sector, sum_sector_counts

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class InviteeFilter(Query):
    """The filters of a meeting's invitees."""

    name = Code(name="q")
    reply = OneOf((*labels.REPLIES, "none"))


@blueprint.get(MEETING_PATH)
@signed_in
@describe_route(_l("Open the meeting"), expect.UNIT_READERS)
def show(unit: str, round_id: int) -> str:
    """Show a meeting from its notice to its minutes. Only users who may edit its records see the invitees."""
    return _meeting_page(unit, round_id, NewInviteeForm())


def _meeting_page(unit: str, round_id: int, form: NewInviteeForm) -> str:
    from saanphaen.web.participation.invitations.documents import documents_of

    filters = InviteeFilter()
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id, to_write=False)
        session = read.session
        matches = queries.list_invitees(session, round_id, filters.name) if meeting.frame.may_write else []
        if reply := filters.reply:
            matches = [match for match in matches if (match.participation.reply or "none") == reply]
        sectors = count_by_sector(session, meeting.round)
        page = offset_page("page", len(matches))
        return meeting.render(
            "show",
            documents=documents_of(read, meeting.round),
            sectors=sectors,
            form=form,
            filters=filters,
            total=sum_sector_counts(sectors.values()),
            shares=participation_chart(sectors),
            invitees=page.slice(matches),
            page=page,
            presences=queries.presences(session, meeting.round),
            is_open=queries.is_meeting_open(session, meeting.round),
            per_file=LETTERS_PER_FILE,
        )


@blueprint.post(MEETING_PATH)
@signed_in
@describe_route(_l("Add an invitee"), expect.UNIT_PLANNERS_AND_SECRETARY.checked)
def add(unit: str, round_id: int) -> ResponseReturnValue:
    """Invite somebody who is not on the signed list."""
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
    form = NewInviteeForm()
    if saved := form.submit(lambda uow: issuing.add_invitee(uow, meeting.round_in(uow), form.name, form.sector)):
        message = _("The invitee has been added. Send them their letter or link.")
        return _flash_and_redirect(meeting.url("invitee", invitation_id=saved.result), message)
    return _meeting_page(unit, round_id, form), form.status


@blueprint.get(f"{MEETING_PATH}/<int:invitation_id>")
@signed_in
@describe_route(_l("Personal link"), expect.UNIT_PLANNERS_AND_SECRETARY)
def invitee(unit: str, round_id: int, invitation_id: int) -> str:
    """Show one invitee's reply and link."""
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
        return _invitee_page(read, meeting, queries.get_invitee(read.session, round_id, invitation_id))


@blueprint.post(f"{MEETING_PATH}/<int:invitation_id>/<any(reply, arrival, email, revoke, reissue):action>")
@signed_in
@describe_route(_l("Cancel or replace the link"), expect.UNIT_PLANNERS_AND_SECRETARY)
def change(unit: str, round_id: int, invitation_id: int, action: str) -> ResponseReturnValue:
    """Record an invitee's reply or the representative who came, or email, revoke or replace their link."""
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
        invited = queries.get_invitee(read.session, round_id, invitation_id)
        reply_form = ReplyForm(invited)
        email_form = EmailForm(invited)
        arrival_form = ArrivalForm(invited)
    invitee_url = meeting.url("invitee", invitation_id=invitation_id)

    def save_reply(uow: UnitOfWork) -> None:
        record_reply(uow, meeting.round_in(uow), invitation_id, reply_form.reply, reply_form.representative)

    def name_representative(uow: UnitOfWork) -> None:
        name_arrived_representative(uow, meeting.round_in(uow), invitation_id, arrival_form.attending_representative)

    def send_link(uow: UnitOfWork) -> None:
        issuing.send_link(uow, meeting.round_in(uow), invitation_id, email_form.email)

    if action == "revoke":
        is_revoked = transact(lambda uow: issuing.revoke_link(uow, meeting.round_in(uow), invitation_id))
        confirm_outcome(is_revoked, _("The link and its QR code no longer work."))
        return redirect(invitee_url, 303)
    if action == "reissue":
        transact(lambda uow: issuing.reissue_link(uow, meeting.round_in(uow), invitation_id))
        return _flash_and_redirect(
            invitee_url, _("The old link no longer works. Send the new letter or link to the invitee.")
        )
    if action == "reply" and reply_form.submit(save_reply):
        return _flash_and_redirect(meeting.url("show"), _("The reply to the invitation is saved."))
    if action == "arrival" and arrival_form.submit(name_representative):
        confirm_edit(arrival_form.is_changed, _("The representative's name is saved."))
        return redirect(invitee_url, 303)
    if action == "email" and email_form.submit(send_link):
        is_sent = bool(email_form.email.strip())
        message = _("The email will be sent shortly.") if is_sent else _("The email address is removed.")
        return _flash_and_redirect(invitee_url, message)
    with reading() as read:
        meeting = load_meeting_page(read, unit, round_id)
        page = _invitee_page(
            read, meeting, invited, reply_form=reply_form, email_form=email_form, arrival_form=arrival_form
        )
    return page, {"reply": reply_form, "arrival": arrival_form, "email": email_form}[action].status


def _invitee_page(
    read: Reading,
    meeting: MeetingPage,
    invited: InviteeRecords,
    *,
    reply_form: ReplyForm | None = None,
    email_form: EmailForm | None = None,
    arrival_form: ArrivalForm | None = None,
) -> str:
    has_valid_link = queries.is_link_valid(read.session, meeting.round, invited.link, read.now)
    return meeting.render(
        "invitee",
        invitee=invited,
        address=personal_url(invited) if has_valid_link else "",
        expires_as_planned=invited.link.is_valid(read.now),
        is_open=queries.is_meeting_open(read.session, meeting.round),
        reply_form=reply_form or ReplyForm(invited),
        email_form=email_form or EmailForm(invited),
        arrival_form=arrival_form or ArrivalForm(invited),
    )


def _flash_and_redirect(target: str, message: str) -> Response:
    flash(message, "done")
    return redirect(target, 303)
