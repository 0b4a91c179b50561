"""Shows partners' support, and lets an organisation offer its own without an account or JavaScript.

`about` is the UID of the project. The form carries a signed ticket instead of a session, and an offer without one is
held as possible spam.
"""

from __future__ import annotations

import datetime as dt
import re
import secrets
from http import HTTPStatus
from typing import Final

from flask import abort, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from werkzeug import Response

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT
from saanphaen.web.organization.accounts.credentials.lockout import network_of
from saanphaen.web.public.blueprint import blank_form_response, blueprint, cacheable_response, private_response
from saanphaen.web.public.form_tokens import TicketCheck, TicketIssuer
from saanphaen.web.public.forms import PublicForm
from saanphaen.web.public.support.queries import public_partner_support
from saanphaen.workflows.budget.monitoring.releases.queries import published_project_name
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.email_lists import find_addresses
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.participation.opinions.intake.rate_limits import Doubt, SubmissionSource
from saanphaen.workflows.participation.opinions.public_queries import public_unit
from saanphaen.workflows.participation.partnerships.choices import approved_project
from saanphaen.workflows.participation.partnerships.errors import TooManyOffers
from saanphaen.workflows.participation.partnerships.models import Offer
from saanphaen.workflows.participation.partnerships.offers import receive

_OFFERS_A_DAY: Final = 5
_MAX_LINE_LENGTH: Final = 200
_PHONE_DIGITS: Final = 9


class OfferForm(PublicForm):
    """An organisation's offer of support."""

    organisation = Code()
    contact = Code()
    amount = Code()


class OfferQuery(Query):
    """The reference of the offer that has just been sent."""

    sent = Code()


@blueprint.get("/<unit>/support")
@public
@describe_route(_l("Support from partners"), expect.PUBLIC_PLAN)
def support(unit: str) -> Response:
    """List what partners have promised and delivered to a unit."""
    with reading() as read:
        owner = public_unit(read.session, unit)
        unit_support = public_partner_support(read.session, owner.code)
        return cacheable_response(render_template("public/support/index.html", unit=owner, support=unit_support))


@blueprint.get("/<unit>/support/project/<path:about>")
@public
@describe_route(_l("Offer to support this project"), expect.PUBLIC_PLAN)
def support_project(unit: str, about: str) -> Response:
    """Show a public project's support, with the form for an offer."""
    return blank_form_response(_render_project(unit, about, OfferForm()))


@blueprint.post("/<unit>/support/project/<path:about>")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # nobody is signed in; an offer without a ticket is held
@describe_route(_l("Send the offer of support"), expect.PUBLIC_PLAN.checked)
def offer_support(unit: str, about: str) -> Response:
    """Store an offer, or show the form again with its errors."""
    form = OfferForm()
    with reading() as read:
        owner, name = _project(read.session, unit, about)
    values = _read_offer_fields(form) | {"unit": owner.code, "about": about, "about_name": name}
    if not form.errors:
        try:
            reference = transact(lambda uow: _store(uow, values), actor=SYSTEM)
            return redirect(
                url_for("public.support_project", unit=unit, about=about, sent=reference), HTTPStatus.SEE_OTHER
            )
        except TooManyOffers as error:
            form.errors["text"] = user_message(error)
    return private_response(_render_project(unit, about, form), HTTPStatus.UNPROCESSABLE_ENTITY)


def _project(session: Session, unit: str, uid: str) -> tuple[Unit, str]:
    owner = public_unit(session, unit)
    return owner, published_project_name(session, owner.code, uid) or approved_project(session, owner, uid) or abort(
        404
    )


def _render_project(unit: str, uid: str, form: OfferForm) -> str:
    reference = OfferQuery().sent
    with reading() as read:
        owner, name = _project(read.session, unit, uid)
        tickets, ticket_check = _check_ticket(read.now)
        return render_template(
            "public/support/project.html",
            unit=owner,
            name=name,
            is_sent=bool(reference),
            form=form,
            errors=form.errors,
            support=public_partner_support(read.session, owner.code, uid),
            retention_days=composition().settings.keep_contacts.days,
            ticket=ticket_check.ticket or tickets.new(read.now, is_open=True),
            reference=reference if re.fullmatch("[0-9A-F]{8}", reference) else "",
        )


def _read_offer_fields(form: OfferForm) -> dict[str, str | int]:
    organisation = tidy(form.organisation)
    contact = tidy(form.contact)
    if not 1 < len(organisation) <= _MAX_LINE_LENGTH:
        form.errors["organisation"] = _("Enter the organisation's name, in at most 200 characters.")
    if len(contact) > _MAX_LINE_LENGTH or not (
        find_addresses(contact) or sum(map(str.isdigit, contact)) >= _PHONE_DIGITS
    ):
        form.errors["contact"] = _("Enter a telephone number or an email address, in at most 200 characters.")
    if not (text := form.valid_text()):
        form.errors["text"] = _("Describe what you can offer.")
    amount = parse_baht(tidy(form.amount) or "0")
    if amount is None:
        form.errors["amount"] = str(INVALID_AMOUNT)
    return {"organisation": organisation, "contact": contact, "text": text, "amount": amount or 0}


def _check_ticket(now: dt.datetime) -> tuple[TicketIssuer, TicketCheck]:
    tickets = TicketIssuer(f"support:{composition().settings.secret_key}", 0)
    return tickets, tickets.check(OfferForm().form_token, "", now)


def _store(uow: UnitOfWork, values: dict[str, str | int]) -> str:
    tickets, ticket_check = _check_ticket(uow.now)

    def daily_hash(purpose: str, *facts: str | int) -> str:
        return tickets.keyed_hash(purpose, str(day_of(uow.now)), *facts)[:16].hex()

    network = network_of(request.remote_addr or "")
    sender = daily_hash("sender", network, request.user_agent.string)
    source = SubmissionSource(sender, daily_hash("network", network), _OFFERS_A_DAY, _OFFERS_A_DAY)
    offer = Offer(key=secrets.token_hex(16), **values)
    return receive(
        uow, offer, source, text_key=daily_hash("words", offer.text), has_ticket=ticket_check.doubt != Doubt.NO_FORM
    ).reference
