"""Finds the escalation policy of a deadline, which says who is reminded before and after the due date.

All policies are loaded together and cached. While they are unchanged, a transaction needs only one small query.

The most specific policy applies: the step's own, the one that the diagram names, the role's within the process, the
process's, the role's, the unit's, and finally the default, which is `local` for an office's own process. At each of
these, the nearest unit's assignment comes first. If the diagram names a role for a late task, that role replaces the
policy's levels after the due date.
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
from saanphaen.workflows.core.calendar.late_choice import IF_LATE, LateAction, LateChoice, read_late_choice
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.places.geography import areas_or_nation, cluster_of, home_of, province_of
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import (
    DEFAULT,
    FOR_ROLES,
    FOR_STEPS,
    LOCAL,
    SHIPPED_POLICIES,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    ROLE,
    EscalationAction,
    EscalationActionKind,
    EscalationLevel,
    EscalationPolicy,
    parse_levels,
)
from saanphaen.workflows.deadlines.due_dates.models import (
    EscalationPolicyAssignment,
    EscalationPolicyRevision,
    EscalationPolicyVersion,
)
from saanphaen.workflows.notifications.kinds import Audience
from saanphaen.workflows.organization.custom_cases import parse_case_key
from saanphaen.workflows.organization.roles import find_role, position_for_unit, split_group

POLICY_ATTRIBUTE: Final = "saanphaen:ladder"
"""The attribute with which a diagram names a task's escalation policy."""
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
        self,
        process_id: str,
        element_id: str,
        role: str,
        diagram_policy: str = "",
        unit: str = "",
        *,
        is_own: bool = False,
    ) -> EscalationPolicy:
        """Return the policy of a step at a unit. See `diagram_policy_of` and `is_own_case` for those arguments."""
        name = (
            self._chosen_for_process(process_id, element_id, role, diagram_policy, unit)
            or self._assigned("", "", role, unit)
            or self._assigned("", "", "", unit)
        )
        policy = self.policies_by_name[name or (LOCAL if is_own else DEFAULT)]
        choice = late_choice_in(diagram_policy)
        return _with_late_choice(policy, choice) if _position_for(choice, unit) else policy

    def policy_of(self, deadline: Row[Any]) -> EscalationPolicy:
        """Return the policy of a deadline."""
        step = (deadline.process_id, deadline.element_id, deadline.role, deadline.ladder, deadline.unit)
        return self.policy_for(*step, is_own=is_own_case(deadline.process_id, deadline.business_key))

    def stays_local(self, deadline: Row[Any]) -> bool:
        """Return whether a deadline escalates only within its province or cluster."""
        step = PolicyTarget(deadline.process_id, deadline.element_id, deadline.role, deadline.unit)
        return self.step_stays_local(step, deadline.business_key, deadline.ladder)

    def step_stays_local(self, step: PolicyTarget, business_key: str | None, diagram_policy: str) -> bool:
        """Return whether a step escalates only within its province or cluster.

        This holds for an office's own process, unless it runs as part of a plan, or a policy other than `local` was
        chosen for that very process or step, or the diagram names a role further away.
        """
        position = _position_for(late_choice_in(diagram_policy), step.unit)
        is_far = position is not None and home_of(split_group(position)[1]) != home_of(step.unit)
        if is_far or not is_own_case(step.process_id, business_key):
            return False
        chosen = self._chosen_for_process(step.process_id, step.element_id, step.role, diagram_policy, step.unit)
        return chosen in {"", LOCAL}

    def _chosen_for_process(self, process_id: str, element_id: str, role: str, diagram_policy: str, unit: str) -> str:
        named = diagram_policy.partition(" ")[0]
        return (
            self._assigned(process_id, element_id, role, unit)
            or self._assigned(process_id, element_id, "", unit)
            or (named if named in self.policies_by_name else "")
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


def is_own_case(process_id: str, business_key: str | None) -> bool:
    """Return whether a case is one of an office's own process, and does not run as part of a plan."""
    key = business_key or ""
    return process_id not in process_ids.SHIPPED and not (_CYCLE_KEY.match(key) and not parse_case_key(key))


def diagram_policy_of(properties: Mapping[str, str]) -> str:
    """Return what a task's diagram says about its escalation, as its deadline stores it.

    That is the name of a policy, and after a space the choice for a late task, as in `local tell:governor`.
    """
    return f"{properties.get(POLICY_ATTRIBUTE, '')} {read_late_choice(properties.get(IF_LATE, ''))}".rstrip()


def late_choice_in(diagram_policy: str) -> LateChoice:
    """Return the choice for a late task in a result of `diagram_policy_of`."""
    return read_late_choice(diagram_policy.partition(" ")[2])


def _position_for(choice: LateChoice, unit: str) -> str | None:
    """Return the position that a choice names for a task of a unit. Without one, the policy applies unchanged."""
    try:
        return position_for_unit(choice.role, unit) if find_role(choice.role) else None
    except DomainError:  # The diagram has named an unknown unit.
        return None


@lru_cache(256)
def _with_late_choice(policy: EscalationPolicy, choice: LateChoice) -> EscalationPolicy:
    """Return a policy's reminders, followed by one level for the chosen role on the first working day of delay."""
    audience = f"{ROLE}{choice.role}"
    passing = (EscalationAction(EscalationActionKind.OFFER, audience), EscalationAction(EscalationActionKind.RELEASE))
    level = EscalationLevel(
        days=1, tells=(Audience.OWNER, audience), acts=passing if choice.action is LateAction.PASS else ()
    )
    reminders = (reminder for reminder in policy.levels if reminder.days <= 0)
    return EscalationPolicy(f"{policy.name} {choice}", policy.title, (*reminders, level), policy.version)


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
