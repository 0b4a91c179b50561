"""Finds the projects for which both a province and its cluster request money."""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from sqlalchemy import bindparam, exists, or_, select
from sqlalchemy.orm import Session

from workflows.core.database.read_cache import once_per_reading
from workflows.core.fiscal_years import to_buddhist_year
from workflows.plans.content.checks.finding_types import ContentFinding, Gap
from workflows.plans.content.models import ContentObject, Offer
from workflows.plans.content.objects.kinds import Activity
from workflows.plans.content.objects.tree import Content, PlanFrame
from workflows.plans.content.offers.queries import ACCEPTED_OFFER_STATES
from workflows.plans.content.projects.amounts import requested_amounts
from workflows.plans.content.projects.funders import Funder, funder_of
from workflows.plans.models import Cycle, Document
from workflows.plans.states import DocumentState, PlanLevel

_CLUSTER_HAS_PROJECT: Final = or_(
    Document.level == PlanLevel.PROVINCE,  # An external cluster reports a removal in the offer's state.
    exists().where(ContentObject.document_id == Offer.document_id, ContentObject.uid == Offer.into),
)
_ACCEPTED_OFFERS: Final = (
    select(Offer.uid, Offer.name)
    .join(Document, Document.id == Offer.document_id)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .where(Cycle.fiscal_year <= bindparam("year"), Cycle.plan_to >= bindparam("year"))
    .where(Offer.province == bindparam("province"), Offer.state.in_(sorted(ACCEPTED_OFFER_STATES)))
    .where(Document.state != DocumentState.REJECTED, Document.state != DocumentState.CANCELLED, _CLUSTER_HAS_PROJECT)
)


@once_per_reading
def names_in_cluster_plan(session: Session, frame: PlanFrame) -> list[tuple[str, str]]:
    """Return the uid and name of each project that a province's cluster accepted so far in the plan's period."""
    if frame.level != PlanLevel.PROVINCE:
        return []
    parameters = {"province": frame.unit, "year": to_buddhist_year(frame.fiscal_year)}
    return [(row.uid, row.name) for row in session.execute(_ACCEPTED_OFFERS, parameters)]


def accepted_by_cluster(session: Session, frame: PlanFrame) -> frozenset[str]:
    """Return the uids of a province's projects that its cluster accepted in this or an earlier cycle of the period."""
    return frozenset(uid for uid, _name in names_in_cluster_plan(session, frame))


def cluster_findings(content: Content, accepted_uids: Collection[str]) -> list[ContentFinding]:
    """Return a finding for each accepted project that still requests money from the province's own budget."""
    return [
        ContentFinding(Gap.IN_CLUSTER_PLAN, uid, "name")
        for uid in sorted(accepted_uids)
        if uid in content.items and _requests_own_budget(content, uid)
    ]


def _requests_own_budget(content: Content, uid: str) -> bool:
    amounts = requested_amounts(content.parts(uid, Activity))
    return any(
        amount.satang and funder_of(amount.source, content.frame.level) is Funder(content.frame.level)
        for amount in amounts
    )
