"""Stores events and statements, and keeps each revision's `state` in step with all events."""

from __future__ import annotations

import uuid
from dataclasses import replace
from typing import TYPE_CHECKING

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.offers.events import (
    ACCEPTING_ACTIONS,
    ANSWER_ACTIONS,
    ProposalAction,
    Requested,
    Side,
    new_event,
)
from saanphaen.workflows.plans.content.offers.queries import OfferState
from saanphaen.workflows.plans.content.offers.record import STATE_BY_ANSWER, Position, Proposal, ends_acceptance
from saanphaen.workflows.plans.content.offers.statements import Stated, Statement
from saanphaen.workflows.plans.content.offers.stored_statements import store_statement
from saanphaen.workflows.plans.content.storage.offer_notifications import OfferNotices, notify_of_offers
from saanphaen.workflows.plans.content.storage.removed_offers import OfferFate
from saanphaen.workflows.plans.models import Document

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork
    from saanphaen.workflows.core.database.handler_context import ActorContext


def add_event(
    context: UnitOfWork | ActorContext, offer: Offer, side: Side, act: ProposalAction, **columns: object
) -> ProposalEvent:
    """Record an act. Its reference is random, so that a restored backup cannot reuse one."""
    author = None if act in (ProposalAction.RELAY, ProposalAction.DEFER) else context.actor.id
    event = new_event(offer, side, act, at=context.now, reference=uuid.uuid4().hex, author=author, **columns)
    context.session.add(event)
    return event


def record_statement(
    uow: UnitOfWork, proposal: Proposal, side: Side, statement: Statement, *, is_confirmed: bool = True
) -> Proposal:
    """Store a side's statement unless it is the stored one, and return the record with it."""
    stored = proposal.statements.get(side)
    is_changed = not _says_the_same(proposal.statement_of(side), statement)
    stated = Stated(statement, is_confirmed, uow.now if is_changed else stored.changed_at if stored else None)
    if stated == stored:
        return proposal
    store_statement(uow.session, proposal.holder, proposal.key, side, stated)
    return replace(proposal, statements={**proposal.statements, side: stated})


def notify_of_changed_share(
    uow: UnitOfWork, before: Proposal, after: Proposal, province: Document, batch: OfferNotices | None = None
) -> None:
    """Tell a province that its cluster has cut, raised or moved what it accepted. A removal has its own notice."""
    old, new = before.comparison.cluster, after.comparison.cluster
    sender = before.statement_of(Side.SENDER)
    agreed = sender.agreed if sender and sender.agreed and sender.basis == after.terms.basis else after.terms.offered
    is_in_plan = after.terms.basis and after.requested_by(Side.RECEIVER) is not Requested.ABSENT
    if is_in_plan and new is not None and new not in (old, agreed):
        was = old or agreed
        changes = [[year, was.get(year, 0), new.get(year, 0)] for year in sorted({*was, *new})]
        notify_of_offers(
            uow.session,
            province,
            [after.current.row],
            now=uow.now,
            fate=OfferFate.RESIZED,
            amounts=changes,
            batch=batch,
        )


def _says_the_same(earlier: Statement | None, later: Statement) -> bool:
    """Return whether a request is unchanged. Telling the amounts that an earlier release left out is no change."""
    if earlier is None or earlier.requested is not later.requested:
        return False
    return earlier.own is None or (earlier.own, earlier.listed) == (later.own, later.listed)


def update_revisions(proposal: Proposal) -> None:
    """Store in each revision the answer that applies to it. A revision that is in the plan stays accepted."""
    answers = _answers_by_revision(proposal)
    withdrawn_ids = {
        event.offer_id for event in proposal.events_of(Side.SENDER) if event.act == ProposalAction.WITHDRAW
    }
    for revision in proposal.revisions:
        row = revision.row
        answer = answers.get(row.id)
        if answer is None:
            unanswered = OfferState.OPEN if revision is proposal.current else OfferState.REPLACED
            row.state = OfferState.WITHDRAWN if row.id in withdrawn_ids else unanswered
        elif answer.act in ACCEPTING_ACTIONS and proposal.sender == proposal.holder.unit and proposal.is_removed:
            row.state = OfferState.GONE
        else:
            row.state = STATE_BY_ANSWER[answer.act]
        row.reason = answer.reason if answer else ""
        row.into = answer.target if answer and answer.act in ACCEPTING_ACTIONS and row.state != OfferState.GONE else ""
        row.into_name = answer.target_name if answer else ""


def _answers_by_revision(proposal: Proposal) -> dict[int, ProposalEvent]:
    # A receiver in this installation derives its deferrals from the addendum.
    stores_deferrals = proposal.sender == proposal.holder.unit and proposal.position is not Position.WITHDRAWN
    answers: dict[int, ProposalEvent] = {}
    for event in proposal.events_of(Side.RECEIVER):
        if event.act not in ANSWER_ACTIONS or (event.act == ProposalAction.DEFER and not stores_deferrals):
            continue
        accepted_ids = [offer_id for offer_id, answer in answers.items() if answer.act in ACCEPTING_ACTIONS]
        if ends_acceptance(event):
            answers |= dict.fromkeys(accepted_ids, event)
        if event.act != ProposalAction.RETURN or event.offer_id not in accepted_ids:
            answers[event.offer_id] = event
    return {
        offer_id: answer
        for offer_id, answer in answers.items()
        if answer.act != ProposalAction.RETURN or answer is proposal.open_return
    }
