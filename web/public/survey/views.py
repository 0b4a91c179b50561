"""Shows a survey's form and receives its replies, without a script or a cookie.

Anybody can send an open reply, and an invitee replies through a personal link. The form carries a signed ticket instead
of a session, and an open reply without one is held as possible spam.

Options are sent as text, so an edit of the survey cannot change what somebody chose. Each question is sent with its
version, so an answer never counts for a question that its sender did not see.
"""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from http import HTTPStatus

from flask import abort, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.inputs import Button, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.repeated_forms.records import was_sent_with_other_content
from saanphaen.web.public.blueprint import blank_form_response, blueprint, private_response
from saanphaen.web.public.form_tokens import TicketCheck, TicketIssuer
from saanphaen.web.public.invitation.closed import link_closed
from saanphaen.web.public.opinion_form import submission_source
from saanphaen.web.public.survey.reply_form import ReplyForm, read_reply
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt
from saanphaen.workflows.participation.opinions.public_queries import public_unit
from saanphaen.workflows.participation.stakeholders.queries import stakeholders_by_code
from saanphaen.workflows.participation.surveys.errors import LinkAlreadyUsed, SurveyClosed
from saanphaen.workflows.participation.surveys.invitees import find_invitee, send_invited_reply
from saanphaen.workflows.participation.surveys.models import Survey, SurveyInvitee
from saanphaen.workflows.participation.surveys.queries import districts_of, get_survey
from saanphaen.workflows.participation.surveys.replies import require_open, send_reply


class SurveyQuery(Query):
    """Whether a reply has just been sent."""

    sent = Button()


@blueprint.get("/survey/<int:survey_id>", endpoint="survey")
@public
@describe_route(_l("Answer the survey"), expect.PUBLIC_RECORD)
def show_survey(survey_id: int) -> Response:
    """Show the open form, or thank its sender."""
    with reading() as read:
        return _render_survey(read, _published_survey(read, survey_id), None, {})


@blueprint.post("/survey/<int:survey_id>")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # Nobody is signed in. A reply without our ticket is held.
@describe_route(_l("Send my answers"), expect.PUBLIC_RECORD.checked)
def send_survey(survey_id: int) -> Response:
    """Receive an open reply."""
    confirmation_url = url_for("public.survey", survey_id=survey_id, sent=1)
    return transact(lambda uow: _receive(uow, _published_survey(uow, survey_id), None, confirmation_url), actor=SYSTEM)


@blueprint.get("/survey/invited/<code>")
@public
@describe_route(_l("Answer the survey"), expect.PUBLIC_RECORD)
def invited_survey(code: str) -> Response:
    """Show an invitee's form, or say that they have replied."""
    with reading() as read:
        invitee = find_invitee(read.session, code, composition().settings.secret_key)
        if invitee is None:
            return link_closed()
        survey = get_survey(read.session, invitee.survey_id)
        has_closed = survey.closes_at is not None and not survey.is_open(read.now)
        # A reply that was sent in the last moment still gets its confirmation.
        if has_closed and not (invitee.has_replied and SurveyQuery().sent):
            return link_closed()
        return _render_survey(read, survey, invitee, {})


@blueprint.post("/survey/invited/<code>")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # The link is the secret.
@describe_route(_l("Send my answers"), expect.PUBLIC_RECORD.checked)
def send_invited_survey(code: str) -> Response:
    """Receive an invited reply."""

    def receive(uow: UnitOfWork) -> Response:
        invitee = find_invitee(uow.session, code, composition().settings.secret_key)
        if invitee is None:
            return link_closed()
        return _receive(
            uow, _published_survey(uow, invitee.survey_id), invitee, url_for("public.invited_survey", code=code, sent=1)
        )

    return transact(receive, actor=SYSTEM)


def _published_survey(read: Reading, survey_id: int) -> Survey:
    survey = get_survey(read.session, survey_id)
    # A survey has no closing time until it is first opened.
    return survey if survey.closes_at else abort(404)


def _receive(uow: UnitOfWork, survey: Survey, invitee: SurveyInvitee | None, confirmation_url: str) -> Response:
    uow.session.refresh(survey, with_for_update=True)
    reply, errors = read_reply(survey)
    tickets, ticket_check = _check_ticket(uow, survey)
    try:
        # A planner may have closed the survey while this transaction waited for the lock, so read the clock anew.
        require_open(survey, composition().engine.clock.now())
        if errors:
            return _render_survey(uow, survey, invitee, errors, HTTPStatus.UNPROCESSABLE_ENTITY)
        if invitee:
            send_invited_reply(uow, survey, invitee, reply)
        elif was_sent_with_other_content(uow):
            # After Back on a shared device, these may be a correction or another person's answers.
            message = _(
                "A reply from this form is already recorded and cannot be changed, so these answers were not recorded."
                " If they are another person's, send them again."
            )
            return _render_survey(uow, survey, None, {"content": message}, HTTPStatus.CONFLICT, is_new_form=True)
        else:
            has_ticket = ticket_check.doubt is not Doubt.NO_FORM
            send_reply(uow, survey, reply, submission_source(tickets, uow.now), has_ticket=has_ticket)
    except LinkAlreadyUsed as error:
        return _render_survey(uow, survey, None, {"content": user_message(error)}, HTTPStatus.CONFLICT)
    except SurveyClosed:
        errors = {"content": _("This survey has closed, so your answers were not recorded.")}
        return _render_survey(uow, survey, invitee, errors, HTTPStatus.CONFLICT)
    return redirect(confirmation_url, HTTPStatus.SEE_OTHER)


def _check_ticket(read: Reading, survey: Survey) -> tuple[TicketIssuer, TicketCheck]:
    tickets = TicketIssuer(f"{composition().settings.secret_key}:survey", survey.id)
    return tickets, tickets.check(ReplyForm().form_token, "", read.now)


def _render_survey(
    read: Reading,
    survey: Survey,
    invitee: SurveyInvitee | None,
    errors: Mapping[str, str],
    status: HTTPStatus = HTTPStatus.OK,
    *,
    is_new_form: bool = False,
) -> Response:
    tickets, ticket_check = _check_ticket(read, survey)
    is_open = survey.is_open(read.now)
    entry = stakeholders_by_code(read.session, [invitee.unit]).get(invitee.unit) if invitee and is_open else None
    form = ReplyForm()
    own_district = entry.district.rpartition("-")[2] if entry else ""
    kept_ticket = None if is_new_form else ticket_check.ticket
    page = render_template(
        "public/survey.html",
        unit=public_unit(read.session, survey.unit),
        survey=survey,
        form=form,
        errors=errors,
        action=url_for("public.send_invited_survey", send=1, **request.view_args or {})
        if invitee
        else url_for("public.send_survey", survey_id=survey.id, send=1),
        # A URL of its own keeps the next person's form from replacing the browser's copy of this one.
        next_form_url=url_for("public.survey", survey_id=survey.id, form=secrets.token_urlsafe(6)),
        is_open=is_open,
        is_invited=invitee is not None,
        is_sent=invitee.has_replied if invitee else SurveyQuery().sent,
        is_sender=SurveyQuery().sent,
        ticket=kept_ticket or tickets.new(read.now, is_open=is_open),
        districts=districts_of(survey.unit),
        district=own_district if form.district is None else form.district,
    )
    return private_response(page, status) if errors else blank_form_response(page)
