"""Views in which the senders and the receivers of proposals read, send and answer them.

An offer is a sealed (frozen) copy of the project. If the two units use different installations, they exchange offers
and answers in a "sealed file", which is a digitally signed PDF.
"""

from __future__ import annotations

import threading
from typing import Final

from flask import flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.submitted_forms import form_source_url
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import background, signed_in
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.cluster_offers.access import open_proposal
from saanphaen.web.plans.projects.cluster_offers.duplicates import duplicates_of
from saanphaen.web.plans.projects.cluster_offers.forms import ExplanationForm, OfferForm, ReplyForm
from saanphaen.web.plans.projects.cluster_offers.labels import (
    answer_label,
    position_label,
    proposal_url,
    revision_label,
)
from saanphaen.web.plans.projects.cluster_offers.page import (
    OFFER_LABELS,
    offers_title,
    received_offers_context,
    sent_offers_context,
    single_offer_context,
)
from saanphaen.web.plans.working_copy import load_workspace, plan_to_write, plan_url_arguments
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.offers.answering import record_offer_answer
from saanphaen.workflows.plans.content.offers.follow_up import acknowledge
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.sending import offer_projects
from saanphaen.workflows.plans.content.offers.settling import Remedy, plan_to_settle, settle
from saanphaen.workflows.plans.content.similarity.duplicate_search import (
    DuplicateSearchRunner,
    SearchProgress,
    get_search_progress,
    request_search,
)
from saanphaen.workflows.plans.data_requests.inputs import find_cluster, takes_only_addenda
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.importing import received_call
from saanphaen.workflows.plans.paper_records.exchange.queries import exchange_partners
from saanphaen.workflows.plans.schedule.cycles import plan_key
from saanphaen.workflows.plans.states import PlanLevel

_SEARCH_LOCK: Final = threading.Lock()

blueprint.add_app_template_global(answer_label)
blueprint.add_app_template_global(offers_title)
blueprint.add_app_template_global(position_label)
blueprint.add_app_template_global(proposal_url)
blueprint.add_app_template_global(revision_label)
blueprint.record_once(
    lambda state: state.app.jinja_env.globals.update(offer_words=OFFER_LABELS, funder_labels=FUNDER_LABELS)
)


class ProgressQuery(Query):
    """The search that a page waits for."""

    search_hash = Code(name="of")


class RemedyChoice(Query):
    """The remedy that a button names, and the facts that its page showed."""

    remedy = Code(name="funder")
    basis = Code()


class RevisionQuery(Query):
    """With `revision=this`, an offer's URL shows that revision instead of the proposal's current one."""

    revision = Code()


@blueprint.get("/offers")
@signed_in
@describe_route(_l("Offers to the cluster"), expect.PLAN_STAFF)
def offers(cycle: str, unit: str) -> str:
    """List the offers that a cluster received, or the projects that a province has offered or could offer."""
    return _offers_page(cycle, unit)


def _offer_form(read: Reading, plan: Document) -> OfferForm:
    """Return the form, with the development issues of the last call that the plan has imported."""
    package = received_call(read.session, plan.id)
    issues = package.call.issues if package and package.call else ()
    return OfferForm([" ".join(issue.name.split()) for issue in issues])


def _offers_page(cycle: str, unit: str, form: OfferForm | None = None) -> str:
    with reading() as read:
        space = load_workspace(read, cycle, unit)
        if space.document.level == PlanLevel.CLUSTER:
            return render_template(
                "projects/proposals.html", space=space, form=ReplyForm(), **received_offers_context(read, space, "")
            )
        context = sent_offers_context(read, space)
        if form is None:
            form = _offer_form(read, space.document) if context.get("is_external") else OfferForm(())
        return render_template("projects/offers_sent.html", space=space, form=form, **context)


def mention_late_referral(plan_key: str, form: ReplyForm, count: int) -> None:
    """Tell the user if referred projects reached the cluster after its closing."""
    if form.outcome != OfferState.REFERRED or not form.to_cluster:
        return
    with reading() as read:
        cluster = find_cluster(read.session, get_document(read.session, plan_key))
        if cluster and takes_only_addenda(cluster):
            flash(_("Projects that were offered after the closing, as an addendum: %(count)s", count=count), "due")


