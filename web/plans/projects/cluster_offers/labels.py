"""The words for a proposal's positions, answers, funding and history, and the URL of its record."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import url_for
from flask_babel import LazyString
from flask_babel import lazy_gettext as _l

from saanphaen.workflows.plans.content.offers.events import Disagreement, ProposalAction, Requested, Side
from saanphaen.workflows.plans.content.offers.queries import OfferState, OfferWithState
from saanphaen.workflows.plans.content.offers.record import Funding, Position, Proposal
from saanphaen.workflows.plans.content.offers.settling import Remedy

POSITION_LABELS: Final[Mapping[Position, LazyString]] = {
    Position.PROPOSED: _l("Proposal sent"),
    Position.REVISED: _l("Revision sent"),
    Position.WITHDRAWN: _l("Proposal withdrawn"),
    Position.COPIED: _l("Copied from its plan"),
}
ANSWER_LABELS: Final[Mapping[OfferState, LazyString]] = {
    OfferState.OPEN: _l("Awaiting a decision"),
    OfferState.LATE: _l("Came after inputs closed"),
    OfferState.KEPT: _l("Kept for a later edition"),
    OfferState.TAKEN: _l("Accepted into the plan"),
    OfferState.MERGED: _l("Merged into a project"),
    OfferState.RETURNED: _l("Returned for revision"),
    OfferState.REFERRED: _l("Referred to a funder"),
    OfferState.DECLINED: _l("Proposal declined"),
    OfferState.GONE: _l("Accepted, then removed"),
    OfferState.WITHDRAWN: _l("Needs no decision"),
    OfferState.REPLACED: _l("replaced by a later offer"),
}
FUNDING_LABELS: Final[Mapping[Funding, LazyString]] = {
    Funding.SENDER: _l("The sender's plan"),
    Funding.RECEIVER: _l("The receiver's plan"),
    Funding.THIRD_PARTY: _l("Another funder"),
    Funding.CLUSTER: _l("Cluster"),
    Funding.AWAITING_CLUSTER: _l("Depends on the cluster's answer"),
    Funding.BOTH: _l("Both plans"),
    Funding.NOBODY: _l("No plan requests it"),
    Funding.UNKNOWN: _l("Not known"),
}
DISAGREEMENT_LABELS: Final[Mapping[Disagreement, LazyString]] = {
    Disagreement.REQUESTED_TWICE: _l("Requested twice"),
    Disagreement.NOT_FUNDED: _l("Not funded"),
    Disagreement.ABOVE_AGREED: _l("More than agreed"),
}
EXPLANATIONS: Final[Mapping[Disagreement, LazyString]] = {
    Disagreement.REQUESTED_TWICE: _l("The province and the cluster both request this money from their own budgets."),
    Disagreement.NOT_FUNDED: _l("In at least one year, neither plan requests money that the project relies on."),
    Disagreement.ABOVE_AGREED: _l("The plans request more than the two sides agreed."),
}
REMEDY_LABELS: Final[Mapping[Remedy, LazyString]] = {
    Remedy.MARK_CLUSTER: _l("Mark as the cluster's money"),
    Remedy.MARK_PROVINCE: _l("Mark as the province's money"),
    Remedy.FUND_REST: _l("Request the rest from the province's budget"),
    Remedy.ADOPT: _l("Use the cluster's amounts"),
    Remedy.MATCH: _l("Request what the province expects"),
    Remedy.RELEASE: _l("Leave the money with the province"),
}
REQUEST_LABELS: Final[Mapping[Requested, LazyString]] = {
    Requested.OWN: _l("The plan requests its own budget"),
    Requested.OTHER: _l("The plan names another funder"),
    Requested.NOTHING: _l("The plan requests no budget of its own"),
    Requested.ABSENT: _l("The plan does not have the project"),
}
PROPOSAL_ACTION_LABELS: Final[Mapping[ProposalAction, LazyString]] = {
    ProposalAction.PROPOSE: POSITION_LABELS[Position.PROPOSED],
    ProposalAction.REVISE: POSITION_LABELS[Position.REVISED],
    ProposalAction.WITHDRAW: POSITION_LABELS[Position.WITHDRAWN],
    ProposalAction.KEEP: _l("Proposal confirmed without changes"),
    ProposalAction.RETURN: ANSWER_LABELS[OfferState.RETURNED],
    ProposalAction.ACCEPT: ANSWER_LABELS[OfferState.TAKEN],
    ProposalAction.MERGE: ANSWER_LABELS[OfferState.MERGED],
    ProposalAction.REFER: ANSWER_LABELS[OfferState.REFERRED],
    ProposalAction.DECLINE: ANSWER_LABELS[OfferState.DECLINED],
    ProposalAction.DEFER: ANSWER_LABELS[OfferState.KEPT],
    ProposalAction.RELAY: _l("The cluster's answer"),
    ProposalAction.ACKNOWLEDGE: _l("Left as it is, with a reason"),
}
OUTCOME_LABELS: Final[Mapping[OfferState, LazyString]] = {
    OfferState.TAKEN: _l("Accept it into the plan"),
    OfferState.MERGED: _l("Merge it into a project of the plan"),
    OfferState.RETURNED: _l("Return it for revision"),
    OfferState.REFERRED: _l("Refer it to another funder"),
    OfferState.DECLINED: _l("Decline it"),
}


def answer_label(proposal: Proposal) -> LazyString:
    """Name the current answer. A declined revision leaves the accepted version in the plan."""
    is_revision = proposal.state is OfferState.DECLINED and proposal.has_unaccepted_revision
    return _l("Revision declined") if is_revision else ANSWER_LABELS[proposal.state]


def revision_label(proposal: Proposal, revision: OfferWithState) -> LazyString:
    """Name the sending of a later revision, which may repeat the one before it."""
    return _l("Proposal sent again") if proposal.is_repeat(revision) else POSITION_LABELS[Position.REVISED]


def position_label(proposal: Proposal) -> LazyString:
    """Name the sender's position."""
    is_revised = proposal.position is Position.REVISED
    return revision_label(proposal, proposal.current) if is_revised else POSITION_LABELS[proposal.position]


def proposal_url(proposal: Proposal, side: Side) -> str:
    """Return the URL at which one side reads a proposal."""
    cycle, _slash, unit = proposal.plan_key_of(side).partition("/")
    return url_for("projects.show_offer", cycle=cycle, unit=unit, offer_id=proposal.current.row.id)
