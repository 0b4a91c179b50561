"""The acts that the two sides of a proposal can record. Each side only ever adds events of its own."""

from __future__ import annotations

import datetime as dt
import hashlib
from enum import StrEnum
from typing import Final

from saanphaen.workflows.plans.content.models import Offer, ProposalEvent


class Side(StrEnum):
    """A party to a proposal."""

    SENDER = "sender"
    RECEIVER = "receiver"


class ProposalAction(StrEnum):
    """What a side did."""

    PROPOSE = "propose"
    REVISE = "revise"
    WITHDRAW = "withdraw"
    KEEP = "keep"  # the sender leaves a returned proposal unchanged
    RETURN = "return"
    ACCEPT = "accept"
    MERGE = "merge"
    REFER = "refer"
    DECLINE = "decline"
    DEFER = "defer"
    REPORT = "report"  # earlier releases wrote it instead of a statement; the target is a `Requested`
    RELAY = "relay"  # a province's record of the cluster's answer to an office's project
    ACKNOWLEDGE = "acknowledge"  # the side explains why a disagreement stands; the target is a `Disagreement`


class Scope(StrEnum):
    """A qualification of an act."""

    WHOLE = ""
    WITHOUT_PARTS = "without_parts"  # a merge that adds no activities and no money
    REVISION_ONLY = "revision_only"  # a refusal that leaves an earlier acceptance in force
    PAPER = "paper"  # the receiver's planner entered the sender's act


class Requested(StrEnum):
    """Whose money one side's plan has for a project."""

    OWN = "own"  # money from the side's own budget
    OTHER = "other"  # only money from a third party
    NOTHING = "nothing"
    ABSENT = "absent"  # the plan does not have the project


class Share(StrEnum):
    """How a `REPORT` event compares the money that a plan lists as the cluster's with the accepted offer."""

    LESS = "less"
    SAME = "same"  # or there is no accepted amount to compare with
    MORE = "more"


class Disagreement(StrEnum):
    """A way in which the plans of a province and its cluster contradict each other."""

    REQUESTED_TWICE = "funded_twice"
    NOT_FUNDED = "funded_by_nobody"
    ABOVE_AGREED = "above_agreed"


RETIRED_DISAGREEMENTS: Final = ("withdrawn_but_accepted", "not_funded_by_cluster", "revised_after_acceptance")
"""Codes that stored acknowledgements and the files of release 1.0.0 can have."""
POSITION_ACTIONS: Final = (ProposalAction.PROPOSE, ProposalAction.REVISE, ProposalAction.WITHDRAW)
ACCEPTING_ACTIONS: Final = (ProposalAction.ACCEPT, ProposalAction.MERGE)
ANSWER_ACTIONS: Final = (
    *ACCEPTING_ACTIONS,
    ProposalAction.RETURN,
    ProposalAction.REFER,
    ProposalAction.DECLINE,
    ProposalAction.DEFER,
)
ACTIONS_OF: Final = {
    Side.SENDER: frozenset({*POSITION_ACTIONS, ProposalAction.KEEP, ProposalAction.REPORT, ProposalAction.ACKNOWLEDGE}),
    Side.RECEIVER: frozenset({*ANSWER_ACTIONS, ProposalAction.REPORT, ProposalAction.ACKNOWLEDGE}),
}
NO_POSITION: Final = "0" * 32
"""The basis of a copy from an edition if the cluster knew of no proposal."""
_EMPTY_TEXTS: Final = dict.fromkeys(("reference", "reason", "target", "target_name", "scope", "basis", "file"), "")


def new_event(offer: Offer, side: Side, act: ProposalAction, *, at: dt.datetime, **columns: object) -> ProposalEvent:
    """Return an unsaved event about a revision."""
    return ProposalEvent(offer_id=offer.id, side=side, act=act, at=at, **{**_EMPTY_TEXTS, **columns})


def basis_of(*events: ProposalEvent | None) -> str:
    """Return a hash that identifies some events in both installations."""
    references = " ".join(event.reference or str(event.id) for event in events if event)
    return hashlib.sha256(references.encode()).hexdigest()[:32]
