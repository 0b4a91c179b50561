"""The bodies that decide on plans, and the outcomes of their decisions."""

from __future__ import annotations

from enum import StrEnum
from typing import Final


class Body(StrEnum):
    """Who decides."""

    PROVINCE_COMMITTEE = "province_committee"
    CLUSTER_COMMITTEE = "cluster_committee"
    GOVERNOR = "governor"
    CLUSTER_HEAD = "cluster_head"
    CENTRAL_TEAM = "central_team"
    REGIONAL_SUBCOMMITTEE = "regional_subcommittee"
    POLICY_COMMITTEE = "policy_committee"
    CABINET = "cabinet"


SIGNERS: Final = frozenset({Body.GOVERNOR, Body.CLUSTER_HEAD})


class Outcome(StrEnum):
    """The verbs of resolutions."""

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
    OBJECT = "object"  # a unit asks a body to look at a plan again that it has not approved
    END = "end"  # a unit lets its plan end that was not approved
    SIGN = "sign"
    RECALLED = "recalled"  # a body has taken back what it had recorded, and decides again
    SKIPPED = "skipped"  # nobody has decided: the plan goes on without that, by a law or rule
