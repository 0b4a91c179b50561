"""Counts what is still open in a plan's call for projects."""

from __future__ import annotations

from typing import NamedTuple

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.plans.content.call.intake import find_intake
from saanphaen.workflows.plans.content.call.invitations import invitations_of
from saanphaen.workflows.plans.content.call.process import INVITATION
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.record import load_proposals
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import FINAL_STATES


class CallStatus(NamedTuple):
    """The numbers of offices that have not finished, of unanswered proposals, and of proposals in dispute."""

    awaited: int
    waiting: int
    disputed: int


def find_call_status(read: UnitOfWork, plan: Document) -> CallStatus | None:
    """Return the status of a plan's call, or None if it has none or nothing in it is open."""
    intake = None if plan.state in FINAL_STATES else find_intake(read.session, plan)
    if intake is None:
        return None
    proposals = load_proposals(read.session, plan, Offer.province != plan.unit)
    status = CallStatus(
        awaited=len(INVITATION.running(read, invitations_of(read.session, intake))),
        waiting=sum(proposal.awaits_answer for proposal in proposals),
        disputed=sum(bool(proposal.open_disagreements(Side.RECEIVER)) for proposal in proposals),
    )
    return status if any(status) else None
