"""Reads offers, which are the revisions of what a province proposes to its cluster, or an office to its province.

Each offer has a read-only (sealed) copy of its project, and `into` is the uid of the cluster's project that received
it. An offer after the cut-off date belongs to an addendum, which the cluster accepts or defers. An external cluster
uses another installation.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import ContentObject, Offer, ProposalEvent, SealedProject
from saanphaen.workflows.plans.content.new_plan.copying import copies_by_origin
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Project
from saanphaen.workflows.plans.content.objects.rows import read_file
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.offers.events import ProposalAction
from saanphaen.workflows.plans.content.storage.sealing import sealed_bytes
from saanphaen.workflows.plans.data_requests.inputs import external_cluster, find_cluster
from saanphaen.workflows.plans.editions.lifecycle import find_edition, last_edition
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import ClusterInput, Document, Edition
from saanphaen.workflows.plans.states import FINAL_STATES, EditionState, InputState, PlanLevel


class OfferState(StrEnum):
    """The state of an offer."""

    OPEN = "open"
    TAKEN = "taken"
    MERGED = "merged"
    DECLINED = "declined"
    RETURNED = "returned"
    REFERRED = "referred"
    WITHDRAWN = "withdrawn"
    REPLACED = "replaced"  # a later offer of the same project replaced it before it was answered
    LATE = "late"  # never stored; the offer is open and its addendum is not decided yet
    KEPT = "kept"  # stored only on import; the addendum is deferred, or the cluster's plan has ended
    GONE = "gone"  # stored only on import; the offer was taken or merged, but the cluster removed that project


ACCEPTED_OFFER_STATES: Final = frozenset({OfferState.TAKEN, OfferState.MERGED})
ANSWERED_OFFER_STATES: Final = (OfferState.TAKEN, OfferState.MERGED, OfferState.DECLINED, OfferState.REFERRED)
VOID_OFFER_STATES: Final = frozenset({OfferState.WITHDRAWN, OfferState.REPLACED})


@dataclass(frozen=True, slots=True)
class OfferWithState:
    """An offer with its current state and, if it was late, its addendum."""

    row: Offer
    state: OfferState
    addendum: ClusterInput | None
    is_withdrawn: bool = False  # an answered offer keeps its state when it is withdrawn

    @property
    def key(self) -> tuple[str, str]:
        """The code of the province and the project's uid in the province's plan."""
        return self.row.province, self.row.uid

    @property
    def reason(self) -> str:
        """The cluster's reason for its answer to the offer or to the addendum."""
        if self.state is OfferState.GONE:  # The stored reason explained the acceptance, not the removal.
            return ""
        return self.addendum.comment if self.addendum and self.state is OfferState.KEPT else self.row.reason

    @property
    def is_deferred(self) -> bool:
        """Whether the addendum was deferred to a later edition. That decision is final."""
        return self.addendum is not None and self.addendum.state == InputState.CARRIED_OVER

    @property
    def is_admitted(self) -> bool:
        """Whether the offer arrived in time or its addendum was accepted."""
        return self.addendum is None or self.addendum.state in {InputState.RECEIVED, InputState.ACCEPTED}


def is_from_office(holder: Document, sender: str) -> bool:
    """Return whether the sender of an offer that a plan holds is an office, and not a province."""
    return holder.level == PlanLevel.PROVINCE and sender != holder.unit


def find_offer_holder(session: Session, province: Document, now: dt.datetime) -> Document | None:
    """Return the plan that holds a province's offers: the cluster's, or its own if the cluster is external."""
    if (cluster := find_cluster(session, province)) is not None:
        return cluster
    can_offer = not province.is_action_plan and not province.is_registered
    return province if can_offer and external_cluster(session, province, now) else None


def get_offer_holder(session: Session, province: Document, now: dt.datetime) -> Document:
    """Return the plan that holds a province's offers, or raise `PlanNotFound`."""
    if (holder := find_offer_holder(session, province, now)) is None:
        raise PlanNotFound(f"Expected a cluster for {province.unit} in this cycle, but there is none.")
    return holder


def offers_to(session: Session, cluster: Document, *conditions: ColumnElement[bool]) -> list[OfferWithState]:
    """Return all offers ever made to a cluster's plan that meet the conditions, the earliest first."""
    project_exists = exists().where(ContentObject.document_id == Offer.document_id, ContentObject.uid == Offer.into)
    withdrawal_exists = exists().where(ProposalEvent.offer_id == Offer.id, ProposalEvent.act == ProposalAction.WITHDRAW)
    query = select(Offer, ClusterInput, project_exists, withdrawal_exists).outerjoin(
        ClusterInput, ClusterInput.id == Offer.input_id
    )
    rows = session.execute(query.where(Offer.document_id == cluster.id, *conditions).order_by(Offer.id))
    return [
        OfferWithState(row, _current_state(cluster, row, addendum, has_project=has_project), addendum, is_withdrawn)
        for row, addendum, has_project, is_withdrawn in rows
    ]


