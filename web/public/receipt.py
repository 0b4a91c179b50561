"""The receipt page, on which the holder of the code reads, follows, corrects or withdraws an opinion."""

from __future__ import annotations

import datetime as dt
from http import HTTPStatus
from typing import TYPE_CHECKING, Final

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug import Response

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.http.extensions import csrf
from saanphaen.web.core.inputs import Action, Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.repeated_forms.records import forget_forms_leading_to
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.public.blueprint import blueprint, private_response
from saanphaen.web.public.forms import OpinionForm
from saanphaen.web.public.opinion_form import find_entry, form_page
from saanphaen.workflows.budget.monitoring.releases.queries import released_promises
from saanphaen.workflows.core.personal_data.masking import PUBLIC
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.participation.opinions import contacts, public_queries
from saanphaen.workflows.participation.opinions.answers.report import answers_to_opinions
from saanphaen.workflows.participation.opinions.errors import RoundNotOpen
from saanphaen.workflows.participation.opinions.intake import public_submission
from saanphaen.workflows.participation.opinions.intake.receipts import find_opinion, format_code
from saanphaen.workflows.participation.opinions.public_stages import PublicStage, stage_progress_of
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.states import FINAL_STATES

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_INPUT_LENGTH: Final = 500


class ReceiptSearch(Action):
    """A receipt's code or link, as it was typed."""

    code = Code()


class ReceiptQuery(Query):
    """The action that the sender has just completed."""

    done = Code()


@blueprint.get("/receipt")
@public
@describe_route(_l("Look up your answer with your receipt code"), expect.ANYONE)
def find_receipt() -> Response:
    """Show the form for entering a receipt code."""
    return private_response(render_template("public/find_receipt.html", form=ReceiptSearch(), errors={}))


@blueprint.post("/receipt")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # it changes nothing
@describe_route(_l("Open the receipt"), expect.ANYONE.checked)
def open_receipt() -> Response:
    """Redirect to the receipt whose code was typed, or whose link was pasted."""
    code = format_code(ReceiptSearch().code[-_MAX_INPUT_LENGTH:].rpartition("/receipt/")[2].partition("?")[0])
    with reading() as read:
        if find_opinion(read.session, code) is None:
            return _unknown_code_page(HTTPStatus.UNPROCESSABLE_ENTITY)
    return redirect(url_for("public.receipt", code=code), HTTPStatus.SEE_OTHER)


@blueprint.get("/receipt/<code>")
@public
@describe_route(_l("Receipt for your opinion"), expect.PUBLIC_RECORD)
def receipt(code: str) -> Response:
    """Show an opinion to its sender, with its status and answer."""
    with reading() as read:
        if find_opinion(read.session, code) is None:
            return _unknown_code_page(HTTPStatus.NOT_FOUND)
        return private_response(_render_receipt(read, code, OpinionForm()))


@blueprint.post("/receipt/<code>/<any(correct, withdraw, tell, forget):action_name>")
@public
@csrf.exempt  # type: ignore[untyped-decorator]  # the code is the token: no other site knows it
@describe_route(_l("Correct or withdraw an opinion by its receipt"), expect.PUBLIC_RECORD)
def change(code: str, action_name: str) -> Response:
    """Correct or withdraw an opinion, or add ("tell") or remove ("forget") an email address.

    If a correction comes too late, the form for a new opinion is shown instead.
    """
    form = OpinionForm()
    try:
        transact(lambda uow: _apply_action(uow, format_code(code), action_name, form), actor=SYSTEM)
    except RoundNotOpen:
        with reading() as read:
            round_, opinion = public_submission.get_by_receipt(read.session, code)
            entry = find_entry(read.session, round_, opinion.about, opinion.passage)[1]
            public_round = public_queries.as_public(read.session, round_, now=read.now)
            return private_response(form_page(read, public_round, form, entry), HTTPStatus.CONFLICT)
    if not form.errors:
        return redirect(url_for("public.receipt", code=format_code(code), done=action_name), HTTPStatus.SEE_OTHER)
    with reading() as read:
        return private_response(_render_receipt(read, code, form), HTTPStatus.UNPROCESSABLE_ENTITY)


def _apply_action(uow: UnitOfWork, code: str, action: str, form: OpinionForm) -> None:
    from saanphaen.web.public.worker import encrypt_contact

    session = uow.session
    settings = composition().settings
    round_, opinion = public_submission.get_by_receipt(session, code, locked=True)
    if action == "withdraw":
        public_submission.withdraw(session, round_, opinion)
        forget_forms_leading_to(uow, url_for("public.receipt", code=code))
    elif action == "forget":
        contacts.delete_contact(session, opinion)
    elif action == "correct":
        text = form.valid_text()
        if not form.errors:
            public_submission.correct(session, round_, opinion, text, moment=uow.now - settings.opinion_grace)
    elif has_mail(settings) and contacts.awaits_answer(round_, opinion) and (email := form.valid_email(is_needed=True)):
        contacts.store_contact(session, opinion, encrypt_contact(settings, email, code), now=uow.now)


def _render_receipt(read: Reading, code: str, form: OpinionForm) -> str:
    session = read.session
    settings = composition().settings
    round_, opinion = public_submission.get_by_receipt(session, code)
    consultation = round_.consultation
    awaits_answer = contacts.awaits_answer(round_, opinion)
    has_contact = contacts.has_contact(session, opinion)
    is_answered = consultation.published_at and opinion.disposition
    return render_template(
        "public/receipt.html",
        # the consultation round
        heard=public_queries.as_public(session, round_, now=read.now),
        code=format_code(code),
        opinion=opinion,
        done=ReceiptQuery().done,
        place=thai_area_name(opinion.area) if opinion.area else "",
        entry=find_entry(session, round_, opinion.about, opinion.passage)[1],
        group=answers_to_opinions(session, round_, [opinion]).get(opinion.id),
        # the published progress of the projects that the answer promised
        promises=released_promises(session, opinion.group_id) if is_answered and opinion.group_id else [],
        is_over=round_.is_final or round_.document.state in FINAL_STATES,
        skips=[
            skip
            for skip in public_queries.skipped_consultation_steps(session, round_.document)
            if skip.round == consultation.round
        ],
        expected_answer_day=_expected_day(read, round_) if awaits_answer else None,
        release_days=settings.release_days,
        may_correct=public_submission.may_correct(round_, opinion, read.now),
        has_contact=has_contact,
        is_undelivered=has_contact and contacts.is_undelivered(session, opinion),
        has_mail=awaits_answer and has_mail(settings),
        retention_days=settings.keep_contacts.days,
        names_somebody=opinion.public_text is None and PUBLIC.mask(opinion.text) != opinion.text,
        form=form,
        errors=form.errors,
    )


def _expected_day(read: Reading, round_: Round) -> dt.date | None:
    stages = stage_progress_of(read.session, round_.document, round_.consultation, now=read.now)
    ahead = (progress for progress in stages if not (progress.is_done or progress.is_outdated))
    return next((progress.day for progress in ahead if progress.stage is PublicStage.ANSWERING), None)


def _unknown_code_page(status: HTTPStatus) -> Response:
    errors = {"code": _("No receipt has this code. Check its 12 letters and digits.")}
    return private_response(render_template("public/find_receipt.html", form=ReceiptSearch(), errors=errors), status)
