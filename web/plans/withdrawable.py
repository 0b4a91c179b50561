"""The entries of a plan that can be taken back: the assignment of a part, and a proposal."""

from __future__ import annotations

from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _
from flask_login import current_user
from sqlalchemy import select

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.withdrawals.kinds import Entry, Withdrawable
from saanphaen.web.plans.projects.call.page import find_open_call
from saanphaen.web.plans.projects.cluster_offers.access import open_proposal
from saanphaen.web.plans.working_copy import plan_to_write, plan_url_arguments
from saanphaen.workflows.plans.content.assignments.assign_parts import withdraw_assignment
from saanphaen.workflows.plans.content.models import ContentAssignment, Offer
from saanphaen.workflows.plans.content.offers.permissions import acting_side, may_withdraw
from saanphaen.workflows.plans.content.offers.queries import is_from_office
from saanphaen.workflows.plans.content.offers.record import Position, Proposal
from saanphaen.workflows.plans.content.offers.sending import OFFER_ENTRY, withdraw
from saanphaen.workflows.plans.content.ownership.withdrawals import ASSIGNMENT_ENTRY
from saanphaen.workflows.plans.content.queries import working_copy
from saanphaen.workflows.plans.models import Document


def _assignment(read: Reading, instance_id: int) -> Entry:
    """Find an assignment by its case, so that an old link cannot withdraw a later assignment of the same part."""
    assignment = read.session.scalar(select(ContentAssignment).filter_by(run=str(instance_id))) or abort(404)
    uid, position = assignment.uid, assignment.position
    place = plan_url_arguments(read.session.get_one(Document, assignment.document_id).plan_key)
    plan_key = plan_to_write(read, **place).plan_key
    item = working_copy(read, plan_key).items.get(uid) or abort(404)
    office = directory().group_titles(read.session, [position]).get(position, "")
    return Entry(
        action=_("Withdraw the assignment"),
        name=f"{item.body.name} · {office}",
        url=url_for("writing.part", uid=uid, **place),
        done=_("The office no longer has this part. What it wrote stays."),
        withdraw=lambda uow, reason: withdraw_assignment(
            uow, plan_key, uid, instance_id=str(instance_id), reason=reason
        ),
        consequences=[_("The office is told why, and can no longer edit this part. What it wrote stays.")],
    )


def _offer(read: Reading, offer_id: int) -> Entry:
    offer = read.session.get(Offer, offer_id) or abort(404)
    holder = read.session.get_one(Document, offer.document_id)
    cycle = plan_url_arguments(holder.plan_key)["cycle"]
    unit = holder.unit if is_from_office(holder, offer.province) else offer.province
    space, office, proposal = open_proposal(read, cycle, unit, offer_id)
    if not may_withdraw(proposal, acting_side(read, space.document, proposal, current_user.actor)):
        abort(403)
    plan_key = space.key
    is_sent_by_file = proposal.sender == holder.unit  # The cluster works on another server.
    return Entry(
        action=_("Withdraw the offer"),
        name=offer.name,
        is_in_effect=proposal.position is not Position.WITHDRAWN,
        url=url_for("projects.proposals" if proposal.is_from_office else "projects.offers", **space.place),
        done=_("The offer is withdrawn. If the cluster already has it, send a new sealed file.")
        if is_sent_by_file
        else _("The proposal is withdrawn, and its receiver is notified."),
        withdraw=lambda uow, reason: withdraw(uow, plan_key, offer_id, reason),
        consequences=[
            _("It stays in the receiver's plan until the receiver answers again.")
            if proposal.acceptance and not proposal.is_removed
            else _("The receiver will no longer consider this proposal. No plan changes."),
            _("The cluster learns of this only from your next sealed file.")
            if is_sent_by_file
            else _("The receiver is notified."),
            *(_ways_to_resend(read, proposal) if office else ()),
        ],
    )


def _ways_to_resend(read: Reading, proposal: Proposal) -> list[str]:
    """Tell an office how it can send an undecided proposal again after withdrawing it."""
    call = find_open_call(read, proposal.holder) if proposal.is_undecided and not proposal.acceptance else None
    if call is None:
        return []
    if call.rights.may_resend:
        return [_("Your office can send it again until the planners close the call.")]
    return [_("To send this proposal again, ask a planner to invite your office again.")]


WITHDRAWABLE: Final = (Withdrawable(ASSIGNMENT_ENTRY, _assignment), Withdrawable(OFFER_ENTRY, _offer))
