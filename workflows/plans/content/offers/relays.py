"""Finds what the cluster has made of offices' proposals that their province has passed on.

A relay is an event in the office's proposal. Its `target` is the state of the province's offer, its `target_name` is
the resulting `Funding`, and its `basis` is the uid of the province's project. It never goes into a file.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from saanphaen.workflows.plans.content.offers.events import ProposalAction, Requested, Scope, Side
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.record import Funding, Position, Proposal, ends_acceptance


def missing_relays(
    proposals: Sequence[Proposal], offers: Sequence[Proposal]
) -> Iterator[tuple[Proposal, dict[str, str]]]:
    """Yield each office's proposal that lags behind its province's offer, with the columns of the new relay."""
    offers_by_key = {offer.key: offer for offer in offers}
    for proposal in proposals:
        offer = offers_by_key.get((proposal.receiver, proposal.followed_uid))
        if offer is None or _was_merged_later(proposal, offer):
            continue
        state = OfferState.WITHDRAWN if offer.position is Position.WITHDRAWN else offer.state
        funding = _funding(offer)
        relay = proposal.relay or proposal.relay_after_decline
        if relay and _lacks_declined_parts(proposal, offer):
            if relay.target_name == Funding.NOBODY:
                continue
            funding = Funding.NOBODY
        if relay is None or (relay.target, relay.target_name) != (state, funding):
            yield proposal, {"target": state, "target_name": funding, "basis": offer.uid, "reason": offer.reason}


def _was_merged_later(proposal: Proposal, offer: Proposal) -> bool:
    first = next(event for event in proposal.events if event.target == offer.uid)
    return first.act == ProposalAction.MERGE and first.scope == Scope.WHOLE and first.at > offer.current.row.sent_at


def _lacks_declined_parts(proposal: Proposal, offer: Proposal) -> bool:
    """Return whether the cluster has accepted a revision from before a declined merge, or from after its end."""
    merge = proposal.declined_merge
    if merge is None or merge.target != offer.uid or offer.acceptance is None:
        return False
    first_merge = next(event for event in proposal.events if event.target == offer.uid)
    decline = next(event for event in proposal.events if ends_acceptance(event) and event.id > merge.id)
    sent = next(event for event in offer.events if event.offer_id == offer.acceptance.offer_id)
    return not first_merge.id < sent.id < decline.id


def _funding(offer: Proposal) -> Funding:
    """Return who funds a project that was passed on. It awaits the cluster while it is unanswered or returned."""
    if offer.requested_by(Side.RECEIVER) is Requested.OWN or offer.is_accepted_without_money:
        return Funding.CLUSTER
    if (offer.awaits_answer and offer.position is not Position.WITHDRAWN) or offer.open_return:
        return Funding.AWAITING_CLUSTER
    return Funding.THIRD_PARTY if offer.funding is Funding.THIRD_PARTY else Funding.NOBODY