def received_url(cycle: str, unit: str) -> str:
    """Return the URL of the proposals that a plan has received."""
    return url_for("projects.offers" if unit in clusters() else "projects.proposals", cycle=cycle, unit=unit)


@blueprint.get("/offers/duplicates")
@signed_in
@background
@describe_route(_l("Duplicate search progress"), expect.PLAN_STAFF)
def duplicates_progress(cycle: str, unit: str) -> Response:
    """Answer a page's poll, with an event once the search for duplicates has finished."""
    with reading() as read:
        document = load_workspace(read, cycle, unit).document
        progress = get_search_progress(read.session, document.id, ProgressQuery().search_hash)
    return Response(
        status=204, headers={} if progress is SearchProgress.WAITING else {"HX-Trigger": "duplicates-sought"}
    )


@blueprint.post("/offers/duplicates")
@signed_in
@describe_route(_l("Search now"), expect.PLAN_STAFF)
def seek_duplicates(cycle: str, unit: str) -> Response:
    """Queue the search for duplicates.

    A request from the page's button also runs it at once, in case no worker is running or the job has failed.
    """
    with reading() as read:
        duplicates = duplicates_of(read, load_workspace(read, cycle, unit))
    is_script = bool(request.headers.get("HX-Request"))
    if duplicates is not None and duplicates.progress is not SearchProgress.READY:
        transact(lambda uow: request_search(uow, duplicates.search_query))
        if not is_script:
            with _SEARCH_LOCK:
                DuplicateSearchRunner(composition().engine).run_due_searches(duplicates.search_query.document_id)
    if is_script:
        return Response(status=204)
    return redirect(form_source_url() or url_for("projects.offers", cycle=cycle, unit=unit), code=303)


@blueprint.post("/offers")
@signed_in
@describe_route(_l("Offer the ticked projects"), expect.PROVINCE_DRAFT_EDITORS.checked)
def send_offers(cycle: str, unit: str) -> Response:
    """Offer the ticked projects."""
    with reading() as read:
        plan = plan_to_write(read, cycle, unit)
        key = plan.plan_key
        form = _offer_form(read, plan)
    # Only an offer after the cut-off date has an `input_id`.
    saved = form.submit(
        lambda uow: [
            bool(sent_offer.input_id)
            for sent_offer in offer_projects(
                uow, key, form.uids, note=form.note, provinces=form.provinces, issue=form.issue
            )
        ]
    )
    if saved is None:
        return make_response(_offers_page(cycle, unit, form), form.status)
    late_flags = saved.result
    if late_flags and _external_partners(key):
        flash(_("The offers are saved. The cluster gets them when you send it a sealed file."), "done")
    elif any(late_flags):
        flash(
            _("Projects that were offered after the closing, as an addendum: %(count)s", count=len(late_flags)), "done"
        )
    elif count := len(late_flags):
        flash(_("Projects that were frozen and offered to the cluster: %(count)s", count=count), "done")
    else:
        # "due" is the warning style.
        flash(_("The cluster already has the current versions of these projects."), "due")
    if 0 < len(late_flags) < len(set(form.uids)):
        flash(
            _("Skipped, because this was already done: %(count)s", count=len(set(form.uids)) - len(late_flags)), "due"
        )
    return redirect(url_for("projects.offers", cycle=cycle, unit=unit), code=303)


@blueprint.get("/offers/<int:offer_id>")
@signed_in
@describe_route(_l("One offer, with likely duplicates"), expect.PLAN_STAFF.not_found)
def show_offer(cycle: str, unit: str, offer_id: int) -> str:
    """Show a proposal's record and one of its revisions. The cluster also sees its likely duplicates."""
    return _offer_page(cycle, unit, offer_id, shows_current=RevisionQuery().revision != "this")


def _offer_page(
    cycle: str,
    unit: str,
    offer_id: int,
    reply: ReplyForm | None = None,
    explanation: ExplanationForm | None = None,
    *,
    shows_current: bool = False,
) -> str:
    with reading() as read:
        space, office, proposal = open_proposal(read, cycle, unit, offer_id)
        shown_id = proposal.current.row.id if shows_current else offer_id
        return render_template(
            "projects/offer.html",
            space=space,
            form=reply or ReplyForm.of(proposal),
            explanation=explanation or ExplanationForm(),
            **single_offer_context(read, space, proposal, shown_id, office),
        )


