"""The page on which anybody writes an opinion, and its sending."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Final

from flask import abort, jsonify, redirect, render_template, request, url_for
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session
from werkzeug import Response

from engine import SYSTEM
from web.core.composition import Reading, composition, reading, transact
from web.core.http.extensions import csrf
from web.core.permissions.route_guards import public
from web.organization.accounts.credentials.lockout import network_of
from web.organization.accounts.invites.link_emails import has_mail
from web.public.blueprint import ROUND, blueprint, personal, shared
from web.public.form_tokens import Shown, Tickets
from web.public.forms import Form, places_in
from web.public.outline import Entry, outline_of
from web.public.worker import sealed_contact
from workflows.core.calendar import day_of
from workflows.core.personal_data.masking import PUBLIC_OUTPUT
from workflows.core.richtext.blocks import TEXT_KINDS
from workflows.core.thai import shortened
from workflows.organization.units import members_at
from workflows.participation.opinions import public_queries as seen
from workflows.participation.opinions.errors import RoundNotOpen
from workflows.participation.opinions.intake import public_submission
from workflows.participation.opinions.intake.rate_limits import Source
from workflows.participation.opinions.intake.receipts import code_from
from workflows.participation.opinions.register import NewOpinion
from workflows.participation.opinions.rounds import Round
from workflows.plans.states import Level, Way

if TYPE_CHECKING:
    from engine import UnitOfWork

_LONGEST_NAME: Final = 200


@blueprint.get(f"{ROUND}/say")
@public
def say(unit: str, cycle: str, number: int) -> Response:
    """Ask for an opinion on the draft, on one of its objects or on a paragraph."""
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        if request.accept_mimetypes.best == "application/json":  # the script of a page that has used its ticket
            return jsonify(_ticket(heard, read.now)[0].new(read.now, is_open=heard.is_open))
        entry = _asked_entry(read.session, heard)[1]
        if request.args.get("about") and entry is None:
            abort(404)
        return personal(form_page(read, heard, Form(), entry))


@blueprint.post(f"{ROUND}/say")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # nobody is signed in; what comes without our ticket is held
def send(unit: str, cycle: str, number: int) -> Response:
    """Keep an opinion and lead to its receipt; or show it again, with what is wrong or that the time is over."""
    form = Form()

    def keep(uow: UnitOfWork) -> str | None:
        return _keep(uow, seen.public_round(uow.session, unit, cycle, number, now=uow.now), form)

    try:
        try:
            code = transact(keep, actor=SYSTEM)
        except IntegrityError:  # a double tap, and the other one was first
            code = transact(keep, actor=SYSTEM)
    except RoundNotOpen:
        code = None
    if code:
        return redirect(url_for("public.receipt", code=code), HTTPStatus.SEE_OTHER)
    with reading() as read:
        heard = seen.public_round(read.session, unit, cycle, number, now=read.now)
        page = form_page(read, heard, form, _asked_entry(read.session, heard)[1])
        return personal(page, HTTPStatus.UNPROCESSABLE_ENTITY if form.errors else HTTPStatus.CONFLICT)


@blueprint.get("/privacy")
@public
def privacy() -> Response:
    """Say what is kept of a sender, why and how long."""
    settings = composition().settings
    return shared(render_template("public/privacy.html", has_mail=has_mail(settings), days=settings.keep_contacts.days))


def form_page(read: Reading, heard: seen.PublicRound, form: Form, entry: Entry | None) -> str:
    """Return the form with all that the request has typed, and with its ticket if that still holds."""
    settings, (tickets, shown) = composition().settings, _ticket(heard, read.now)
    is_late = not public_submission.is_in_time(heard, read.now - grace_of(shown))
    return render_template(
        "public/say.html",
        heard=heard,
        entry=entry,
        errors=form.errors,
        is_late=is_late,
        ticket=shown.ticket or tickets.new(read.now, is_open=not is_late),
        places=places_in(_provinces(read, heard)),
        has_mail=has_mail(settings),
        days=settings.keep_contacts.days,
    )


def find_entry(session: Session, round_: Round, about: str | None, passage: int | None) -> tuple[str, Entry | None]:
    """Return what an object of the draft is called, and its paragraph or else itself."""
    content = seen.find_draft(session, round_) if about else None
    if content is None or about is None or about not in content.items:
        return "", None
    whole, *passages = outline_of(session, content).entries([content.items[about]])
    entry = next((one for one in passages if one.passage == passage), whole)
    is_figure = entry.view is not None and entry.view.block.kind not in TEXT_KINDS
    # Pages shorten these texts, and the gate would not recognise the first part of a number.
    name = PUBLIC_OUTPUT.mask(f"{entry.text} · {whole.text}" if is_figure else whole.text)
    return shortened(name, _LONGEST_NAME), replace(entry, text=PUBLIC_OUTPUT.mask(entry.text))


def _keep(uow: UnitOfWork, heard: Round, form: Form) -> str | None:
    settings, (tickets, shown) = composition().settings, _ticket(heard, uow.now)
    text, email = form.text(), form.email() if has_mail(settings) else ""
    area = form.area(_provinces(uow, heard)) if request.form.get("area", "").strip() else ""
    if form.errors:
        return None
    name, entry = _asked_entry(uow.session, heard)
    about, passage = (entry.uid, entry.passage) if entry else (None, None)
    code = code_from(tickets.mark("receipt", shown.nonce, about, passage, text))
    new = NewOpinion(
        text=text, way=Way.PUBLIC, channel="site", given_at=uow.now, sector=form.sector(), area=area, on_what=name,
        about=about, passage=passage, once=tickets.mark("once", shown.nonce)[:16].hex(),
    )  # fmt: skip
    envelope = public_submission.Envelope(
        code=code,
        source=source_of(tickets, uow.now),
        doubt=shown.doubt,
        grace=grace_of(shown),
        may_wait="next" in request.form,
        contact=sealed_contact(settings, email, code) if email else None,
    )
    public_submission.send(uow.session, heard, new, envelope)
    return code


def _asked_entry(session: Session, heard: Round) -> tuple[str, Entry | None]:
    return find_entry(session, heard, request.args.get("about"), request.args.get("passage", type=int))


def _ticket(heard: Round, now: dt.datetime) -> tuple[Tickets, Shown]:
    tickets = Tickets(composition().settings.secret_key, heard.id)
    return tickets, tickets.check(request.form.get("form_token", ""), request.form.get("work_token", ""), now)


def grace_of(shown: Shown) -> dt.timedelta:
    """Return how long a form is still accepted after the closing time."""
    return composition().settings.opinion_grace if shown.was_open else dt.timedelta()


def source_of(tickets: Tickets, now: dt.datetime) -> Source:
    """Return the keyed marks and the limits by which floods are detected."""
    settings, place = composition().settings, (str(day_of(now)), network_of(request.remote_addr or ""))
    sender, network = tickets.mark("sender", *place, request.user_agent.string), tickets.mark("network", *place)
    return Source(sender[:12].hex(), network[:12].hex(), settings.opinions_a_day, settings.opinions_alike)


def _provinces(read: Reading, heard: Round) -> tuple[str, ...]:
    unit = heard.document.unit
    return tuple(members_at(read.session, unit, read.now)) if heard.document.level == Level.CLUSTER else (unit,)
