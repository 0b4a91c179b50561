"""Finds the escalation policy of a deadline, which says who is reminded before and after the due date.

All policies are loaded together and cached. While they are unchanged, a transaction needs only one small query.

The most specific policy applies: the step's own, the one that the diagram names, the role's within the process, the
process's, the role's, and finally the default.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import Cache, Prepared
from workflows.deadlines.due_dates.escalation_defaults import DEFAULT, FOR_ROLES, FOR_STEPS, SHIPPED_POLICIES
from workflows.deadlines.due_dates.escalation_policy import EscalationPolicy, parse_levels
from workflows.deadlines.due_dates.models import (
    EscalationPolicyAssignment,
    EscalationPolicyRevision,
    EscalationPolicyVersion,
)

_CACHE_SIZE: Final = 16
_SESSION_KEY: Final = "workflows.deadlines.due_dates.escalation_policy_lookup"


@dataclass(frozen=True, slots=True)
class PolicyTarget:
    """The process, step and role to which a policy is assigned. An empty field matches any."""

    process_id: str = ""
    element_id: str = ""
    role: str = ""


@dataclass(frozen=True, slots=True)
class EscalationPolicies:
    """All escalation policies in force by name (`policies_by_name`), and their assignments (`uses`)."""

    policies_by_name: Mapping[str, EscalationPolicy]
    uses: Mapping[PolicyTarget, str]

    def policy_for(self, process_id: str, element_id: str, role: str, diagram_policy: str = "") -> EscalationPolicy:
        """Return the policy of a step. `diagram_policy` is the name that its diagram gives, if any."""
        for name in self._candidate_names(process_id, element_id, role, diagram_policy):
            if name in self.policies_by_name:
                return self.policies_by_name[name]
        return self.policies_by_name[DEFAULT]

    def _candidate_names(self, process_id: str, element_id: str, role: str, diagram_policy: str) -> Iterator[str]:
        yield self.uses.get(PolicyTarget(process_id, element_id, role), "")
        yield self.uses.get(PolicyTarget(process_id, element_id), "")
        yield diagram_policy
        yield self.uses.get(PolicyTarget(process_id, "", role), "")
        yield self.uses.get(PolicyTarget(process_id), "")
        yield self.uses.get(PolicyTarget("", "", role), "")


SHIPPED: Final = EscalationPolicies(
    SHIPPED_POLICIES,
    {PolicyTarget(role=role): name for role, name in FOR_ROLES.items()}
    | {PolicyTarget(*step): name for step, name in FOR_STEPS.items()},
)

_NEWEST: Final = Prepared(select(EscalationPolicyRevision.stamp).order_by(EscalationPolicyRevision.id.desc()).limit(1))


def read_escalation_policies(session: Session) -> EscalationPolicies:
    """Return the policies in force, which are the shipped ones until somebody changes them."""
    transaction = session.get_transaction()
    cached = session.info.get(_SESSION_KEY)
    if cached is not None and transaction is not None and cached[0] is transaction:
        cached_policies: EscalationPolicies = cached[1]
        return cached_policies
    stamp = _NEWEST.scalar(session.connection(), {})
    policies = SHIPPED if stamp is None else _loaded.get(stamp)
    if policies is None:
        policies = _load_policies(session)
        _loaded.put(stamp, policies)
    session.info[_SESSION_KEY] = (session.get_transaction(), policies)
    return policies


def forget_cached_policies(session: Session) -> None:
    """Clear the transaction's cached policies, after they were changed in it."""
    session.info.pop(_SESSION_KEY, None)


def _load_policies(session: Session) -> EscalationPolicies:
    """Apply the stored changes to the shipped policies. The columns call levels `rungs` and a policy a `ladder`."""
    policies = dict(SHIPPED.policies_by_name)
    uses = dict(SHIPPED.uses)
    for row in session.execute(select(EscalationPolicyVersion.__table__).order_by(EscalationPolicyVersion.id)):
        policies[row.name] = EscalationPolicy(row.name, row.title, parse_levels(row.rungs), row.version)
    for row in session.execute(select(EscalationPolicyAssignment.__table__).order_by(EscalationPolicyAssignment.id)):
        uses[PolicyTarget(row.process_id, row.element_id, row.role)] = row.ladder
    return EscalationPolicies(policies, {use: name for use, name in uses.items() if name})


_loaded: Final = Cache[str, EscalationPolicies](_CACHE_SIZE)
"""The policies by the stamp of their revision, which identifies their content in any database."""
