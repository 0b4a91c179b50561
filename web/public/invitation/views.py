"""An invitee's own page: the meeting, the reply, comments and the QR code. Opening it changes nothing."""

from __future__ import annotations

from http import HTTPStatus
from typing import TYPE_CHECKING

from flask import redirect, render_template, url_for
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.inputs import Button, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.participation.invitations import labels
from saanphaen.web.participation.invitations.page import personal_url
from saanphaen.web.public.blueprint import blueprint, private_response
from saanphaen.web.public.forms import PublicForm
from saanphaen.web.public.invitation.closed import link_closed
from saanphaen.workflows.participation.invitations import replies
from saanphaen.workflows.participation.invitations.comments import (
    comments_of,
    invitee_awaiting_answers,
    is_answered_by_email,
)
from saanphaen.workflows.participation.invitations.errors import InvalidEntry, MeetingClosed, TooManyComments
from saanphaen.workflows.participation.invitations.queries import is_meeting_open
from saanphaen.workflows.participation.opinions.answers.report import answers_to_opinions
from saanphaen.workflows.participation.opinions.public_queries import as_public
from saanphaen.workflows.participation.opinions.rounds import round_of
from saanphaen.workflows.plans.queries.letters import invitation_of
from saanphaen.workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class InvitationForm(PublicForm):
    """An invitee's reply and comment."""

    reply = Parameter(str)
    representative = Parameter(str)
    # The reply that the page showed, so that a newer stored reply is not overwritten.
    shown_reply = Parameter(str)
    shown_representative = Parameter(str)
    subject = Code()
    comment = Button()


class InvitationQuery(Query):
    """What the invitee has just saved."""

    done = Code()


@blueprint.get("/i/<code>")
@public
@describe_route(_l("Your invitation to the consultation"), expect.PUBLIC_RECORD)
def invitation(code: str) -> Response:
    """Show the invitation of a valid link, and the answers to its comments even after it has expired."""
    return _render_invitation(code, InvitationForm(), HTTPStatus.OK, outcome=InvitationQuery().done)


@blueprint.post("/i/<code>")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # the code is the token: no other site knows it
@describe_route(_l("Send my reply"), expect.PUBLIC_RECORD.checked)
def answer_invitation(code: str) -> Response:
    """Store a reply or a comment. A comment is sent only by its own button, and otherwise stays in its field."""
    form = InvitationForm()
    text = form.valid_text() if form.comment else ""
    values = replies.ReplyValues(form.reply or "", form.representative or "")
    shown = None
    if form.shown_reply is not None:
        shown = replies.ReplyValues(form.shown_reply, form.shown_representative or "")
    has_newer_reply = is_repeat = False

    def save(uow: UnitOfWork) -> bool:
        nonlocal has_newer_reply, is_repeat
        invitee = replies.invitee_of_valid_link(uow.session, code, composition().settings.secret_key, uow.now)
        if invitee and (values.answer or not form.comment):
            has_newer_reply = replies.change_reply(uow.session, invitee, values, shown)
        if invitee and text:
            is_repeat = not replies.add_comment(uow.session, invitee, text, form.subject, uow.now)
        return invitee is not None

    try:
        if not form.errors and transact(save, actor=SYSTEM):
            outcome = "kept" if has_newer_reply else "reply"
            if not text and ((form.text or "") + form.subject).strip():
                return _render_invitation(code, form, HTTPStatus.OK, outcome=outcome, has_unsent=True)
            target = url_for(
                "public.invitation",
                code=code,
                done="comment" if text else outcome,
                already_received=1 if is_repeat else None,
            )
            return redirect(target, HTTPStatus.SEE_OTHER)
    except MeetingClosed:
        return _render_invitation(code, form, HTTPStatus.CONFLICT)
    except (InvalidEntry, TooManyComments) as error:
        form.errors[str(error.facts["field"])] = user_message(error)
    return _render_invitation(code, form, HTTPStatus.UNPROCESSABLE_ENTITY)


def _render_invitation(
    code: str, form: InvitationForm, status: HTTPStatus, *, outcome: str = "", has_unsent: bool = False
) -> Response:
    settings = composition().settings
    with reading() as read:
        invitee = replies.invitee_of_valid_link(read.session, code, settings.secret_key, read.now)
        is_expired = invitee is None
        invitee = invitee or invitee_awaiting_answers(read.session, code, settings.secret_key, read.now)
        if invitee is None:
            return link_closed()
        comments = comments_of(read.session, invitee)
        round_ = round_of(read.session, invitee.invitation.consultation_id)
        details = invitation_of(read, round_.consultation)
        page = render_template(
            "public/invitation.html",
            # the consultation round
            heard=as_public(read.session, round_, now=read.now),
            invitee=invitee,
            code=code,
            expires_as_planned=invitee.link.is_valid(read.now),
            meeting_details=details,
            is_expired=is_expired,
            is_open=not is_expired and is_meeting_open(read.session, round_),
            comments=comments,
            answer_of=answers_to_opinions(read.session, round_, comments),
            is_over=round_.is_final or round_.document.state in FINAL_STATES,
            emails_answers=has_mail(settings) and is_answered_by_email(invitee),
            qr=qr_code_svg(personal_url(invitee)),
            words=labels,
            outcome=outcome,
            has_unsent=has_unsent,
            form=form,
            errors=form.errors,
            retention_days=settings.keep_contacts.days,
        )
    return private_response(page, status)
