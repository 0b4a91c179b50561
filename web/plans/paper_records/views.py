"""Views that list a plan's paper records and enter new ones.

A paper record is a reply, decision or signature that was made outside the application, and a second person must confirm
it. A wet signature is a signature by hand. "Before adoption" is work that a unit did before it began to use the
application.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial

from flask import Blueprint, abort, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.error_pages.error_handlers import error_page
from saanphaen.web.core.error_pages.error_texts import ErrorText
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files, takes_long_form
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.organization.approvals.descriptions import HEADINGS
from saanphaen.web.organization.approvals.forms import redirect_to_waiting_request, send_for_confirmation, show_refusal
from saanphaen.web.plans.attachments.personal_data import search_uploaded_book
from saanphaen.web.plans.paper_records import closing_order_form, decisions_form, earlier_work_form, task_letter_form
from saanphaen.web.plans.paper_records.closing_order_form import round_url
from saanphaen.web.plans.paper_records.letter_fields import plan_url
from saanphaen.web.plans.plan_page.page import visible_document
from saanphaen.web.processes.tasks.completion.remedies import remedy_links
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.approvals.commands import Command
from saanphaen.workflows.organization.approvals.queries import may_read
from saanphaen.workflows.organization.structure.installation_scope import adopted_on
from saanphaen.workflows.participation.opinions import closing_orders
from saanphaen.workflows.participation.opinions.comment_period import open_until
from saanphaen.workflows.participation.opinions.early_closing import may_order_early_closing, shorten_comment_period
from saanphaen.workflows.participation.opinions.errors import WindowClosed
from saanphaen.workflows.participation.opinions.process.closing import open_rounds
from saanphaen.workflows.participation.opinions.rounds import get_round
from saanphaen.workflows.plans.editions.lifecycle import includes_planner_group
from saanphaen.workflows.plans.handover.shown_content import editions_shown_by_task, serialise_shown_editions
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records import before_adoption, wet_signatures
from saanphaen.workflows.plans.paper_records.errors import PlanMovedOn
from saanphaen.workflows.plans.paper_records.options import (
    list_paper_options,
    list_paper_records,
    paper_command_for_task,
)
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.paper_records.task_letters import TaskLetter
from saanphaen.workflows.plans.paper_records.wet_signatures import RecordSignature
from saanphaen.workflows.plans.schedule.cycles import plan_key

blueprint = Blueprint("paper_records", __name__, url_prefix="/plans/<cycle>/<unit>/from-paper")
set_access_heading(blueprint, "plans")

_NO_EARLIER_WORK = ErrorText(
    _l("This plan has no stage that can be recorded as done before adoption."),
    _l("Nothing was changed."),
    _l("Check the current step on the plan page, and do the work in its task."),
)


class SignatureConsent(Action):
    """The button that allows signatures on paper with `1`, and otherwise forbids them."""

    allowed = Code()


@blueprint.get("")
@signed_in
@describe_route(_l("Paper records"), expect.RUNNING_PLAN_STAFF_AND_OVERSEERS)
def index(cycle: str, unit: str) -> str:
    """List what the signed-in person can record for a plan, and what is on record."""
    with reading() as read:
        document = _readable_plan(read, cycle, unit)
        actor = current_user.actor
        allowed = wet_signatures.wet_signatures_allowed(read.session, document, read.now)
        task_options = list_paper_options(read, document, actor.groups)
        options = [
            (
                task_letter_form.format_task_title(read, option.task, option.command),
                plan_url(".record", document.plan_key, option.task.id),
            )
            for option in task_options
            if option.refusal is None
        ]
        refusal = next((option.refusal for option in task_options if option.refusal), None)
        if includes_planner_group(actor.groups, document.level, unit) and before_adoption.recordable_stages(
            read, document
        ):
            options.insert(0, (_("Work done before adoption"), plan_url(".earlier_work", document.plan_key)))
        if allowed and wet_signatures.secretary_of(document) in actor.groups:
            rounds = (round_ for round_ in open_rounds(read.session, document.plan_key) if open_until(round_, read.now))
            options += [(_("Shorten the comment period"), round_url(".closing_order", round_)) for round_ in rounds]
        return render_template(
            "paper_records/index.html",
            document=document,
            options=options,
            records=list_paper_records(read.session, document),
            wet_signatures_allowed=allowed,
            signature_refusal=user_message(refusal) if allowed and refusal else "",
            may_allow=wet_signatures.may_set_wet_signature_consent(read, document, actor, allowed=not allowed),
        )


@blueprint.post("/wet-signatures")
@signed_in
@describe_route(_l("Stop allowing signatures on paper"), expect.RUNNING_PLAN_GOVERNOR)
def allow_signatures(cycle: str, unit: str) -> ResponseReturnValue:
    """Let the signer allow or forbid wet signatures."""
    allowed = SignatureConsent().allowed == "1"
    is_changed = transact(
        lambda uow: wet_signatures.set_wet_signature_consent(uow, _readable_plan(uow, cycle, unit), allowed=allowed)
    )
    message = _("Signatures on paper are allowed.") if allowed else _("Signatures on paper are not allowed.")
    confirm_outcome(is_changed, message)
    return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)


@blueprint.route("/tasks/<task_id>", methods=["GET", "POST"])
@signed_in
@takes_files
@takes_long_form
@describe_route(_l("Record the letter"), expect.RUNNING_PLAN_STAFF_AND_OVERSEERS.not_found)
def record(cycle: str, unit: str, task_id: str) -> ResponseReturnValue:
    """Record the letter that completes a task."""
    with reading() as read:
        document = _readable_plan(read, cycle, unit)
        task = read.tasks.get(task_id)
        belongs_to_plan = task.business_key == document.plan_key
        kind = paper_command_for_task(task, document, current_user.actor.groups) if belongs_to_plan else None
        if not kind:
            abort(404)
        if request.method != "POST" and task.ended_at is not None:
            return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)
        if waiting := redirect_to_waiting_request(read, task_request_subject(task.id)):
            return waiting
        form: Form
        build_command: Callable[[], Command]
        if issubclass(kind, TaskLetter):
            form = task_letter_form.TaskLetterForm(read, task, kind)
            build_command = form.command
        else:
            form = decisions_form.DecisionsForm(read, document)
            build_command = partial(form.command, task)
        shown = editions_shown_by_task(read.session, task) if kind is RecordSignature else ()
        context = {
            "task_title": task_letter_form.format_task_title(read, task, kind),
            "shown": serialise_shown_editions(shown),
            "edition": list(task_letter_form.edition_facts(read, shown)),
        }
    return _submit_or_render_form(form, build_command, document, kind, context, signed=task if shown else None)


@blueprint.route("/before-adoption", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Work done before adoption"), expect.RUNNING_PLAN_DRAFTERS, post=expect.RUNNING_PLAN_DRAFTERS.checked
)
def earlier_work(cycle: str, unit: str) -> ResponseReturnValue:
    """Record the stages that were done before adoption."""
    with reading() as read:
        document = _readable_plan(read, cycle, unit)
        if not includes_planner_group(current_user.actor.groups, document.level, unit):
            abort(403)
        if waiting := redirect_to_waiting_request(read, before_adoption.earlier_work_subject(document)):
            return waiting
        if not (stages := [stage.code for stage in before_adoption.recordable_stages(read, document)]):
            if request.method == "POST":
                raise PlanMovedOn
            return error_page(409, _NO_EARLIER_WORK)
        form = earlier_work_form.EarlierWorkForm(read, stages)
        edition_hash = before_adoption.latest_edition_hash(read, document)
        adopted = adopted_on(read.session, unit, read.now)
    build_command = partial(form.command, document.plan_key, edition_hash)
    return _submit_or_render_form(
        form, build_command, document, before_adoption.RecordEarlierWork, {"adopted": adopted}
    )


@blueprint.route("/rounds/<int:number>/closing-order", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Shorten the comment period"),
    expect.RUNNING_PLAN_GOVERNOR_AND_SECRETARY,
    post=expect.RUNNING_PLAN_GOVERNOR_AND_SECRETARY.checked,
)
def closing_order(cycle: str, unit: str, number: int) -> ResponseReturnValue:
    """Shorten a comment period: the signer gives the order, or the secretary records it from paper."""
    with reading() as read:
        document = _readable_plan(read, cycle, unit)
        on_paper = not may_order_early_closing(read, document, current_user.actor)
        if on_paper and wet_signatures.secretary_of(document) not in current_user.actor.groups:
            abort(403)
        round_ = get_round(read.session, f"{document.plan_key}/{number}")
        if request.method != "POST" and open_until(round_, read.now) is None:
            raise WindowClosed
        if on_paper and (waiting := redirect_to_waiting_request(read, closing_orders.closing_order_subject(round_))):
            return waiting
        form = closing_order_form.ClosingOrderForm(read, on_paper=on_paper)
        key = round_.key
    if not on_paper and form.validate():
        try:
            if page := closing_order_form.confirmation_page(form, key):
                return page
            transact(lambda uow: shorten_comment_period(uow, get_round(uow.session, key), form.order()))
        except DomainError as error:
            show_refusal(form, error)
        else:
            return redirect(round_url("opinions.announce", round_), code=303)
    context = {
        "closes": round_.consultation.window_closes_at,
        "button": "" if on_paper else _("Review the order"),
    }
    build_command = partial(form.command, key)
    return _submit_or_render_form(form, build_command, document, closing_orders.RecordClosingOrder, context)


def _readable_plan(read: Reading, cycle: str, unit: str) -> Document:
    """Return the plan, or abort if the user may not read its paper records."""
    document = visible_document(read, current_user, plan_key(cycle, unit))
    return document if may_read(current_user.actor.groups, document.unit) else abort(403)


def _submit_or_render_form(
    form: Form,
    build_command: Callable[[], Command],
    document: Document,
    kind: type[Command],
    context: Mapping[str, object],
    *,
    signed: Task | None = None,
) -> ResponseReturnValue:
    """Send a valid form for confirmation, or else render the form.

    `signed` is the signing task whose warnings the page shows.
    """
    if response := send_for_confirmation(form, build_command):
        command = build_command()
        for book in command.books() if isinstance(command, before_adoption.RecordEarlierWork) else ():
            search_uploaded_book(book.stored)
        return response
    context = {**context, "form": form, "document": document, "command": kind, "heading": HEADINGS[kind.kind]}
    remedies = remedy_links([form.refusal] if form.refusal else [])
    with reading() as read:
        warnings = task_letter_form.signer_warnings(read, signed) if signed else ()
        page = render_template("paper_records/form.html", warnings=warnings, remedies=remedies, **context)
    return page, form.status
