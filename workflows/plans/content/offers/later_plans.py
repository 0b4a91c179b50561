"""Finds the later plan in which a unit can correct what its announced plan requests."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.plans.content.models import ContentObject
from saanphaen.workflows.plans.content.objects.values import Kind
from saanphaen.workflows.plans.content.offers.earlier_reports import new_reports
from saanphaen.workflows.plans.content.offers.events import Side
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.rules.plan_types import DEVELOPMENT_CYCLE
from saanphaen.workflows.plans.states import VOID_STATES, DocumentState

_WITHOUT_EFFECT: Final = (DocumentState.REJECTED, DocumentState.UNCHANGED, *sorted(VOID_STATES))


def find_later_plan(session: Session, plan: Document) -> Document | None:
    """Return the newest plan of the same period that has carried over projects of an announced plan.

    A plan that is still empty, or was written afresh, says nothing about the earlier projects.
    """
    if plan.state != DocumentState.ANNOUNCED:
        return None
    cycle = session.get_one(Cycle, plan.cycle_id)
    uids = select(ContentObject.uid).filter_by(document_id=plan.id, kind=Kind.PROJECT).correlate(None)
    carried = select(ContentObject.uid).where(ContentObject.document_id == Document.id, ContentObject.uid.in_(uids))
    return session.scalar(
        select(Document)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .where(DEVELOPMENT_CYCLE, Cycle.plan_from == cycle.plan_from, Cycle.fiscal_year > cycle.fiscal_year)
        .where(Document.unit == plan.unit, Document.state.not_in(_WITHOUT_EFFECT), carried.exists())
        .order_by(Cycle.fiscal_year.desc(), Cycle.id.desc())
        .limit(1)
    )


def is_carried_into(proposal: Proposal, later: Document) -> bool:
    """Return whether a proposal was still unsettled when a later plan began.

    Settled proposals do not follow that plan, so dropping a finished project causes no disagreement.
    """
    changes = [stated.changed_at for stated in proposal.statements.values()]
    changes += [report.at for side in Side for report in new_reports(proposal, side)]
    return bool(proposal.disagreements) or any(at and later.opened_at and at >= later.opened_at for at in changes)
