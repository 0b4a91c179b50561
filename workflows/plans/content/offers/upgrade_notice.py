"""Tells a cluster once which accepted projects release 1.0.0 kept out of its action plan's pick list."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from workflows.plans.content.objects.funders import funded_amounts, funder_of
from workflows.plans.content.objects.kinds import Project
from workflows.plans.content.offers.queries import offers_in_projects
from workflows.plans.content.storage.cache import get_working_content
from workflows.plans.content.storage.offer_notifications import notify_of_offers
from workflows.plans.content.storage.removed_offers import OfferFate
from workflows.plans.models import Document
from workflows.plans.states import VOID_STATES, PlanLevel

if TYPE_CHECKING:
    from engine import UnitOfWork

UPGRADED: Final = "upgraded"
"""The migration writes this in place of the plan's state that each row of `ProposalTask` has last seen."""


def notify_of_pickable_copies(uow: UnitOfWork, plan: Document) -> None:
    """Name the copies that still say "the province's budget", which now counts as the cluster's."""
    if plan.level != PlanLevel.CLUSTER or plan.state in VOID_STATES:
        return
    content = get_working_content(uow.session, plan)
    copies = [
        project
        for project in content.every(Project)
        if any(amount.funder is not funder_of(amount.source, plan.level) for amount in funded_amounts(content, project))
    ]
    if offers := offers_in_projects(uow.session, plan, copies):
        names = " · ".join(project.body.name for project in copies)
        notify_of_offers(uow.session, plan, [offers[0].row], now=uow.now, fate=OfferFate.PICKABLE, name=names)