def filter_current_offers(offers: Iterable[OfferWithState]) -> dict[tuple[str, str], OfferWithState]:
    """Return each project's latest offer. Withdrawing it does not revive an earlier one."""
    return {offer.key: offer for offer in offers}


def offers_sent_by(session: Session, cluster: Document, province: str, *conditions: ColumnElement[bool]) -> list[Offer]:
    """Return the current offers that a province has sent itself, without void ones."""
    offers = offers_to(session, cluster, Offer.province == province, Offer.sent_by.is_not(None), *conditions)
    current_offers = filter_current_offers(offers).values()
    return [offer.row for offer in current_offers if offer.state not in VOID_OFFER_STATES and not offer.is_withdrawn]


def input_texts(offers: Sequence[Offer]) -> dict[str, str]:
    """Return the `projects` and `summary` texts of the province's input for some offers."""
    notes = dict.fromkeys(offer.note for offer in offers)
    return {"projects": "\n".join(offer.name for offer in offers), "summary": "\n".join(notes)}


def offers_of_project(session: Session, cluster: Document, key: tuple[str, str]) -> list[OfferWithState]:
    """Return all offers of one project of a province."""
    return offers_to(session, cluster, Offer.province == key[0], Offer.uid == key[1])


def cluster_project_uids(content: Content, offers: Iterable[OfferWithState]) -> dict[tuple[str, str], str]:
    """Map each provincial project to the uid of the cluster's project that copies it or has it merged in."""
    copies = {key: item.uid for key, item in copies_by_origin(content).items() if isinstance(item.body, Project)}
    accepted = (offer for offer in offers if offer.state in ACCEPTED_OFFER_STATES and offer.row.into in content.items)
    return copies | {offer.key: offer.row.into for offer in accepted}


def is_removed_copy_obsolete(
    offers: Sequence[OfferWithState], content: Content, item: Item[Body], *, since: dt.datetime
) -> bool:
    """Return whether a removed copy is obsolete, because its offer has since been declined or added again."""
    if (origin := item.derived_from) is None or not isinstance(item.body, Project | Activity):
        return False
    keys = {(origin.unit, origin.uid), *(offer.key for offer in offers if offer.row.sha256 == origin.offer)}
    offer_rows = [offer.row for offer in offers if offer.key in keys]
    if not any(row.answered_at is not None and row.answered_at >= since for row in offer_rows):
        return False
    holder_uid = next((row.into for row in reversed(offer_rows) if row.into), "")
    return holder_uid not in (item.uid, item.parent) or (origin.unit, origin.uid) in copies_by_origin(content)


def last_sealed_edition(session: Session, cluster: Document) -> Edition | None:
    """Return the cluster's newest sealed edition, which answers can no longer change."""
    last = last_edition(session, cluster)
    if last is None or last.state != EditionState.DRAFT:
        return last
    return find_edition(session, cluster, last.number - 1) if last.number > 1 else None


def offers_in_projects(session: Session, cluster: Document, items: Iterable[Item[Body]]) -> list[OfferWithState]:
    """Return the current offers that were taken as, or merged into, the projects among `items`."""
    uids = [item.uid for item in items if isinstance(item.body, Project)] if cluster.level == PlanLevel.CLUSTER else []
    return list(filter_current_offers(offers_to(session, cluster, Offer.into.in_(uids))).values()) if uids else []


def indexed_projects(session: Session, offers: Sequence[OfferWithState]) -> dict[str, SealedProject]:
    """Return the search index entries of offered projects, by hash."""
    query = select(SealedProject).where(SealedProject.sha256.in_({offer.row.sha256 for offer in offers}))
    return {project.sha256: project for project in session.scalars(query)} if offers else {}


def offered_content(session: Session, offer: Offer) -> Content:
    """Return the project as it was offered. Raise `SealBroken` if the sealed file is missing or altered."""
    return read_file(sealed_bytes(session, offer.sha256))


def _current_state(cluster: Document, row: Offer, addendum: ClusterInput | None, *, has_project: bool) -> OfferState:
    if row.province == cluster.unit:  # An external cluster states in its file what has become of the offer.
        return OfferState(row.state)
    if row.state in ACCEPTED_OFFER_STATES and not has_project:
        return OfferState.GONE
    addendum_state = addendum.state if addendum is not None else None
    if row.state == OfferState.OPEN and (addendum_state == InputState.CARRIED_OVER or cluster.state in FINAL_STATES):
        return OfferState.KEPT
    return (
        OfferState.LATE
        if row.state == OfferState.OPEN and addendum_state == InputState.ADDENDUM
        else OfferState(row.state)
    )
