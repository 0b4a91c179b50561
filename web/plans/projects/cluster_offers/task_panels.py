"""Shows offers on task pages: those in a province's input, and those that a cluster has yet to answer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask import url_for
from flask_login import current_user

from engine import Task
from web.core.composition import Reading, reading_at_hand
from web.core.task_panels.registry import Panels
from web.core.task_panels.slots import Contribution
from web.plans.checks.display import is_own
from web.plans.panels.late_inputs import sender_of
from web.plans.plan_page.page import may_draft
from web.plans.projects.blueprint import blueprint
from web.plans.working_copy import place_of, reads_working_copy
from workflows.plans.content.checks.blocking_rules import HANDING_OVER
from workflows.plans.content.models import Offer
from workflows.plans.content.offers.queries import (
    VOID,
    Offered,
    State,
    counting,
    find_offer_holder,
    listed,
    offers_to,
    sealed_last,
    sent_by,
)
from workflows.plans.data_requests.inputs import find_cluster, takes_only_addenda
from workflows.plans.editions.lifecycle import find_document, get_document
from workflows.plans.editions.required_files import INVITING, SIGNING, SendingStep
from workflows.plans.models import Document, Edition
from workflows.plans.queries.registers import InputView
from workflows.plans.states import InputState, Level

# The text of a line, its offer, and the number of an edition sealed before the offer was answered (or 0).
Line = tuple[str, Offered | None, int]
_INPUT: Final = ("provincial-plan", "cluster_input")
_SETTLING: Final = "settle_addendum"


def install_panels(panels: Panels) -> None:
    """Register the offer panels and the prefilled project list."""
    panels.add_news(*_INPUT, _offered_now)
    panels.contribute(offering_slots, order=2, details=[])
    panels.contribute(waiting_slots, order=5, details=[])


def offering_slots(read: Reading, task: Task) -> Contribution | None:
    """Link to the offers from the task in which a province sends its input to the cluster."""
    province = _written(read, task) if (task.process_id, task.element_id) == _INPUT else None
    if province is None or (cluster := find_cluster(read.session, province)) is None:
        return None
    count = len(sent_by(read.session, cluster, province.unit))
    context = {"count": count, "is_late": takes_only_addenda(cluster), "address": _address(province)}
    return Contribution("projects/slots/offering.html", context)


def waiting_slots(read: Reading, task: Task) -> Contribution | None:
    """Show a cluster's planners and signer how many offers are unanswered.

    The task that settles an addendum counts only that province's late offers.
    """
    is_signing = task.element_id in {INVITING, SIGNING}
    is_sending = is_signing or SendingStep(task.process_id, task.element_id) in HANDING_OVER
    cluster = _plan_of(read, task) if task.process_id == "cluster-plan" or is_sending else None
    if cluster is None or cluster.level != Level.CLUSTER:
        return None
    if not (may_draft(current_user, cluster) or (is_signing and is_own(cluster))):
        return None
    is_addendum = task.element_id == _SETTLING
    conditions = (Offer.province == sender_of(task), Offer.input_id.is_not(None)) if is_addendum else ()
    waiting = [offer for offer in counting(offers_to(read.session, cluster, *conditions)).values() if offer.waits]
    if not waiting:
        return None
    url = _address(cluster) if reads_working_copy(read, cluster) else ""
    context = {"count": len(waiting), "address": url, "is_addendum": is_addendum}
    template = "projects/slots/offers.html"
    return Contribution(template, context)


@blueprint.app_template_global()
def has_offers(plan_key: str) -> bool:
    """Return whether a plan can receive or send offers.

    A province needs a cluster, either in this cycle or in another installation.
    """
    with reading_at_hand() as read:
        document = get_document(read.session, plan_key)
        return document.level == Level.CLUSTER or find_offer_holder(read.session, document, read.now) is not None


@blueprint.app_template_global()
def lines_of_inputs(rows: Sequence[InputView]) -> list[list[Line]]:
    """Return the project lines of each input.

    For the cluster's own users, each line has its offer and the edition that was sealed before the answer.
    """
    with reading_at_hand() as read:
        offers_by_plan = {key: _had_by(read, key) for key in {row.to for row in rows if row.projects}}
    return [list(_lines(row, *offers_by_plan[row.to])) if row.projects else [] for row in rows]


def _had_by(read: Reading, plan_key: str) -> tuple[list[Offered], Edition | None]:
    """Return a cluster plan's offers and last sealed edition, if the user belongs to that cluster."""
    cluster = get_document(read.session, plan_key)
    offers = offers_to(read.session, cluster) if is_own(cluster) else []
    return offers, sealed_last(read.session, cluster) if offers else None


def _lines(province_input: InputView, offers: Sequence[Offered], sealed: Edition | None) -> Iterator[Line]:
    """Yield each line of an input with the offer of the same name.

    Only late offers are linked to their input. Any other input is free text, which may name the offers that arrived in
    time.
    """
    province_offers = [offer for offer in offers if offer.row.province == province_input.province]
    input_offers = [offer for offer in province_offers if offer.row.input_id == province_input.id] or [
        offer for offer in province_offers if offer.row.input_id is None
    ]
    current_offers = counting(province_offers)
    offers_by_name: dict[str, list[Offered]] = {}
    for key, offer in counting(input_offers).items():
        if offer.state is not State.WITHDRAWN and current_offers[key].state not in VOID:
            is_superseded = province_input.state == InputState.CARRIED_OVER and current_offers[key] is not offer
            displayed_offer = replace(offer, state=State.REPLACED) if is_superseded else current_offers[key]
            offers_by_name.setdefault(offer.row.name, []).append(displayed_offer)
    for line in filter(str.strip, province_input.projects.splitlines()):
        matches = offers_by_name.get(line.strip())
        offered = matches.pop(0) if matches else None
        answered_at = offered.row.answered_at if offered and offered.state not in VOID else None
        if sealed and sealed.sealed_at and answered_at and answered_at > sealed.sealed_at:
            yield line, offered, sealed.number
        else:
            yield line, offered, 0


def _offered_now(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the input form's project list from the offers, so that nobody has to type it again."""
    province = _written(read, task)
    cluster = find_cluster(read.session, province) if province is not None else None
    offers = sent_by(read.session, cluster, province.unit) if province is not None and cluster is not None else ()
    return listed(offers) if offers else {}


def _plan_of(read: Reading, task: Task) -> Document | None:
    return find_document(read.session, task.business_key or "") if task.ended_at is None else None


def _written(read: Reading, task: Task) -> Document | None:
    """Return the plan of an open task if the user is one of its planners."""
    document = _plan_of(read, task)
    return document if document is not None and may_draft(current_user, document) else None


def _address(document: Document) -> str:
    return url_for("projects.offers", **place_of(document.plan_key))
