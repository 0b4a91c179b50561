"""Tells a cluster which accepted projects release 1.0.0 kept out of its action plan's pick list."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.core.typed_values.funding_sources import funder_of
from saanphaen.workflows.plans.content.models import ProposalTask
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Project
from saanphaen.workflows.plans.content.offers.queries import offers_in_projects
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.content.storage.offer_notifications import notify_of_offers
from saanphaen.workflows.plans.content.storage.removed_offers import OfferFate
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import VOID_STATES, PlanLevel

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_UPGRADED: Final = "upgraded"
"""The migration writes this in place of the plan's state that each row of `ProposalTask` has last seen."""


def _marked_plans(read: UnitOfWork) -> Iterable[int]:
    return read.session.scalars(select(ProposalTask.document_id).filter_by(plan_state=_UPGRADED))


def _notify_and_unmark(uow: UnitOfWork, document_id: int, _installation: Installation) -> None:
    """Notify the planners. An empty state then makes the worker check the plan's proposals again."""
    plan = uow.session.get_one(Document, document_id, with_for_update=True)
    for row in uow.session.scalars(select(ProposalTask).filter_by(document_id=plan.id, plan_state=_UPGRADED)).all():
        row.plan_state = ""
        if row.unit == plan.unit:
            _notify_of_pickable_copies(uow, plan)


def _notify_of_pickable_copies(uow: UnitOfWork, plan: Document) -> None:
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


CONVERSION: Final = Conversion(
    "Finding the projects that clusters can pick", _marked_plans, _notify_and_unmark, batch_size=10
)