@blueprint.post("/offers/<int:offer_id>/explain")
@signed_in
@describe_route(_l("Explain why nothing will change"), expect.PLAN_STAFF.not_found)
def explain_disagreement(cycle: str, unit: str, offer_id: int) -> Response:
    """Record why a disagreement stands. The command admits only the planners and the office that sent the proposal."""
    with reading() as read:
        key = open_proposal(read, cycle, unit, offer_id)[0].key
    form = ExplanationForm()
    if form.submit(lambda uow: acknowledge(uow, key, offer_id, form.explanation, basis=form.basis)) is None:
        return make_response(_offer_page(cycle, unit, offer_id, explanation=form), form.status)
    flash(_("Your reason is saved in the proposal's history."), "done")
    return redirect(url_for("projects.show_offer", cycle=cycle, unit=unit, offer_id=offer_id), code=303)


@blueprint.post("/offers/<int:offer_id>/funder")
@signed_in
@describe_route(_l("Mark as the cluster's money"), expect.DRAFT_EDITORS.not_found)
def mark_offer(cycle: str, unit: str, offer_id: int) -> Response:
    """Settle a disagreement by changing what this plan's draft requests for the project."""
    key = plan_key(cycle, unit)
    with reading() as read:
        plan = plan_to_settle(read.session, get_document(read.session, key))
        plan_to_write(read, **plan_url_arguments(plan.plan_key))
    choice = RemedyChoice()
    remedy = next((remedy for remedy in Remedy if remedy == choice.remedy), Remedy.MARK_CLUSTER)
    settled = transact(lambda uow: settle(uow, key, offer_id, remedy, basis=choice.basis))
    if settled.is_for_next_edition:
        message = _("The draft is changed. It counts only after the submitted edition is returned and signed again.")
    elif remedy in {Remedy.MARK_CLUSTER, Remedy.MARK_PROVINCE}:
        message = _("The plan now lists this project's money under: %(funder)s", funder=FUNDER_LABELS[Funder(remedy)])
    else:
        message = _("The draft now has the new amounts for this project.")
    confirm_outcome(settled.is_changed, message)
    return redirect(form_source_url() or url_for("projects.offers", cycle=cycle, unit=unit), code=303)


@blueprint.post("/offers/<int:offer_id>")
@signed_in
@describe_route(_l("Send the answer to the province"), expect.DRAFT_EDITORS.not_found)
def answer_offer(cycle: str, unit: str, offer_id: int) -> Response:
    """Answer one proposal.

    Returns to the list, or to the offer if parts of it remain in the project that contained it before.
    """
    key = writable_plan_key(cycle, unit)
    form = ReplyForm()
    saved = form.submit(lambda uow: record_offer_answer(uow, key, offer_id, form.reply()))
    if saved is None:
        return make_response(_offer_page(cycle, unit, offer_id, form), form.status)
    leftover_uid, is_notified = saved.result
    with reading() as read:
        province = read.session.get_one(Offer, offer_id).province
    if province in _external_partners(key):
        message = _("The answer is saved. The province gets it when you send it a sealed file.")
    elif is_notified:
        message = _("The sender is notified of the answer.")
    else:
        message = _("The answer is saved. The sender has nobody here to notify, so tell them yourself.")
    next_step_hint = _("On the project page, choose what it supports in this plan.")
    flash(f"{message} {next_step_hint}" if form.outcome == OfferState.TAKEN and unit in clusters() else message, "done")
    mention_late_referral(key, form, 1)
    if leftover_uid:
        return redirect(
            url_for("projects.show_offer", cycle=cycle, unit=unit, offer_id=offer_id, left=leftover_uid), code=303
        )
    return redirect(received_url(cycle, unit), code=303)


def _external_partners(plan_key: str) -> list[str]:
    """Return the units in other installations with which this plan exchanges offers."""
    with reading() as read:
        return exchange_partners(read.session, get_document(read.session, plan_key), read.now)


def writable_plan_key(cycle: str, unit: str) -> str:
    """Return the key of a plan that the user may write."""
    with reading() as read:
        return plan_to_write(read, cycle, unit).plan_key
