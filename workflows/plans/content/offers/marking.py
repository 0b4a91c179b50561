"""Lets a province say with one command whether its own budget or the cluster's pays for an offered project."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.objects.funders import CLUSTER_SOURCE, Funder, funded_amounts, paid_by
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.errors import OfferChanged
from saanphaen.workflows.plans.content.offers.events import Disagreement
from saanphaen.workflows.plans.content.offers.later_plans import find_later_plan
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, get_proposal
from saanphaen.workflows.plans.content.storage.working_copy import edit_working_copy
from saanphaen.workflows.plans.data_requests.inputs import is_signed
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def plan_to_mark(session: Session, plan: Document) -> Document:
    """Return the plan whose draft gets the mark: the plan itself, or its revision once it is announced."""
    return find_later_plan(session, plan) or plan


def funder_to_mark(proposal: Proposal, draft: Content) -> Funder | None:
    """Return the funder that would make a province's draft agree with the cluster's answer, unless it agrees."""
    funders = {amount.funder for amount in draft.map_projects(funded_amounts).get(proposal.uid, ())}
    is_withdrawn = proposal.position is Position.WITHDRAWN
    if proposal.is_requested_by_cluster and not (is_withdrawn and proposal.acceptance):
        is_twice = proposal.acceptance and Disagreement.REQUESTED_TWICE in proposal.disagreements
        return Funder.CLUSTER if is_twice and Funder.PROVINCE in funders else None
    return Funder.PROVINCE if Funder.CLUSTER in funders and not proposal.is_awaiting_first_answer else None


class MarkedFunder(NamedTuple):
    """Whether naming a funder changed the draft, and whether that draft follows a signed edition."""

    is_changed: bool
    is_for_next_edition: bool


def mark_funder(uow: UnitOfWork, plan_key: str, offer_id: int, funder: Funder) -> MarkedFunder:
    """List an offered project's money under the province or the cluster. The amounts of third parties stay theirs.

    Only the province's draft changes. Repeating the command changes nothing.

    Raises:
        NotAuthorized: The actor is not a writer of the plan.
        PlanNotFound: The plan has sent no such offer.
        OfferChanged: The cluster's answer now calls for the other funder.
    """
    plan = get_document(uow.session, plan_key)
    with edit_working_copy(uow, plan_to_mark(uow.session, plan).plan_key) as copy:
        proposal = get_proposal(uow.session, plan, offer_id)
        if proposal.sender != plan.unit or not isinstance(getattr(copy.find(proposal.uid), "body", None), Project):
            raise PlanNotFound(f"Expected an offer {offer_id} of a project of {plan_key}, but there is none.")
        draft = copy.content()
        items = draft.subtree(proposal.uid)
        marked = paid_by(items, funder)
        if marked != items and funder is not funder_to_mark(proposal, draft):
            raise OfferChanged(state=proposal.state)
        if marked != items and funder is Funder.CLUSTER:
            copy.funder_answers.record(uow, copy.document, CLUSTER_SOURCE, funder)
        for item in marked:
            copy.change(item.uid, item.body)
    return MarkedFunder(is_changed=copy.has_changes, is_for_next_edition=is_signed(copy.document))
