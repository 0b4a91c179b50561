"""Finds the offers, answers and editions that are not yet in a plan's latest exchange files.

An offer is a project that a province proposes for its cluster's plan. If the two use different installations, the
province sends its offers in a file, and the cluster sends its answers in another.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.geography import NATION
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.offers.events import ANSWER_ACTS, POSITION_ACTS, Side
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.models import Document, Edition, IssuedFile, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.calls import call_entry
from saanphaen.workflows.plans.paper_records.exchange.entries import own_side, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.package import AnswerOutcome
from saanphaen.workflows.plans.paper_records.exchange.parsing import decode_package
from saanphaen.workflows.plans.paper_records.exchange.queries import (
    exchange_partners,
    newest_edition_for,
    partner_version,
)
from saanphaen.workflows.plans.paper_records.exchange.version_1 import is_listed_in, omitted_events


def is_outdated(session: Session, document: Document, issued: IssuedFile) -> bool:
    """Return whether the offers, the answers, the call or the newest edition have changed since a file was issued."""
    if issued.kind == PackageKind.EDITION:
        newest = newest_edition_for(
            session, document, Reader.REVIEWER if issued.recipient == NATION else Reader.PARTNER
        )
        return newest is not None and newest.number > issued.edition
    if issued.kind == PackageKind.CALL:
        return decode_package(issued.data.encode()).call != call_entry(session, document)
    return bool(_changed_since(session, document, issued.recipient, issued))


def has_outdated_offers(session: Session, province: Document, letter_number: str) -> bool:
    """Return whether the offers have changed since the last file that was issued for a letter."""
    files = select(IssuedFile).filter_by(document_id=province.id, kind=PackageKind.OFFERS, letter_number=letter_number)
    issued = session.scalar(files.order_by(IssuedFile.id.desc()).limit(1))
    return issued is not None and is_outdated(session, province, issued)


@once_per_reading
def unsent_offers(session: Session, document_id: int, now: dt.datetime) -> set[int]:
    """Return the ids of the offers that were made, withdrawn or answered after the last file for their recipient."""
    return _unsent_offers(session, document_id, now)


def offers_to_send(session: Session, document: Document, now: dt.datetime) -> set[int]:
    """Return the unsent offers that need a task. A province that has never issued its offers may work on paper."""
    unsent = _unsent_offers(session, document.id, now)
    files = select(IssuedFile.id).filter_by(document_id=document.id, kind=PackageKind.OFFERS).limit(1)
    return unsent if unsent and (own_side(document) is Side.RECEIVER or session.scalar(files)) else set()


def edition_to_send(session: Session, province: Document, now: dt.datetime) -> Edition | None:
    """Return the edition that should replace the one that a province has sent to its cluster, if there is one."""
    last_sent = select(func.max(IssuedFile.edition)).where(
        IssuedFile.document_id == province.id, IssuedFile.recipient.in_(exchange_partners(session, province, now))
    )
    number = session.scalar(last_sent)
    newest = newest_edition_for(session, province, Reader.PARTNER)
    return newest if number and newest and newest.number > number else None


def _unsent_offers(session: Session, document_id: int, now: dt.datetime) -> set[int]:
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
    """Return the current revisions of the proposals about which a new file would say more than `issued`."""
    package = decode_package(issued.data.encode()) if issued else None
    version = issued.version if issued else 1
    side = own_side(document)
    sent = {entry.reference for entry in package.events} if package else set()
    removed = (
        {entry.uid for entry in package.current_answers if entry.outcome is AnswerOutcome.GONE} if package else set()
    )
    has_upgraded = issued is not None and version == 1 and partner_version(session, recipient) > 1
    changed = set()
    for proposal in shared_proposals(session, document, recipient):
        events = [event for event in proposal.events_of(side) if event.reference not in sent]
        if version == 1:
            events = [event for event in events if event.act in (*POSITION_ACTS, *ANSWER_ACTS)]
            if package and package.version == 1:  # An earlier release stored it without events.
                events = [event for event in events if not is_listed_in(package, proposal, event)]
        if has_upgraded:
            events += omitted_events(proposal, side)
        is_gone = proposal.current.state is OfferState.GONE
        if events or (side is Side.RECEIVER and is_gone != (proposal.uid in removed)):
            changed.add(proposal.current.row.id)
    return changed
