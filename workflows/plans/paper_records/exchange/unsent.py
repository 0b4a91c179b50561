"""Finds the offers, answers and editions that are not yet in a plan's latest exchange files.

An offer is a project that a province proposes for its cluster's plan. If the two use different installations, the
province sends its offers in a file, and the cluster sends its answers in another.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.access.edition_access import Reader
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.follow_up import has_changed_since
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.offers.statements import Statement
from saanphaen.workflows.plans.models import Document, Edition, IssuedFile, PackageKind
from saanphaen.workflows.plans.paper_records.exchange.calls import call_entry
from saanphaen.workflows.plans.paper_records.exchange.entries import own_side, shared_proposals
from saanphaen.workflows.plans.paper_records.exchange.package import STATEMENT_VERSION
from saanphaen.workflows.plans.paper_records.exchange.parsing import decode_package
from saanphaen.workflows.plans.paper_records.exchange.queries import (
    LISTING_KINDS,
    exchange_partners,
    last_issued,
    newest_edition_for,
)
from saanphaen.workflows.plans.paper_records.exchange.receipts import resend_reason
from saanphaen.workflows.plans.states import FINAL_STATES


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
    # In a national installation, all provinces and clusters work online.
    if served_unit_code(session) == NATION:
        return set()
    document = session.get_one(Document, document_id)
    unsent: set[int] = set()
    for partner in exchange_partners(session, document, now):
        unsent |= _changed_since(session, document, partner, last_issued(session, document, partner, *LISTING_KINDS))
    return unsent


def offers_to_send(session: Session, document: Document, now: dt.datetime) -> set[int]:
    """Return the offers that need a task: the unsent ones, and all of a partner that is owed a file in any case.

    A province that has never issued its offers may work on paper.
    """
    if served_unit_code(session) == NATION:
        return set()
    offers: set[int] = set()
    for partner in exchange_partners(session, document, now):
        issued = last_issued(session, document, partner, *LISTING_KINDS)
        if resend_reason(session, document, partner):
            offers |= {proposal.current.row.id for proposal in shared_proposals(session, document, partner)}
        elif issued or own_side(document) is Side.RECEIVER:
            offers |= _changed_since(session, document, partner, issued)
    return offers


def edition_to_send(session: Session, province: Document, now: dt.datetime) -> Edition | None:
    """Return the edition that should replace the one that a province has sent to its cluster, if there is one."""
    last_sent = select(func.max(IssuedFile.edition)).where(
        IssuedFile.document_id == province.id, IssuedFile.recipient.in_(exchange_partners(session, province, now))
    )
    number = session.scalar(last_sent)
    newest = newest_edition_for(session, province, Reader.PARTNER)
    return newest if number and newest and newest.number > number else None


def _changed_since(session: Session, document: Document, recipient: str, issued: IssuedFile | None) -> set[int]:
    """Return the current revisions of the proposals about which a new file would say more than `issued`."""
    side = own_side(document)
    proposals = shared_proposals(session, document, recipient)
    if issued is None:
        changed = [proposal for proposal in proposals if side is Side.SENDER or proposal.events_of(side)]
    elif issued.version < STATEMENT_VERSION:  # It lacks the amounts, which a plan that has ended need not make up for.
        changed = [
            proposal
            for proposal in proposals
            if document.state not in FINAL_STATES or has_changed_since(proposal, side, issued.issued_at)
        ]
    else:
        package = decode_package(issued.data.encode())
        edition = last_issued(session, document, recipient, PackageKind.EDITION)
        # The recipient may or may not have imported a later edition, so both statements must still hold.
        packages = [package, decode_package(edition.data.encode())] if edition and edition.id > issued.id else [package]
        statements = [{entry.uid: entry.statement for entry in stating.statement} for stating in packages]
        sent = {entry.reference for entry in package.events}
        changed = [
            proposal
            for proposal in proposals
            if any(event.reference and event.reference not in sent for event in proposal.events_of(side))
            or any(_misleads(proposal, side, stated.get(proposal.uid)) for stated in statements)
        ]
    return {proposal.current.row.id for proposal in changed}


def _misleads(proposal: Proposal, side: Side, sent: Statement | None) -> bool:
    """Return whether a sent statement shows the partner another position than the present one does.

    Money that a province keeps for itself can change without a file. So can the edition that requests an amount, unless
    it decides who is to settle a disagreement.
    """
    if sent is None:
        return side is Side.SENDER
    shown = proposal.with_statement(side, sent)
    told, present = ((record.requested_by(side), record.disagreements, record.settlers) for record in (shown, proposal))
    if told != present:
        return True
    return bool(proposal.terms.basis or side is Side.RECEIVER) and shown.comparison != proposal.comparison
