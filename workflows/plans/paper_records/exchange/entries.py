"""Turns one side's record of proposals into the entries of a file, with personal data masked.

A file holds every revision and event of its sender, so that a later file makes up for one that was lost.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.content.models import Offer
from saanphaen.workflows.plans.content.objects.masking import mask_content
from saanphaen.workflows.plans.content.offers.events import (
    ACCEPTING_ACTIONS,
    ANSWER_ACTIONS,
    POSITION_ACTIONS,
    ProposalAction,
    Scope,
    Side,
)
from saanphaen.workflows.plans.content.offers.queries import (
    ACCEPTED_OFFER_STATES,
    OfferState,
    OfferWithState,
    offered_content,
)
from saanphaen.workflows.plans.content.offers.record import Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.statements import Yearly
from saanphaen.workflows.plans.content.projects.budget_totals import project_budget
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.paper_records.exchange.package import (
    AmountEntry,
    AnswerEntry,
    AnswerOutcome,
    EventEntry,
    OfferEntry,
    RevisionKey,
    StatementEntry,
)
from saanphaen.workflows.plans.paper_records.exchange.reduction import shareable_content_json
from saanphaen.workflows.plans.states import PlanLevel


def own_side(plan: Document) -> Side:
    """Return the side that a plan has in the proposals between a province and its cluster."""
    return Side.RECEIVER if plan.level == PlanLevel.CLUSTER else Side.SENDER


def partner_side(plan: Document) -> Side:
    """Return the side of the province or cluster with which a plan exchanges files."""
    return Side.SENDER if own_side(plan) is Side.RECEIVER else Side.RECEIVER


def shared_proposals(session: Session, plan: Document, partner: str) -> list[Proposal]:
    """Return the proposals between a plan and one partner. Those of a province's offices never leave it."""
    province = partner if plan.level == PlanLevel.CLUSTER else plan.unit
    return load_proposals(session, plan, Offer.province == province)


def revision_key(offer: Offer) -> RevisionKey:
    """Return what identifies a revision in both installations. Its ID could be reused after a backup is restored."""
    reference = offer.reference
    if offer.sent_by and not reference:
        reference = hashlib.sha256(f"{offer.id} {offer.uid} {offer.sent_at.timestamp()}".encode()).hexdigest()[:32]
    return RevisionKey(reference, offer.uid, offer.edition)


def offer_entries(session: Session, proposals: Sequence[Proposal]) -> tuple[OfferEntry, ...]:
    """Return the revisions that a province has proposed, the earliest first.

    A revision that a restored province has regained without its event comes before those that it proposed itself.
    """
    positions = (event for proposal in proposals for event in proposal.events if event.act in POSITION_ACTIONS)
    proposed_ids = {event.offer_id for event in positions}
    rows = (revision.row for proposal in proposals for revision in proposal.revisions if revision.row.sent_by)
    return _offer_entries(session, sorted(rows, key=lambda row: (row.id in proposed_ids, row.id)))


def held_offer_entries(session: Session, proposals: Sequence[Proposal]) -> tuple[OfferEntry, ...]:
    """Return the province's revisions to which the events in a cluster's file refer."""
    referred_ids = {event.offer_id for proposal in proposals for event in proposal.events if event.reference}
    rows = (revision.row for proposal in proposals for revision in proposal.revisions)
    return _offer_entries(session, [row for row in rows if row.sent_by and row.id in referred_ids])


def _offer_entries(session: Session, rows: Sequence[Offer]) -> tuple[OfferEntry, ...]:
    return tuple(
        OfferEntry(
            reference=revision_key(offer).reference,
            uid=offer.uid,
            edition=offer.edition,
            note=mask_content(offer.note),
            provinces=tuple(offer.provinces.split()),
            content=shareable_content_json(session, offered_content(session, offer)),
        )
        for offer in rows
    )


def event_entries(proposals: Sequence[Proposal], side: Side) -> tuple[EventEntry, ...]:
    """Return a side's events in their order, without their authors."""
    return tuple(
        EventEntry(
            reference=event.reference,
            offer=revision_key(proposal.revision_of(event).row).reference,
            uid=proposal.uid,
            edition=proposal.revision_of(event).row.edition,
            act=ProposalAction(event.act),
            at=event.at.isoformat(),
            reason=mask_content(event.reason),
            due=event.due,
            target=event.target,
            target_name=mask_content(event.target_name),
            scope=Scope(event.scope),
            basis=event.basis,
        )
        for proposal in proposals
        for event in proposal.events_of(side)
        if event.reference
    )


def last_act(proposal: Proposal, side: Side) -> str:
    """Return the reference of a side's last position or answer, on which its statement rests."""
    event = proposal.last(side, *POSITION_ACTIONS, *ANSWER_ACTIONS)
    return event.reference if event else ""


def statement_entries(proposals: Sequence[Proposal], side: Side) -> tuple[StatementEntry, ...]:
    """Return a side's whole statement."""
    return tuple(
        StatementEntry(
            uid=proposal.uid,
            name=mask_content(proposal.name),
            requested=statement.requested,
            own=_amount_entries(statement.own or {}),
            listed=_amount_entries(statement.listed),
            agreed=_amount_entries(statement.agreed),
            basis=statement.basis,
            edition=statement.edition,
            last_act=last_act(proposal, side),
        )
        for proposal in proposals
        if (statement := proposal.statement_of(side))
    )


def _amount_entries(amounts: Yearly) -> tuple[AmountEntry, ...]:
    return tuple(AmountEntry(year=year, satang=amounts[year]) for year in sorted(amounts))


def answer_entries(session: Session, proposals: Sequence[Proposal]) -> tuple[AnswerEntry, ...]:
    """Return each proposal's current answer, after the outcomes of its earlier revisions that were once accepted."""
    entries = []
    for proposal in proposals:
        accepted_ids = {event.offer_id for event in proposal.events if event.act in ACCEPTING_ACTIONS}
        earlier = {revision_key(item.row): item for item in proposal.revisions if item.row.id in accepted_ids}
        earlier.pop(revision_key(proposal.current.row), None)
        entries += [_answer_entry(session, proposal, revision) for revision in (*earlier.values(), proposal.current)]
    return tuple(entries)


def _answer_entry(session: Session, proposal: Proposal, revision: OfferWithState) -> AnswerEntry:
    offer = revision.row
    is_current = revision is proposal.current
    returned = proposal.open_return if is_current else None
    state = OfferState.RETURNED if returned else revision.state
    if state in {OfferState.LATE, OfferState.REPLACED}:
        state = OfferState.OPEN
    answer = proposal.current_answer if is_current else None
    answered_at = answer.at if answer and state is not OfferState.WITHDRAWN else None
    if state is OfferState.GONE:
        answered_at = stated.changed_at if (stated := proposal.statements.get(Side.RECEIVER)) else None
    return AnswerEntry(
        reference=offer.reference,
        uid=offer.uid,
        edition=offer.edition,
        name=offer.name,
        outcome=AnswerOutcome(state),
        reason=mask_content(returned.reason if returned else revision.reason),
        into_uid=offer.into if state in ACCEPTED_OFFER_STATES else "",
        into_name=mask_content(offer.into_name) if state in {*ACCEPTED_OFFER_STATES, OfferState.REFERRED} else "",
        satang=project_budget(offered_content(session, offer), offer.uid),
        answered_on=day_of(answered_at) if answered_at else None,
        due=returned.due if returned else None,
    )
