"""Opens a plan's proposals for the current user. An office sees only its own, and nothing of the draft."""

from __future__ import annotations

from flask_login import current_user
from sqlalchemy import select

from saanphaen.web.core.composition import Reading
from saanphaen.web.plans.working_copy import Workspace, load_workspace
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.rows import load_plan_frame
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.offers.permissions import office_among
from saanphaen.workflows.plans.content.offers.record import Proposal, get_proposal
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import PlanNotFound
from saanphaen.workflows.plans.handover.shown_edition import ShownVersion
from saanphaen.workflows.plans.schedule.cycles import plan_key


def open_proposals(read: Reading, cycle: str, unit: str, *, is_invited: bool = False) -> tuple[Workspace, str]:
    """Return the working copy or, for an office that is invited or has sent proposals, an empty one and its code."""
    plan = get_document(read.session, plan_key(cycle, unit))
    office = office_among(current_user.actor.groups, plan)
    sent = select(Offer.id).filter_by(document_id=plan.id, province=office).limit(1)
    if office and (is_invited or read.session.scalar(sent)):
        empty = Content(load_plan_frame(read.session, plan), ())
        return Workspace(plan, empty, empty, may_write=False, version=ShownVersion(0, is_sealed=False)), office
    return load_workspace(read, cycle, unit), ""


def open_proposal(read: Reading, cycle: str, unit: str, offer_id: int) -> tuple[Workspace, str, Proposal]:
    """Return what `open_proposals` does, and one proposal. Raise `PlanNotFound` if it belongs to others."""
    workspace, office = open_proposals(read, cycle, unit)
    proposal = get_proposal(read.session, workspace.document, offer_id)
    if office not in ("", proposal.sender):
        raise PlanNotFound("Expected a proposal of the user's office, but got another.")
    return workspace, office, proposal
