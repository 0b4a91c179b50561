"""Turns a province's offers into the entries of a file, and those entries into offers to the cluster.

An offer is a project that a province proposes for the joint plan of its cluster. If the two use different
installations, the offers travel in an exchange file. The parameters `province` and `cluster` of type `Document` are
their plans.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.plans.content.models import Offer
from workflows.plans.content.objects.masking import mask_content
from workflows.plans.content.objects.rows import read_file
from workflows.plans.content.offers.errors import TooManyOffers
from workflows.plans.content.offers.queries import (
    OfferState,
    filter_current_offers,
    offered_content,
    offers_sent_by,
    offers_to,
)
from workflows.plans.content.offers.sending import MAX_OFFERS, create_offer, mark_withdrawn
from workflows.plans.content.storage.offer_notifications import notify_of_offers
from workflows.plans.models import ClusterInput, Document, PackageKind, ReceivedFile
from workflows.plans.paper_records.exchange.package import ExchangePackage, OfferEntry
from workflows.plans.paper_records.exchange.reduction import shareable_content_json

if TYPE_CHECKING:
    from engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class OfferChanges:
    """How a file differs from the offers that the cluster has."""

    new: list[OfferEntry]
    withdrawn: list[Offer]


def offer_reference(offer: Offer) -> str:
    """Return the reference that identifies a province's offer in exchange files.

    The ID alone is not enough, because it could be reused after a backup is restored.
    """
    return hashlib.sha256(f"{offer.id} {offer.uid} {offer.sent_at.timestamp()}".encode()).hexdigest()[:32]


def offer_entries(session: Session, province: Document) -> tuple[OfferEntry, ...]:
    """Return all current offers of a province, so that a later file makes up for one that was lost."""
    return tuple(
        OfferEntry(
            reference=offer_reference(offer),
            uid=offer.uid,
            edition=offer.edition,
            note=mask_content(offer.note),
            provinces=tuple(offer.provinces.split()),
            content=shareable_content_json(session, offered_content(session, offer)),
        )
        for offer in offers_sent_by(session, province, province.unit)
    )


def offer_changes(session: Session, cluster: Document, package: ExchangePackage) -> OfferChanges:
    """Return the offers that are new, and the unanswered ones that the province no longer lists."""
    earlier_offers = [offered.row for offered in offers_to(session, cluster, Offer.province == package.sender)]
    known_references = {offer.reference for offer in earlier_offers}
    listed_references = {entry.reference for entry in package.offers}
    new_entries = [entry for entry in package.offers if entry.reference not in known_references]
    replaced_uids = {entry.uid for entry in new_entries}
    unanswered = (
        offer for offer in earlier_offers if offer.state == OfferState.OPEN and offer.uid not in replaced_uids
    )
    return OfferChanges(new_entries, [offer for offer in unanswered if offer.reference not in listed_references])


def import_offers(uow: UnitOfWork, cluster: Document, package: ExchangePackage) -> list[Offer]:
    """Apply a province's file and return the new offers. Raises `TooManyOffers`."""
    changes = offer_changes(uow.session, cluster, package)
    earlier_offers = offers_to(uow.session, cluster, Offer.province == package.sender)
    if len(earlier_offers) + len(changes.new) > MAX_OFFERS:
        raise TooManyOffers(most=MAX_OFFERS)
    for offer in changes.withdrawn:
        mark_withdrawn(offer)
    current_offers = filter_current_offers(earlier_offers)
    offers = []
    for entry in changes.new:
        content = read_file(entry.content.encode())
        previous_offer = current_offers.get((package.sender, entry.uid))
        offer = create_offer(uow, cluster, content, entry.uid, previous_offer=previous_offer, edition=entry.edition)
        offer.reference = entry.reference
        offer.note = entry.note
        offer.provinces = " ".join(sorted({package.sender, *entry.provinces}))
        offer.sent_by = uow.actor.id
        offers.append(offer)
    uow.session.add_all(offers)
    uow.session.flush()
    if changes.withdrawn:
        _remove_from_inputs(uow.session, cluster, package.sender)
    if offers:
        notify_of_offers(uow.session, cluster, offers, now=uow.now)
    return offers


def _remove_from_inputs(session: Session, cluster: Document, province: str) -> None:
    """Remove the names of withdrawn offers from the project lists that the cluster has received.

    Each earlier file of offers has a `ClusterInput` with such a list.
    """
    names = {offer.name for offer in offers_sent_by(session, cluster, province)}
    paper_ids = select(ReceivedFile.paper_id).filter_by(
        document_id=cluster.id, sender=province, kind=PackageKind.OFFERS
    )
    inputs = select(ClusterInput).where(ClusterInput.document_id == cluster.id, ClusterInput.paper_id.in_(paper_ids))
    for cluster_input in session.scalars(inputs):
        cluster_input.projects = "\n".join(name for name in cluster_input.projects.split("\n") if name in names)
