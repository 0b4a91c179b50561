"""The acts that the two sides of a proposal can record. Each side only ever adds events of its own."""

from __future__ import annotations

import datetime as dt
from enum import StrEnum
from typing import Final

from workflows.plans.content.models import Offer, ProposalEvent


class Side(StrEnum):
    """A party to a proposal."""

    SENDER = "sender"
    RECEIVER = "receiver"


class Act(StrEnum):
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
    REPORT = "report"  # the side's plan has changed; the target is a `Requested`
    RELAY = "relay"  # a province's record of the cluster's answer to an office's project
    ACKNOWLEDGE = "acknowledge"  # the side explains why a disagreement stands; the target is a `Disagreement`


class Scope(StrEnum):
    """A qualification of an act."""

    WHOLE = ""
    WITHOUT_PARTS = "without_parts"  # a merge that adds no activities and no money
    REVISION_ONLY = "revision_only"  # a refusal that leaves an earlier acceptance in force
    PAPER = "paper"  # the receiver's planner entered the sender's act


class Requested(StrEnum):
    """What one side's plan requests for a project. It names no amount, because drafts are private."""

    OWN = "own"  # money from the side's own budget
    OTHER = "other"  # only money from a third party
    NOTHING = "nothing"
    ABSENT = "absent"  # the plan does not have the project


class Disagreement(StrEnum):
    """A way in which the two sides contradict each other."""

    WITHDRAWN_BUT_ACCEPTED = "withdrawn_but_accepted"
    FUNDED_TWICE = "funded_twice"
    FUNDED_BY_NOBODY = "funded_by_nobody"
    NOT_FUNDED_BY_CLUSTER = "not_funded_by_cluster"
    REVISED_AFTER_ACCEPTANCE = "revised_after_acceptance"


POSITION_ACTS: Final = (Act.PROPOSE, Act.REVISE, Act.WITHDRAW)
ACCEPTING_ACTS: Final = (Act.ACCEPT, Act.MERGE)
ANSWER_ACTS: Final = (*ACCEPTING_ACTS, Act.RETURN, Act.REFER, Act.DECLINE, Act.DEFER)
ACTS_OF: Final = {
    Side.SENDER: frozenset({*POSITION_ACTS, Act.KEEP, Act.REPORT, Act.ACKNOWLEDGE}),
    Side.RECEIVER: frozenset({*ANSWER_ACTS, Act.REPORT, Act.ACKNOWLEDGE}),
}
CLUSTER_SOURCE: Final = "งบกลุ่มจังหวัด"
"""The funder that a referral to the cluster names."""
NO_POSITION: Final = "0" * 32
"""The basis of a copy from an edition if the cluster knew of no proposal."""
_EMPTY_TEXTS: Final = dict.fromkeys(("reference", "reason", "target", "target_name", "scope", "basis", "file"), "")


def new_event(offer: Offer, side: Side, act: Act, *, at: dt.datetime, **columns: object) -> ProposalEvent:
    """Return an unsaved event about a revision."""
    return ProposalEvent(offer_id=offer.id, side=side, act=act, at=at, **{**_EMPTY_TEXTS, **columns})
