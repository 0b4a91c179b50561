"""Shows the public form for an opinion on a draft plan, and stores what is submitted.

The form has no session. It carries a signed ticket with a proof-of-work challenge, and a failed check is a "doubt" that
holds the opinion for a moderator. `about` is the UID of the part of the plan that is commented on, and `passage` its
paragraph. The sender gets a secret receipt code.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Final

from flask import abort, jsonify, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session
from werkzeug import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.http import address_log
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.organization.accounts.credentials.lockout import network_of
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.public.blueprint import (
    ROUND_PATH,
    blank_form_response,
    blueprint,
    cacheable_response,
    private_response,
)
from saanphaen.web.public.form_tokens import TicketCheck, TicketIssuer
from saanphaen.web.public.forms import OpinionForm, places_in
from saanphaen.web.public.outline import OutlineEntry, outline_of
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.personal_data.masking import PUBLIC_OUTPUT
from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.organization.units import cluster_members_at
from saanphaen.workflows.participation.opinions import public_queries
from saanphaen.workflows.participation.opinions.contacts import has_contacts
from saanphaen.workflows.participation.opinions.errors import RoundNotOpen
from saanphaen.workflows.participation.opinions.intake import public_submission
from saanphaen.workflows.participation.opinions.intake.rate_limits import SubmissionSource
from saanphaen.workflows.participation.opinions.intake.receipts import code_from, find_opinion
from saanphaen.workflows.participation.opinions.register import NewOpinion
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.states import OpinionChannel, OpinionState, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_SUBJECT_LENGTH: Final = 200


class SubjectQuery(Query):
    """The part of the draft and the paragraph on which the sender comments."""

    about = Parameter(str)
    passage = Parameter(int)


@blueprint.get(f"{ROUND_PATH}/say")
@public
@describe_route(_l("Have your say on the draft"), expect.PUBLIC_PLAN)
def say(unit: str, cycle: str, number: int) -> Response:
    """Show the form for an opinion on the draft, on one of its objects or on a paragraph."""
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        if request.accept_mimetypes.best == "application/json":  # The page's script asks for a new ticket.
            return jsonify(_check_ticket(round_, read.now)[0].new(read.now, is_open=round_.is_open))
        entry = _requested_entry(read.session, round_)[1]
        if SubjectQuery().about and entry is None:
            abort(404)
        return blank_form_response(form_page(read, round_, OpinionForm(), entry))


@blueprint.post(f"{ROUND_PATH}/say")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # nobody is signed in; what comes without our ticket is held
@describe_route(_l("Send my opinion"), expect.PUBLIC_PLAN)
def send(unit: str, cycle: str, number: int) -> Response:
    """Store an opinion and redirect to its receipt, or show the form again if it is invalid or late."""
    form = OpinionForm()

    def store(uow: UnitOfWork) -> str | None:
        return _store_opinion(uow, public_queries.public_round(uow.session, unit, cycle, number, now=uow.now), form)

    try:
        try:
            receipt_url = transact(store, actor=SYSTEM)
        except IntegrityError:  # Another request has just used the same proof of work.
            receipt_url = transact(store, actor=SYSTEM)
    except RoundNotOpen:
        receipt_url = None
    if receipt_url:
        return redirect(receipt_url, HTTPStatus.SEE_OTHER)
    with reading() as read:
        round_ = public_queries.public_round(read.session, unit, cycle, number, now=read.now)
        page = form_page(read, round_, form, _requested_entry(read.session, round_)[1])
        return private_response(page, HTTPStatus.UNPROCESSABLE_ENTITY if form.errors else HTTPStatus.CONFLICT)


@blueprint.get("/privacy")
@public
@describe_route(_l("How we use your data"), expect.ANYONE)
def privacy() -> Response:
    """Explain which data about a sender is stored, why and for how long."""
    settings = composition().settings
    with reading() as read:
        keeps_email_addresses = has_mail(settings) or has_contacts(read.session)
    return cacheable_response(
        render_template(
            "public/privacy.html",
            keeps_email_addresses=keeps_email_addresses,
            retention_days=settings.keep_contacts.days,
            addresses=address_log.kept_addresses(settings),
            address_log_days=address_log.RETENTION_DAYS,
        )
    )


def form_page(read: Reading, round_: public_queries.PublicRound, form: OpinionForm, entry: OutlineEntry | None) -> str:
    """Render the form with the submitted values, and with its ticket if that is still valid."""
    settings = composition().settings
    tickets, ticket_check = _check_ticket(round_, read.now)
    is_late = not public_submission.is_in_time(round_, read.now - grace_period_of(ticket_check))
    return render_template(
        "public/say.html",
        # the consultation round
        heard=round_,
        entry=entry,
        form=form,
        errors=form.errors,
        is_late=is_late,
        ticket=(None if form.is_used else ticket_check.ticket) or tickets.new(read.now, is_open=not is_late),
        places=places_in(_provinces(read, round_)),
        has_mail=has_mail(settings),
        retention_days=settings.keep_contacts.days,
    )


def find_entry(
    session: Session, round_: Round, about: str | None, passage: int | None
) -> tuple[str, OutlineEntry | None]:
    """Return the name of an object in the draft, and the entry of its paragraph or else of the object itself."""
    content = public_queries.find_draft(session, round_) if about else None
    if content is None or about is None or about not in content.items:
        return "", None
    whole, *passages = outline_of(session, content).entries([content.items[about]])
    entry = next((candidate for candidate in passages if candidate.passage == passage), whole)
    is_figure = entry.view is not None and entry.view.block.kind not in TEXT_KINDS
    # Mask now: pages shorten these texts, and the output masking would not recognise a truncated number.
    name = PUBLIC_OUTPUT.mask(f"{entry.text} · {whole.text}" if is_figure else whole.text)
    return shortened(name, _MAX_SUBJECT_LENGTH), replace(entry, text=PUBLIC_OUTPUT.mask(entry.text))


def _store_opinion(uow: UnitOfWork, round_: Round, form: OpinionForm) -> str | None:
    """Store the submitted opinion and return the URL of its receipt, or return None if the form has errors."""
    from saanphaen.web.public.worker import encrypt_contact

    settings = composition().settings
    tickets, ticket_check = _check_ticket(round_, uow.now)
    text = form.valid_text()
    email = form.valid_email() if has_mail(settings) else ""
    area = form.valid_area(_provinces(uow, round_)) if form.area.strip() else ""
    if form.errors:
        return None
    name, entry = _requested_entry(uow.session, round_)
    about, passage = (entry.uid, entry.passage) if entry else (None, None)
    nonce = ticket_check.nonce
    while True:
        code = code_from(tickets.keyed_hash("receipt", nonce, about, passage, text))
        earlier = find_opinion(uow.session, code)
        if earlier is None or earlier.state != OpinionState.WITHDRAWN:
            break
        nonce = code  # An opinion that is sent again after its withdrawal gets a new receipt.
    new_opinion = NewOpinion(
        text=text,
        way=OpinionChannel.PUBLIC,
        channel="site",
        given_at=uow.now,
        sector=form.valid_sector(),
        area=area,
        # the subject as text
        on_what=name,
        about=about,
        passage=passage,
        # identifies the proof of work
        once=tickets.keyed_hash("once", nonce)[:16].hex(),
    )
    context = public_submission.SubmissionContext(
        code=code,
        source=submission_source(tickets, uow.now),
        doubt=ticket_check.doubt,
        grace=grace_period_of(ticket_check),
        may_wait=form.may_wait,
        contact=encrypt_contact(settings, email, code) if email else None,
    )
    if earlier is None:
        public_submission.submit_opinion(uow.session, round_, new_opinion, context)
        return url_for("public.receipt", code=code)
    if public_submission.add_details(uow.session, new_opinion, context):
        return url_for("public.receipt", code=code, done="details")
    form.is_used = True
    form.errors["text"] = _(
        "This opinion was already sent with other details, so these were not recorded. If it is another person's,"
        " send it again. To change your own details, first withdraw your opinion on its receipt."
    )
    return None


def _requested_entry(session: Session, round_: Round) -> tuple[str, OutlineEntry | None]:
    query = SubjectQuery()
    return find_entry(session, round_, query.about, query.passage)


def _check_ticket(round_: Round, now: dt.datetime) -> tuple[TicketIssuer, TicketCheck]:
    tickets = TicketIssuer(composition().settings.secret_key, round_.id)
    form = OpinionForm()
    return tickets, tickets.check(form.form_token, form.work_token, now)


def grace_period_of(ticket_check: TicketCheck) -> dt.timedelta:
    """Return how long a form is still accepted after the closing time."""
    return composition().settings.opinion_grace if ticket_check.was_open else dt.timedelta()


def submission_source(tickets: TicketIssuer, now: dt.datetime) -> SubmissionSource:
    """Return the keyed hashes of the sender and their network, with the limits by which floods are detected."""
    settings = composition().settings
    day_and_network = (str(day_of(now)), network_of(request.remote_addr or ""))
    sender = tickets.keyed_hash("sender", *day_and_network, request.user_agent.string)
    network = tickets.keyed_hash("network", *day_and_network)
    return SubmissionSource(sender[:12].hex(), network[:12].hex(), settings.opinions_a_day, settings.opinions_alike)


def _provinces(read: Reading, round_: Round) -> tuple[str, ...]:
    unit = round_.document.unit
    return (
        tuple(cluster_members_at(read.session, unit, read.now))
        if round_.document.level == PlanLevel.CLUSTER
        else (unit,)
    )
