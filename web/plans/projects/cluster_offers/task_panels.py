"""Shows offers on task pages: those in a province's input, and those that are unanswered, returned or disputed.

An offer is a project that a province proposes for its cluster's plan. A province's input is its formal contribution,
which lists projects as lines of text. An addendum is input after the cut-off date. A sealed edition is submitted and
read-only.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask import url_for
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_or_new_reading
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.plans.checks.display import is_own_plan
from saanphaen.web.plans.panels.late_inputs import addendum_sender
from saanphaen.web.plans.plan_page.page import may_draft
from saanphaen.web.plans.projects.blueprint import blueprint
from saanphaen.web.plans.projects.cluster_offers.labels import DISAGREEMENT_LABELS, EXPLANATIONS, proposal_url
from saanphaen.web.plans.projects.cluster_offers.table import GROUP_LABELS
from saanphaen.web.plans.working_copy import plan_url_arguments, reads_working_copy
from saanphaen.workflows.plans.content.checks.blocking_rules import SUBMISSION_STEPS
from saanphaen.workflows.plans.content.checks.funding_findings import disagreements_about_requests
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.follow_up import (
    FOLLOW_UP_BINDING,
    TaskKind,
    proposals_of_task,
    proposals_once_signed,
)
from saanphaen.workflows.plans.content.offers.queries import (
    VOID_OFFER_STATES,
    OfferState,
    OfferWithState,
    filter_current_offers,
    find_offer_holder,
    input_texts,
    last_sealed_edition,
    offers_sent_by,
    offers_to,
)
from saanphaen.workflows.plans.content.offers.record import Proposal, load_proposals, proposals_in_period
from saanphaen.workflows.plans.data_requests.inputs import find_cluster, takes_only_addenda
from saanphaen.workflows.plans.editions.lifecycle import find_document, get_document
from saanphaen.workflows.plans.editions.required_files import (
    ANNOUNCE_STEP,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
    SendingStep,
)
from saanphaen.workflows.plans.models import Document, Edition
from saanphaen.workflows.plans.queries.registers import InputView
from saanphaen.workflows.plans.states import InputState, PlanLevel

# The text of a line, its offer, and the number of an edition sealed before the offer was answered (or 0).
InputProjectLine = tuple[str, OfferWithState | None, int]
_CLUSTER_INPUT_STEP: Final = ("provincial-plan", "cluster_input")
_FINAL_STEPS: Final = frozenset({SIGN_SUBMISSION_STEP, "sign_unchanged", ANNOUNCE_STEP})
_SETTLE_ADDENDUM_STEP: Final = "settle_addendum"


def install_panels(panels: Panels) -> None:
    """Register the offer panels and the prefilled project list."""
    panels.add_live_variables(*_CLUSTER_INPUT_STEP, _prefill_from_offers)
    panels.contribute(offering_slots, order=2, details=[])
    panels.contribute(waiting_slots, order=5, details=[])
    panels.contribute(follow_up_slots, order=2, details=[])
    panels.contribute(disagreement_slots, order=1, details=[])


def disagreement_slots(read: Reading, task: Task) -> Contribution | None:
    """Warn whoever signs or announces a plan of what is unsettled or unconfirmed, one kind at a time."""
    plan = _plan_of_open_task(read, task) if task.element_id in _FINAL_STEPS else None
    if plan is None or not is_own_plan(plan):
        return None
    if plan.is_action_plan:
        found = (disagreement for _uid, disagreement in disagreements_about_requests(read.session, plan))
        proposals = list(dict.fromkeys((disagreement.proposal, disagreement.side) for disagreement in found))
    elif task.element_id == SIGN_SUBMISSION_STEP:
        proposals = proposals_once_signed(read.session, plan)
    else:
        proposals = list(proposals_in_period(read.session, plan))
    links_by_kind: dict[str, list[tuple[Proposal, str]]] = {}
    # Each warning goes before the earlier ones, so the open disagreements lead.
    for proposal, side in sorted(proposals, key=lambda pair: bool(pair[0].open_disagreements(pair[1]))):
        for kind in _warnings_for_signer(plan, proposal, side):
            links_by_kind.setdefault(kind, []).append((proposal, proposal_url(proposal, side)))
    return Contribution("projects/slots/disagreements.html", {"kinds": links_by_kind}) if links_by_kind else None


def _warnings_for_signer(plan: Document, proposal: Proposal, side: Side) -> list[str]:
    """Name what is unsettled about a proposal. An earlier cycle's proposal matters only if the plans disagree."""
    if kinds := proposal.open_disagreements(side):
        return [str(DISAGREEMENT_LABELS[kind]) for kind in kinds]
    if proposal.is_from_office or proposal.holder.cycle_id != plan.cycle_id:
        return []
    if proposal.disagreements:
        return [str(GROUP_LABELS["explained"])]
    if proposal.comparison.is_suspended:
        return [str(GROUP_LABELS["returned" if proposal.open_return else "waiting"])]
    if not proposal.is_settled:
        return [] if proposal.is_awaiting_first_answer else [str(GROUP_LABELS["unconfirmed"])]
    cluster = proposal.statement_of(Side.RECEIVER)
    relies_on_draft = (
        side is Side.SENDER and proposal.comparison.listed and cluster and cluster.own and not cluster.edition
    )
    return [str(_("Requested only in the cluster's draft"))] if relies_on_draft else []


