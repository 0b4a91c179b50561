"""Tells whether a plan has anything to show in its lists of proposals."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import intake_key


class ProposalUsage(NamedTuple):
    """Whether a plan has opened a call for projects, has received proposals, and has sent any to its cluster."""

    has_call: bool
    has_received: bool
    has_sent: bool


def proposal_usage(session: Session, plan: Document) -> ProposalUsage:
    """Answer the three questions in one query."""
    query = select(
        exists().where(Document.plan_key == intake_key(plan.plan_key)),
        exists().where(Offer.document_id == plan.id, Offer.province != plan.unit),
        exists().where(
            Offer.document_id == Document.id, Document.cycle_id == plan.cycle_id, Offer.province == plan.unit
        ),
    )
    return ProposalUsage(*session.execute(query).one())
