"""Converts to and from version 1 of the exchange format, which has only current lists and no events."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent
from saanphaen.workflows.plans.content.offers.events import (
    NO_POSITION,
    POSITION_ACTS,
    Act,
    Requested,
    Scope,
    Side,
    new_event,
)
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.paper_records.exchange.entries import revision_key
from saanphaen.workflows.plans.paper_records.exchange.package import (
    MAX_TEXT,
    AnswerEntry,
    AnswerOutcome,
    ExchangePackage,
)

_SUBSTITUTES: Final = {AnswerOutcome.RETURNED: AnswerOutcome.OPEN, AnswerOutcome.REFERRED: AnswerOutcome.DECLINED}
_ACTS: Final = {
    AnswerOutcome.TAKEN: Act.ACCEPT,
    AnswerOutcome.GONE: Act.ACCEPT,
    AnswerOutcome.MERGED: Act.MERGE,
    AnswerOutcome.DECLINED: Act.DECLINE,
    AnswerOutcome.KEPT: Act.DEFER,
}


def as_version_1(package: ExchangePackage) -> ExchangePackage:
    """Return what an installation that has not upgraded can import."""
    answers = tuple(_plain_answer(entry) for entry in package.answers if entry.outcome is not AnswerOutcome.WITHDRAWN)
    return replace(package, version=1, offers=package.current_offers, answers=answers, events=(), call=None)


def _plain_answer(answer: AnswerEntry) -> AnswerEntry:
    from saanphaen.workflows.plans.paper_records.exchange.pages import describe_outcome

    if substitute := _SUBSTITUTES.get(answer.outcome):
        reason = f"{describe_outcome(answer)}\n{answer.reason}"[:MAX_TEXT]
        answer = replace(answer, outcome=substitute, reason=reason, into_name="")
    return replace(answer, satang=None, answered_on=None, due=None)


def is_listed_in(package: ExchangePackage, proposal: Proposal, event: ProposalEvent) -> bool:
    """Return whether a file without events covers a position or an answer. A deferral may get its event later."""
    if event.at <= package.issuer.time:
        return True
    deferred = (entry.key for entry in package.answers if entry.outcome is AnswerOutcome.KEPT)
    return event.act == Act.DEFER and revision_key(proposal.revision_of(event).row) in deferred


def omitted_events(proposal: Proposal, side: Side) -> list[ProposalEvent]:
    """Return a side's events that its partner needs and cannot infer from a file of version 1.

    Such a file implies that the cluster funds what it has accepted, and says nothing about the province's funding.
    The cluster needs the latter only if it has changed or causes a disagreement.
    """
    events = [event for event in proposal.events_of(side) if event.act in (Act.KEEP, Act.ACKNOWLEDGE)]
    reports = [event for event in proposal.events_of(side) if event.act == Act.REPORT]
    if side is Side.SENDER:
        needs_report = len(proposal.new_reports(side)) > 1 or bool(proposal.disagreements)
    else:
        implied = Requested.OWN if proposal.acceptance and not proposal.is_removed else Requested.ABSENT
        needs_report = proposal.requested_by(side) is not implied
        if proposal.answer and proposal.answer.act in (Act.RETURN, Act.REFER):
            events.append(proposal.answer)
    if reports and needs_report:
        events.append(reports[-1])
    return events


def infer_position(proposal: Proposal, listed: Offer | None, at: dt.datetime) -> list[ProposalEvent]:
    """Return the events that follow from the revision that a province lists, or from its listing none.

    A withdrawn proposal returns only with a new revision, because older installations list it again once it is
    answered. They also list an earlier revision again when the latest is withdrawn.
    """
    position = proposal.last(Side.SENDER, *POSITION_ACTS)
    sent_ids = {event.offer_id for event in proposal.events if event.act in POSITION_ACTS}
    if listed and listed.id not in sent_ids:
        return [new_event(listed, Side.SENDER, Act.REVISE if position else Act.PROPOSE, at=at)]
    if position is None or position.act == Act.WITHDRAW or (listed and listed.id == position.offer_id):
        return []
    withdrawal = new_event(proposal.revision_of(position).row, Side.SENDER, Act.WITHDRAW, at=at)
    return [withdrawal, new_event(listed, Side.SENDER, Act.PROPOSE, at=at)] if listed else [withdrawal]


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
    if accepted and answer.act in (Act.DECLINE, Act.DEFER):
        answer.scope = Scope.REVISION_ONLY if answer.act == Act.DECLINE else Scope.WHOLE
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
        events.append(new_event(row, Side.RECEIVER, Act.REPORT, at=at, target=requested))
    return events


def _basis_of_copy(proposal: Proposal, copied: Offer, listed: Sequence[Offer]) -> str:
    """Return the position that a copy from an edition replaces. A withdrawal or an unseen revision always stands."""
    position = proposal.last(Side.SENDER, *POSITION_ACTS)
    if position is None or position.act == Act.WITHDRAW:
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
    if (known.act, listed.act) == (Act.REFER, Act.DECLINE):
        return listed.reason.endswith(f"\n{known.reason}")
    has_same_scope = listed.act != Act.DECLINE or listed.scope == known.scope
    return has_same_scope and (known.act, known.reason, known.target) == (listed.act, listed.reason, listed.target)
