"""Reads online signatures, for the documents that certify them with the office seal.

The office seal is the installation's digital signature on a PDF. It states who signed an edition (version) of a plan,
when, and in which position (`capacity`).
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.corrections import name_histories
from saanphaen.workflows.organization.positions.signature_blocks import printed_signature_lines
from saanphaen.workflows.plans.editions.edition_status import signature_on
from saanphaen.workflows.plans.models import Decision, Document, Edition
from saanphaen.workflows.plans.seals.statement import SealStatement


def online_signature(session: Session, edition: Edition) -> Decision | None:
    """Return an edition's signature, unless it was given on paper, skipped or recalled."""
    signature = signature_on(session, session.get_one(Document, edition.document_id), edition.number)
    is_online = signature is not None and signature.outcome == DecisionOutcome.SIGN and signature.paper_id is None
    return signature if is_online else None


def build_seal_statement(
    session: Session, document: Document, edition: Edition | None, actor: Actor, at: dt.datetime
) -> SealStatement:
    """Return what the seal certifies, with the name and the post that the signer had at the time."""
    person = name_histories(session, [actor.id]).get(actor.id)
    return SealStatement(
        unit=document.unit,
        title=document.title,
        signer=person.at(at) if person else "",
        capacity=" ".join(printed_signature_lines(session, actor.capacity, at)),
        signed_at=at,
        edition=edition.number if edition else None,
        edition_hash=edition.hash if edition else "",
    )
