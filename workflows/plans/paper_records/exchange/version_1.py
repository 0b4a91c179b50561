"""Reads version 1 of the exchange format, which has only current lists and no events."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.offers.events import (
    NO_POSITION,
    POSITION_ACTIONS,
    ProposalAction,
    Requested,
    Scope,
    Side,
    new_event,
)
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.paper_records.exchange.package import (
    AnswerEntry,
    AnswerOutcome,
    ExchangePackage,
)

_ACTS: Final = {
    AnswerOutcome.TAKEN: ProposalAction.ACCEPT,
    AnswerOutcome.GONE: ProposalAction.ACCEPT,
    AnswerOutcome.MERGED: ProposalAction.MERGE,
    AnswerOutcome.DECLINED: ProposalAction.DECLINE,
    AnswerOutcome.KEPT: ProposalAction.DEFER,
}


def fits_version_1(package: ExchangePackage) -> bool:
    """Return whether a package has none of the fields and outcomes that version 2 added."""
    return not (package.events or package.call) and all(
        answer.outcome in (*_ACTS, AnswerOutcome.OPEN)
        and (answer.satang, answer.answered_on, answer.due) == (None,) * 3
        for answer in package.answers
    )


def infer_position(proposal: Proposal, listed: Offer | None, at: dt.datetime) -> list[ProposalEvent]:
    """Return the events that follow from the revision that a province lists, or from its listing none.

    A withdrawn proposal returns only with a new revision, because older installations list it again once it is
    answered. They also list an earlier revision again when the latest is withdrawn.
    """
    position = proposal.last(Side.SENDER, *POSITION_ACTIONS)
    sent_ids = {event.offer_id for event in proposal.events if event.act in POSITION_ACTIONS}
    if listed and listed.id not in sent_ids:
        return [new_event(listed, Side.SENDER, ProposalAction.REVISE if position else ProposalAction.PROPOSE, at=at)]
    if position is None or position.act == ProposalAction.WITHDRAW or (listed and listed.id == position.offer_id):
        return []
    withdrawal = new_event(proposal.revision_of(position).row, Side.SENDER, ProposalAction.WITHDRAW, at=at)
    return [withdrawal, new_event(listed, Side.SENDER, ProposalAction.PROPOSE, at=at)] if listed else [withdrawal]


def infer_answer(
    proposal: Proposal, listed: Sequence[tuple[Offer, AnswerEntry]], at: dt.datetime
) -> list[ProposalEvent]:
    """Return the events that follow from the outcomes that a cluster lists for a proposal's revisions."""
    answered = [(row, entry) for row, entry in listed if entry.outcome in _ACTS]
    if not answered:
        return []
    row, entry = answered[-1]
    accepted = [pair for pair in answered if pair[1].outcome in {AnswerOutcome.TAKEN, AnswerOutcome.MERGED}]
    is_gone = entry.outcome is AnswerOutcome.GONE
    answer = _answer_event(row, entry, at)
    events = []
    if accepted and answer.act in (ProposalAction.DECLINE, ProposalAction.DEFER):
        answer.scope = Scope.REVISION_ONLY if answer.act == ProposalAction.DECLINE else Scope.WHOLE
        acceptance = _answer_event(*accepted[-1], at)
        if not _is_same_answer(acceptance, proposal.acceptance):
            events.append(acceptance)
    is_removal = is_gone and proposal.acceptance is not None and proposal.acceptance.offer_id == row.id
    if events or not (is_removal or _is_same_answer(answer, proposal.answer)):
        events.append(answer)
    for event in events:
        if (revision := proposal.revision_of(event).row).sent_by is None:
            event.basis = _basis_of_copy(proposal, revision, [listed_row for listed_row, _entry in listed])
    requested = Requested.OWN if accepted and not is_gone else Requested.ABSENT
    known = replace(proposal, events=[*proposal.events, *events]).requested_by(Side.RECEIVER)
    if known is None or (known is Requested.ABSENT) != (requested is Requested.ABSENT):
        events.append(new_event(row, Side.RECEIVER, ProposalAction.REPORT, at=at, target=requested))
    return events


def _basis_of_copy(proposal: Proposal, copied: Offer, listed: Sequence[Offer]) -> str:
    """Return the position that a copy from an edition replaces. A withdrawal or an unseen revision always stands."""
    position = proposal.last(Side.SENDER, *POSITION_ACTIONS)
    if position is None or position.act == ProposalAction.WITHDRAW:
        return NO_POSITION
    offer = proposal.revision_of(position).row
    if offer in listed:
        is_replaced = listed.index(offer) < listed.index(copied)
    else:
        was_answered = any(event.offer_id == offer.id for event in proposal.events_of(Side.RECEIVER))
        is_replaced = was_answered or offer.sha256 == copied.sha256
    return position.reference if is_replaced else NO_POSITION


def _answer_event(row: Offer, entry: AnswerEntry, at: dt.datetime) -> ProposalEvent:
    act = _ACTS[entry.outcome]
    return new_event(
        row, Side.RECEIVER, act, at=at, reason=entry.reason, target=entry.into_uid, target_name=entry.into_name
    )


def _is_same_answer(listed: ProposalEvent, known: ProposalEvent | None) -> bool:
    if known is None or known.offer_id != listed.offer_id:
        return False
    if (known.act, listed.act) == (ProposalAction.REFER, ProposalAction.DECLINE):
        return listed.reason.endswith(f"\n{known.reason}")
    has_same_scope = listed.act != ProposalAction.DECLINE or listed.scope == known.scope
    return has_same_scope and (known.act, known.reason, known.target) == (listed.act, listed.reason, listed.target)
