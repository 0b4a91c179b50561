"""Finds the escalation policy of a deadline, which says who is reminded before and after the due date.

All policies are loaded together and cached. While they are unchanged, a transaction needs only one small query.

The most specific policy applies: the step's own, the one that the diagram names, the role's within the process, the
process's, the role's, the unit's, and finally the default. At each of these, the nearest unit's assignment comes first.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, lru_cache
from typing import Any, Final

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache, Prepared
from saanphaen.workflows.core import process_ids
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import (
    DEFAULT,
    FOR_ROLES,
    FOR_STEPS,
    LOCAL,
    SHIPPED_POLICIES,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationPolicy, parse_levels
from saanphaen.workflows.deadlines.due_dates.models import (
    EscalationPolicyAssignment,
    EscalationPolicyRevision,
    EscalationPolicyVersion,
)
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.organization.geography import areas_or_nation, cluster_of, province_of

_CACHE_SIZE: Final = 16
_CYCLE_KEY: Final = re.compile(r"FY\d{4}-")  # The start of the business key of a cycle or a plan.
_SESSION_KEY: Final = "saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup"


@dataclass(frozen=True, slots=True)
class PolicyTarget:
    """The process, step, role and unit to which a policy is assigned. An empty field matches any."""

    process_id: str = ""
    element_id: str = ""
    role: str = ""
    unit: str = ""  # An area also matches the units within it.


@dataclass(frozen=True)
class EscalationPolicies:
    """All escalation policies in force by name (`policies_by_name`), and their assignments (`uses`)."""

    policies_by_name: Mapping[str, EscalationPolicy]
    uses: Mapping[PolicyTarget, str]

    def policy_for(
        self, process_id: str, element_id: str, role: str, diagram_policy: str = "", unit: str = ""
    ) -> EscalationPolicy:
        """Return the policy of a step at a unit. `diagram_policy` is the name that its diagram gives, if any."""
        name = (
            self._chosen_for_process(process_id, element_id, role, diagram_policy, unit)
            or self._assigned("", "", role, unit)
            or self._assigned("", "", "", unit)
        )
        return self.policies_by_name[name or DEFAULT]

    def stays_local(self, deadline: Row[Any]) -> bool:
        """Return whether a deadline escalates only within its province or cluster."""
        step = PolicyTarget(deadline.process_id, deadline.element_id, deadline.role, deadline.unit)
        return self.step_stays_local(step, deadline.business_key, deadline.ladder)

    def step_stays_local(self, step: PolicyTarget, business_key: str | None, diagram_policy: str) -> bool:
        """Return whether a step escalates only within its province or cluster.

        This holds for an office's own process, unless it runs as part of a plan, or a policy other than `local` was
        chosen for that very process or step.
        """
        key = business_key or ""
        if step.process_id in process_ids.SHIPPED or (_CYCLE_KEY.match(key) and not parse_case_key(key)):
            return False
        chosen = self._chosen_for_process(step.process_id, step.element_id, step.role, diagram_policy, step.unit)
        return chosen in {"", LOCAL}

    def _chosen_for_process(self, process_id: str, element_id: str, role: str, diagram_policy: str, unit: str) -> str:
        return (
            self._assigned(process_id, element_id, role, unit)
            or self._assigned(process_id, element_id, "", unit)
            or (diagram_policy if diagram_policy in self.policies_by_name else "")
            or self._assigned(process_id, "", role, unit)
            or self._assigned(process_id, "", "", unit)
        )

    def _assigned(self, process_id: str, element_id: str, role: str, unit: str) -> str:
        for area in _matching_units(unit):
            if not area or area in self._assigned_units:
                name = self.uses.get(PolicyTarget(process_id, element_id, role, area), "")
                if name in self.policies_by_name:
                    return name
        return ""

    @cached_property
    def _assigned_units(self) -> frozenset[str]:
        return frozenset(target.unit for target in self.uses)


@lru_cache(4_096)
def _matching_units(unit: str) -> tuple[str, ...]:
    """Return the values of `PolicyTarget.unit` that match a unit, the nearest first."""
    areas = (unit, province_of(unit), cluster_of(unit), *reversed(areas_or_nation(unit)))
    return (*dict.fromkeys(filter(None, areas)), "")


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
        uses[PolicyTarget(row.process_id, row.element_id, row.role, row.unit)] = row.ladder
    return EscalationPolicies(policies, {use: name for use, name in uses.items() if name})


_loaded: Final = Cache[str, EscalationPolicies](_CACHE_SIZE)
"""The policies by the stamp of their revision, which identifies their content in any database."""
