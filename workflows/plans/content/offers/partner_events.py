"""Stores the events that another installation's file has brought, and notifies the planners of them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import partial

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.offers.events import ANSWER_ACTIONS, ProposalAction, Scope, Side
from saanphaen.workflows.plans.content.offers.follow_up import lock_holder, reconcile
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.record import Position, Proposal, load_proposals
from saanphaen.workflows.plans.content.offers.recording import notify_of_changed_share, record_statement
from saanphaen.workflows.plans.content.offers.statements import Stated
from saanphaen.workflows.plans.content.storage.offer_notifications import notify_of_offers
from saanphaen.workflows.plans.content.storage.removed_offers import OfferFate
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import PlanLevel


def add_partner_events(
    uow: UnitOfWork,
    holder: Document,
    events: Iterable[ProposalEvent],
    statements: Mapping[tuple[str, str], Stated] | None = None,
) -> list[ProposalEvent]:
    """Store the unknown ones among another installation's events, in their order, and return them.

    `statements` replace that installation's earlier ones, by each proposal's key.
    """
    lock_holder(uow.session, holder)
    before = load_proposals(uow.session, holder)
    known = {(event.offer_id, event.side, event.reference) for proposal in before for event in proposal.events}
    states = {proposal.key: proposal.state for proposal in before}
    added = []
    for event in events:
        key = event.offer_id, event.side, event.reference
        if event.reference and key in known:
            continue
        known.add(key)
        added.append(event)
        uow.session.add(event)
    uow.session.flush()
    side = Side.SENDER if holder.level == PlanLevel.CLUSTER else Side.RECEIVER
    restated: set[ProposalEvent] = set()
    for proposal in load_proposals(uow.session, holder):
        restated.update(proposal.restated)
        if stated := (statements or {}).get(proposal.key):
            after = record_statement(uow, proposal, side, stated.statement, is_confirmed=stated.is_confirmed)
            if side is Side.RECEIVER:
                notify_of_changed_share(uow, proposal, after, holder)
    news = [event for event in added if event not in restated]
    for event in news:
        row = uow.session.get_one(Offer, event.offer_id)
        if event.act in (*ANSWER_ACTIONS, ProposalAction.WITHDRAW, ProposalAction.KEEP):
            row.turn += 1
        if event.act in ANSWER_ACTIONS:
            row.answered_at = uow.now
            row.answered_by = uow.actor.id
    reconcile(uow, holder)
    _notify_of_import(uow, holder, {event for event in news if event.side == side}, states)
    return added


def forgotten_events(session: Session, proposal: Proposal) -> Sequence[ProposalEvent]:
    """Return the acts that no longer count, because the partner forgot them when it was restored from a backup."""
    events = select(ProposalEvent).where(ProposalEvent.offer_id.in_([item.row.id for item in proposal.revisions]))
    return session.scalars(
        events.where(ProposalEvent.forgotten_in != "", ProposalEvent.act != ProposalAction.REPORT)
    ).all()


def _notify_of_import(
    uow: UnitOfWork, holder: Document, added: set[ProposalEvent], states: Mapping[tuple[str, str], OfferState]
) -> None:
    """Notify the planners of where each changed proposal now stands. `states` are those before the import."""
    notify = partial(notify_of_offers, uow.session, holder, now=uow.now)
    proposed = []
    for proposal in load_proposals(uow.session, holder):
        actions = {event.act for event in added.intersection(proposal.events)}
        if ProposalAction.WITHDRAW in actions and proposal.position is Position.WITHDRAWN:
            notify([proposal.current.row], event=proposal.last(Side.SENDER, ProposalAction.WITHDRAW))
        elif actions & {ProposalAction.PROPOSE, ProposalAction.REVISE, ProposalAction.KEEP} and proposal.awaits_answer:
            proposed.append(proposal.current.row)
        elif proposal.state is OfferState.GONE and states[proposal.key] is not OfferState.GONE:
            notify([proposal.current.row], fate=OfferFate.REMOVED)
        elif (answer := proposal.answer) and answer in added and answer.act != ProposalAction.DEFER:
            is_bare = answer.scope == Scope.WITHOUT_PARTS
            notify([proposal.revision_of(answer).row], event=answer, merged_without_parts=is_bare)
    if proposed:
        notify(proposed)
