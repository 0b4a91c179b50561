"""Offers beside tasks: a province's input names them, and a cluster is told which still wait."""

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

Line = tuple[str, Offered | None, int]
_INPUT: Final = ("provincial-plan", "cluster_input")
_SETTLING: Final = "settle_addendum"


def install_panels(panels: Panels) -> None:
    """Register all of it."""
    panels.add_news(*_INPUT, _offered_now)
    panels.contribute(offering_slots, order=2, details=[])
    panels.contribute(waiting_slots, order=5, details=[])


def offering_slots(read: Reading, task: Task) -> Contribution | None:
    """The way to the offers, for the task of a province's input."""
    province = _written(read, task) if (task.process_id, task.element_id) == _INPUT else None
    if province is None or (cluster := find_cluster(read.session, province)) is None:
        return None
    count = len(sent_by(read.session, cluster, province.unit))
    context = {"count": count, "is_late": takes_only_addenda(cluster), "address": _address(province)}
    return Contribution("projects/slots/offering.html", context)


def waiting_slots(read: Reading, task: Task) -> Contribution | None:
    """The offers that a cluster has not answered, for its writers and for who signs; of an addendum, its own."""
    is_signing = task.element_id in {INVITING, SIGNING}
    is_sending = is_signing or SendingStep(task.process_id, task.element_id) in HANDING_OVER
    cluster = _plan_of(read, task) if task.process_id == "cluster-plan" or is_sending else None
    if cluster is None or cluster.level != Level.CLUSTER:
        return None
    if not (may_draft(current_user, cluster) or (is_signing and is_own(cluster))):
        return None
    is_addendum = task.element_id == _SETTLING
    only = (Offer.province == sender_of(task), Offer.input_id.is_not(None)) if is_addendum else ()
    waiting = [one for one in counting(offers_to(read.session, cluster, *only)).values() if one.waits]
    if not waiting:
        return None
    address = _address(cluster) if reads_working_copy(read, cluster) else ""
    context = {"count": len(waiting), "address": address, "is_addendum": is_addendum}
    template = "projects/slots/offers.html"
    return Contribution(template, context)


@blueprint.app_template_global()
def has_offers(plan_key: str) -> bool:
    """Tell whether a plan can receive or send offers. A province needs a cluster in this cycle or elsewhere."""
    with reading_at_hand() as read:
        document = get_document(read.session, plan_key)
        return document.level == Level.CLUSTER or find_offer_holder(read.session, document, read.now) is not None


@blueprint.app_template_global()
def lines_of_inputs(rows: Sequence[InputView]) -> list[list[Line]]:
    """Return the lines of each input; for the cluster each with its offer, and the edition sealed before its answer."""
    with reading_at_hand() as read:
        had = {key: _had_by(read, key) for key in {row.to for row in rows if row.projects}}
    return [list(_lines(row, *had[row.to])) if row.projects else [] for row in rows]


def _had_by(read: Reading, plan_key: str) -> tuple[list[Offered], Edition | None]:
    """Return the offers to a cluster's plan and the edition sealed last, to its own unit."""
    cluster = get_document(read.session, plan_key)
    offers = offers_to(read.session, cluster) if is_own(cluster) else []
    return offers, sealed_last(read.session, cluster) if offers else None


def _lines(row: InputView, offers: Sequence[Offered], sealed: Edition | None) -> Iterator[Line]:
    """Only late offers know their input; any other input is typed text, which may name those that came in time."""
    its = [one for one in offers if one.row.province == row.province]
    came = [one for one in its if one.row.input_id == row.id] or [one for one in its if one.row.input_id is None]
    standing = counting(its)
    named: dict[str, list[Offered]] = {}
    for key, one in counting(came).items():
        if one.state is not State.WITHDRAWN and standing[key].state not in VOID:
            is_superseded = row.state == InputState.CARRIED_OVER and standing[key] is not one
            shown = replace(one, state=State.REPLACED) if is_superseded else standing[key]
            named.setdefault(one.row.name, []).append(shown)
    for line in filter(str.strip, row.projects.splitlines()):
        offered = found.pop(0) if (found := named.get(line.strip())) else None
        at = offered.row.answered_at if offered and offered.state not in VOID else None
        yield line, offered, sealed.number if sealed and sealed.sealed_at and at and at > sealed.sealed_at else 0


def _offered_now(read: Reading, task: Task) -> Mapping[str, object]:
    """Return the list of the input as the offers have it: nobody types it again."""
    province = _written(read, task)
    cluster = find_cluster(read.session, province) if province is not None else None
    offers = sent_by(read.session, cluster, province.unit) if province is not None and cluster is not None else ()
    return listed(offers) if offers else {}


def _plan_of(read: Reading, task: Task) -> Document | None:
    return find_document(read.session, task.business_key or "") if task.ended_at is None else None


def _written(read: Reading, task: Task) -> Document | None:
    """Return the plan of an open task to its writers."""
    document = _plan_of(read, task)
    return document if document is not None and may_draft(current_user, document) else None


def _address(document: Document) -> str:
    return url_for("projects.offers", **place_of(document.plan_key))