def follow_up_slots(read: Reading, task: Task) -> Contribution | None:
    """Show a task's returned proposals, disagreements or unsent changes to those who may do it."""
    record = FOLLOW_UP_BINDING.record_of_task(read.session, task)
    if record is None or not task.is_offered_to(current_user.person_id, current_user.actor.groups):
        return None
    if record.kind == TaskKind.UNSENT_EDITION:
        url = url_for("plan_exchange.index", **plan_url_arguments(record.plan_key))
        return None if task.ended_at else Contribution("plan_exchange/slots/unsent_edition.html", {"exchange_url": url})
    lines = []
    for proposal, side in proposals_of_task(read.session, record, read.now):
        returned = proposal.open_return if record.kind == TaskKind.RETURNED else None
        disagreements = " ".join(str(EXPLANATIONS[kind]) for kind in proposal.open_disagreements(side))
        lines.append(
            {
                "name": proposal.name,
                "url": proposal_url(proposal, side),
                "due": returned.due if returned else None,
                "problem": returned.reason if returned else disagreements,
            }
        )
    is_unsent = record.kind == TaskKind.UNSENT
    exchange_url = url_for("plan_exchange.index", **plan_url_arguments(record.plan_key)) if is_unsent else ""
    return (
        Contribution("projects/slots/follow_up.html", {"lines": lines, "exchange_url": exchange_url}) if lines else None
    )


def offering_slots(read: Reading, task: Task) -> Contribution | None:
    """Link to the offers from the task in which a province sends its input to the cluster."""
    province = _editable_plan(read, task) if (task.process_id, task.element_id) == _CLUSTER_INPUT_STEP else None
    if province is None or (cluster := find_cluster(read.session, province)) is None:
        return None
    count = len(offers_sent_by(read.session, cluster, province.unit))
    context = {"count": count, "is_late": takes_only_addenda(cluster), "address": _offers_url(province)}
    return Contribution("projects/slots/offering.html", context)


def waiting_slots(read: Reading, task: Task) -> Contribution | None:
    """Show a plan's planners and signer how many proposals are unanswered.

    The task that settles an addendum counts only that province's late offers. A province's call has its own list, so
    its signer is told only of withdrawn or revised proposals that are in the plan.
    """
    is_signing = task.element_id in {SIGN_INVITATION_STEP, SIGN_SUBMISSION_STEP}
    is_sending = is_signing or SendingStep(task.process_id, task.element_id) in SUBMISSION_STEPS
    plan = _plan_of_open_task(read, task) if task.process_id == "cluster-plan" or is_sending else None
    if plan is None or plan.is_action_plan or not (may_draft(current_user, plan) or (is_signing and is_own_plan(plan))):
        return None
    is_addendum = task.element_id == _SETTLE_ADDENDUM_STEP
    senders = Offer.province == addendum_sender(task) if is_addendum else Offer.province != plan.unit
    waiting = [
        proposal
        for proposal in load_proposals(read.session, plan, senders)
        if proposal.awaits_answer
        and (proposal.current.addendum or not is_addendum)
        and (proposal.listed_uid or not proposal.is_from_office)
    ]
    if not waiting:
        return None
    endpoint = "projects.offers" if plan.level == PlanLevel.CLUSTER else "projects.proposals"
    url = url_for(endpoint, **plan_url_arguments(plan.plan_key)) if reads_working_copy(read, plan) else ""
    context = {"count": len(waiting), "address": url, "is_addendum": is_addendum}
    template = "projects/slots/offers.html"
    return Contribution(template, context)


