"""Finds the offers and answers that are not yet in a plan's latest exchange files.

An offer is a project that a province proposes for its cluster's plan. If the two use different installations, the
province sends its offers in a file, and the cluster sends its answers in another.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.organization.geography import NATION
from workflows.organization.structure.installation_scope import served_unit_code
from workflows.plans.content.models import Offer
from workflows.plans.content.offers.queries import OfferState, offers_sent_by, offers_to
from workflows.plans.models import Document, IssuedFile, PackageKind
from workflows.plans.paper_records.exchange.answers import answer_entries
from workflows.plans.paper_records.exchange.offers import offer_reference
from workflows.plans.paper_records.exchange.package import AnswerOutcome, ExchangePackage
from workflows.plans.paper_records.exchange.parsing import decode_package
from workflows.plans.paper_records.exchange.queries import exchange_partners
from workflows.plans.states import PlanLevel


def is_outdated(session: Session, document: Document, issued: IssuedFile) -> bool:
    """Return whether the offers or answers have changed since a file was issued."""
    if issued.kind == PackageKind.EDITION:
        return False
    return bool(_changed_since(session, document, issued.recipient, issued))


@once_per_reading
def unsent_offers(session: Session, document_id: int, now: dt.datetime) -> set[int]:
    """Return the ids of the offers that were made, withdrawn or answered after the last file for their recipient."""
    # In a national installation, all provinces and clusters work online.
    if served_unit_code(session) == NATION:
        return set()
    document = session.get_one(Document, document_id)
    files = select(IssuedFile).where(IssuedFile.document_id == document_id, IssuedFile.kind != PackageKind.EDITION)
    unsent: set[int] = set()
    for partner in exchange_partners(session, document, now):
        latest = session.scalar(files.filter_by(recipient=partner).order_by(IssuedFile.id.desc()).limit(1))
        unsent |= _changed_since(session, document, partner, latest)
    return unsent


def _changed_since(session: Session, document: Document, recipient: str, issued: IssuedFile | None) -> set[int]:
    package = decode_package(issued.data.encode()) if issued else None
    if document.level == PlanLevel.CLUSTER:
        return _changed_answers(session, document, recipient, package)
    return _changed_offers(session, document, package)


def _changed_offers(session: Session, province: Document, package: ExchangePackage | None) -> set[int]:
    listed_references = {entry.reference for entry in package.offers} if package else set()
    unanswered = (offer for offer in offers_sent_by(session, province, province.unit) if offer.state == OfferState.OPEN)
    void_offers = offers_to(session, province, Offer.state.in_([OfferState.WITHDRAWN, OfferState.REPLACED]))
    added = {offer.id for offer in unanswered if offer_reference(offer) not in listed_references}
    return added | {offered.row.id for offered in void_offers if offer_reference(offered.row) in listed_references}


def _changed_answers(session: Session, cluster: Document, province: str, package: ExchangePackage | None) -> set[int]:
    answers = set(answer_entries(session, cluster, province)).difference(package.answers if package else ())
    keys = {(entry.reference, entry.uid, entry.edition) for entry in answers if entry.outcome != AnswerOutcome.OPEN}
    offers = (offered.row for offered in offers_to(session, cluster, Offer.province == province))
    return {offer.id for offer in offers if (offer.reference, offer.uid, offer.edition) in keys}
