"""Decides who speaks for each side of a proposal."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, split_group
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.content.storage.offer_notifications import position_of
from saanphaen.workflows.plans.content.storage.working_copy import POLICY
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import Actor, UnitOfWork


def office_among(positions: Collection[str], plan: Document) -> str:
    """Return the office of a plan's province for which these positions act, or an empty string."""
    for role, unit in map(split_group, sorted(positions)):
        if role in ROLES and ROLES[role].level in IN_PROVINCES and province_of(unit) == plan.unit:
            return unit
    return ""


def acting_side(uow: UnitOfWork, plan: Document, proposal: Proposal, actor: Actor) -> Side:
    """Return the side for which the actor speaks.

    Raises:
        PlanNotFound: The actor is in another office, which may not learn of the proposal.
        NotAuthorized: The actor is not a planner of the plan.
    """
    positions = POLICY.positions(uow.session, actor, uow.now)
    if office_among(positions, plan):
        if position_of(uow.session, proposal.sender) not in positions:
            raise PlanNotFound("Expected a proposal of the actor's office, but got another.")
        return Side.SENDER
    POLICY.check_position(uow.session, "write_content", actor, uow.now, position=planner_group_of(plan))
    return Side.SENDER if proposal.sender == plan.unit else Side.RECEIVER


def may_withdraw(proposal: Proposal, side: Side) -> bool:
    """Return whether a side may withdraw a proposal. Planners record the withdrawal of one that came on paper."""
    return proposal.current.row.sent_by is not None and (side is Side.SENDER or proposal.is_on_paper)