@blueprint.app_template_global()
def has_offers(plan_key: str) -> bool:
    """Return whether a plan can receive or send offers.

    A province needs a cluster, either in this cycle or in another installation.
    """
    with current_or_new_reading() as read:
        document = get_document(read.session, plan_key)
        return document.level == PlanLevel.CLUSTER or find_offer_holder(read.session, document, read.now) is not None


@blueprint.app_template_global()
def lines_of_inputs(rows: Sequence[InputView]) -> list[list[InputProjectLine]]:
    """Return the project lines of each input.

    For the cluster's own users, each line has its offer and the edition that was sealed before the answer.
    """
    with current_or_new_reading() as read:
        offers_by_plan = {
            key: _offers_and_sealed_edition(read, key) for key in {row.to for row in rows if row.projects}
        }
    return [list(_match_lines_to_offers(row, *offers_by_plan[row.to])) if row.projects else [] for row in rows]


def _offers_and_sealed_edition(read: Reading, plan_key: str) -> tuple[list[OfferWithState], Edition | None]:
    """Return a cluster plan's offers and last sealed edition, if the user belongs to that cluster."""
    cluster = get_document(read.session, plan_key)
    offers = offers_to(read.session, cluster) if is_own_plan(cluster) else []
    return offers, last_sealed_edition(read.session, cluster) if offers else None


def _match_lines_to_offers(
    province_input: InputView, offers: Sequence[OfferWithState], sealed: Edition | None
) -> Iterator[InputProjectLine]:
    """Yield each line of an input with the offer of the same name.

    Only late offers are linked to their input. Any other input is free text, which may name the offers that arrived in
    time.
    """
    province_offers = [offer for offer in offers if offer.row.province == province_input.province]
    input_offers = [offer for offer in province_offers if offer.row.input_id == province_input.id] or [
        offer for offer in province_offers if offer.row.input_id is None
    ]
    current_offers = filter_current_offers(province_offers)
    offers_by_name: dict[str, list[OfferWithState]] = {}
    for key, offer in filter_current_offers(input_offers).items():
        if offer.state is not OfferState.WITHDRAWN and current_offers[key].state not in VOID_OFFER_STATES:
            is_superseded = province_input.state == InputState.CARRIED_OVER and current_offers[key] is not offer
            displayed_offer = replace(offer, state=OfferState.REPLACED) if is_superseded else current_offers[key]
            offers_by_name.setdefault(offer.row.name, []).append(displayed_offer)
    for line in filter(str.strip, province_input.projects.splitlines()):
        matches = offers_by_name.get(line.strip())
        offered = matches.pop(0) if matches else None
        answered_at = offered.row.answered_at if offered and offered.state not in VOID_OFFER_STATES else None
        if sealed and sealed.sealed_at and answered_at and answered_at > sealed.sealed_at:
            yield line, offered, sealed.number
        else:
            yield line, offered, 0


def _prefill_from_offers(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the input form's project list from the offers, so that nobody has to type it again."""
    province = _editable_plan(read, task)
    cluster = find_cluster(read.session, province) if province is not None else None
    offers = (
        offers_sent_by(read.session, cluster, province.unit) if province is not None and cluster is not None else ()
    )
    return input_texts(offers) if offers else {}


def _plan_of_open_task(read: Reading, task: Task) -> Document | None:
    return find_document(read.session, task.business_key or "") if task.ended_at is None else None


def _editable_plan(read: Reading, task: Task) -> Document | None:
    """Return the plan of an open task if the user is one of its planners."""
    document = _plan_of_open_task(read, task)
    return document if document is not None and may_draft(current_user, document) else None


def _offers_url(document: Document) -> str:
    return url_for("projects.offers", **plan_url_arguments(document.plan_key))
