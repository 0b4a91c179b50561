"""The bodies that decide on plans, and the outcomes of their decisions."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class DecisionBody(StrEnum):
    """A committee or authority that makes a formal decision on a plan."""

    PROVINCE_COMMITTEE = "province_committee"
    CLUSTER_COMMITTEE = "cluster_committee"
    GOVERNOR = "governor"
    CLUSTER_HEAD = "cluster_head"
    CENTRAL_TEAM = "central_team"
    REGIONAL_SUBCOMMITTEE = "regional_subcommittee"
    POLICY_COMMITTEE = "policy_committee"
    CABINET = "cabinet"


SIGNERS: Final = frozenset({DecisionBody.GOVERNOR, DecisionBody.CLUSTER_HEAD})


class DecisionOutcome(StrEnum):
    """The outcome of a decision on a plan."""

    APPROVE = "approve"
    APPROVE_WITH_OBSERVATIONS = "approve_with_observations"
    AGREE = "agree"
    AGREE_IN_PRINCIPLE = "agree_in_principle"
    NOTE = "note"
    DISAGREE = "disagree"  # passed on with a negative opinion, to the body that decides
    RETURN = "return"
    REJECT = "reject"
    DEFER = "defer"
    REVISE = "revise"
    NO_CHANGE = "no_change"
    OBJECT = "object"  # A unit asks a body to reconsider a plan that the body did not approve.
    END = "end"  # A unit ends its plan after the plan was not approved.
    SIGN = "sign"
    RECALLED = "recalled"  # A body has withdrawn its recorded decision and decides again.
    SKIPPED = "skipped"  # A law or rule lets the plan continue without this decision.
