"""Finds the acts that one side has forgotten, because its installation was restored from a backup.

An answer changed the cluster's plan, and the restore has undone that change, so a forgotten answer no longer counts. An
offer is a sealed copy that the cluster still holds, so it stands, and the cluster's next file gives it back.
"""

from __future__ import annotations

from collections.abc import Sequence

from saanphaen.workflows.plans.content.models import ProposalEvent
from saanphaen.workflows.plans.content.offers.events import ANSWER_ACTIONS, POSITION_ACTIONS, ProposalAction, Side
from saanphaen.workflows.plans.content.offers.record import Proposal
from saanphaen.workflows.plans.paper_records.exchange.package import EventEntry, ExchangePackage


def lists_every_action(package: ExchangePackage) -> bool:
    """Return whether a file has all of its sender's events, so that a missing one is forgotten."""
    return package.version > 1 and not (package.edition or package.call)


def is_forgotten_copy(proposal: Proposal, package: ExchangePackage) -> bool:
    """Return whether a cluster no longer knows a project that it had only copied from an edition.

    No offer is left to answer, so the project counts as accepted and then removed.
    """
    was_offered = any(revision.row.sent_by for revision in proposal.revisions)
    stated_uids = {entry.uid for entry in package.statement}
    return package.states_amounts and not was_offered and proposal.uid not in stated_uids


def lapsed_events(
    proposal: Proposal, side: Side, entries: Sequence[EventEntry], *, is_latest: bool
) -> list[ProposalEvent]:
    """Return the partner's events that no longer count. `entries` are all that it now lists for the proposal.

    An edition of version 2 carries reports too, so only the partner's latest file shows that one is forgotten.
    """
    listed = {entry.reference for entry in entries}
    has_answer = any(entry.act in ANSWER_ACTIONS for entry in entries)
    events = [event for event in proposal.events if event.side == side and event.act not in POSITION_ACTIONS]
    forgotten = [
        event
        for event in events
        if event.reference and event.reference not in listed and (is_latest or event.act != ProposalAction.REPORT)
    ]
    # What was inferred from a file of version 1 has no reference. Listed answers replace it.
    inferred = [event for event in events if not event.reference and side is Side.RECEIVER and not has_answer]
    return [*inferred, *forgotten]


def forgotten_position(proposal: Proposal, entries: Sequence[EventEntry]) -> ProposalEvent | None:
    """Return a province's last position in its cluster's record, if the province no longer lists it."""
    position = proposal.last(Side.SENDER, *POSITION_ACTIONS)
    is_forgotten = position and position.reference and position.reference not in {entry.reference for entry in entries}
    return position if is_forgotten else None


def positions_to_regain(proposal: Proposal, held: Sequence[EventEntry]) -> Sequence[EventEntry]:
    """Return the positions that the cluster holds after the province's own last one.

    If the province has taken a position that the cluster does not know yet, that one stays its last.
    """
    own = [event.reference for event in proposal.events_of(Side.SENDER) if event.act in POSITION_ACTIONS]
    references = [entry.reference for entry in held]
    if own and own[-1] not in references:
        return ()
    later = held[references.index(own[-1]) + 1 :] if own else held
    return [entry for entry in later if entry.reference not in own]
