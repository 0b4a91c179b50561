"""Commands that change escalation policies, which say who is reminded before and after a due date.

A second administrator must approve a change by which somebody loses a reminder. `covers` names that approval rule,
`actions` returns it if it applies, and `differences` lists what the approver sees.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from typing_extensions import override

from saanphaen.workflows.deadlines.due_dates.escalation_policy import (
    EscalationLevel,
    EscalationPolicy,
    serialize_levels,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import (
    assign_escalation_policy,
    check_levels,
    policies_replaced_by,
    removes_reminders,
    save_escalation_policy,
)
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import PolicyTarget, read_escalation_policies
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class SavePolicy(ChangeCommand[int]):
    """Save a new version of an escalation policy. The result is its number."""

    kind: ClassVar[str] = "save_policy"
    covers: ClassVar[tuple[str, ...]] = ("reminders",)

    name: str
    title: str
    levels: tuple[EscalationLevel, ...]
    reason: str

    @override
    def check(self, uow: UnitOfWork) -> None:
        ChangeCommand.check(self, uow)
        check_levels(self.levels)

    @override
    def actions(self, uow: UnitOfWork) -> Sequence[str]:
        before = read_escalation_policies(uow.session).policies_by_name.get(self.name)
        return self.covers if removes_reminders(before, EscalationPolicy(self.name, self.title, self.levels)) else ()

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        before = read_escalation_policies(uow.session).policies_by_name.get(self.name)
        title = ApprovalDifference(
            (CodedValue("policy_field", "title"),), _title(before), (CodedValue("policy", self.title.strip()),)
        )
        levels = _level_rows((), before.levels if before else (), self.levels)
        return [row for row in (title, *levels) if row.before != row.after]

    @override
    def apply(self, uow: UnitOfWork) -> int:
        return save_escalation_policy(
            uow.session, self.name, self.title, self.levels, actor=uow.actor, reason=self.reason, now=uow.now
        )


@dataclass(frozen=True, slots=True)
class AssignPolicy(ChangeCommand[None]):
    """Assign a policy to a process, step, role or unit. An empty `name` removes the assignment."""

    kind: ClassVar[str] = "assign_policy"
    covers: ClassVar[tuple[str, ...]] = ("reminders",)

    # The process, step, role or unit that gets the policy.
    use: PolicyTarget
    name: str
    reason: str

    @override
    def actions(self, uow: UnitOfWork) -> Sequence[str]:
        pairs = policies_replaced_by(uow.session, self.use, self.name)
        return self.covers if any(removes_reminders(*pair) for pair in pairs) else ()

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        policies = read_escalation_policies(uow.session)
        use = self.use
        step = "/".join(filter(None, (use.process_id, use.element_id)))
        before, after = (
            _title(policies.policies_by_name.get(name)) for name in (policies.uses.get(use, ""), self.name)
        )
        area = [CodedValue("area", use.unit)] if use.unit else []
        rows = [
            ApprovalDifference((CodedValue("process_step", step), CodedValue("role", use.role), *area), before, after)
        ]
        for old, new in policies_replaced_by(uow.session, use, self.name):
            rows += _level_rows(_title(old), old.levels, new.levels)
        return rows

    @override
    def apply(self, uow: UnitOfWork) -> None:
        assign_escalation_policy(uow.session, self.use, self.name, actor=uow.actor, reason=self.reason, now=uow.now)


def _title(policy: EscalationPolicy | None) -> tuple[CodedValue, ...]:
    return () if policy is None else (CodedValue("policy", policy.title),)


def _level_rows(
    prefix: tuple[CodedValue, ...], before: Sequence[EscalationLevel], after: Sequence[EscalationLevel]
) -> Iterator[ApprovalDifference]:
    """Yield one row for each day on which the levels differ in any field."""
    for days in sorted({level.days for level in (*before, *after)}):
        old, new = (
            tuple(CodedValue("level", serialize_levels([level])) for level in levels if level.days == days)
            for levels in (before, after)
        )
        if old != new:
            yield ApprovalDifference((*prefix, CodedValue("level_day", str(days))), old, new)
