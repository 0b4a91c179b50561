"""Commands that change which files a step requires and which findings block it.

A finding (`Gap`) is a problem that an automatic check found in a plan. A `Demand` says how strict a rule is. `covers`
names the actions for which a second administrator's approval may be needed, and "enclosures" is the stored name for
required files.
"""

from __future__ import annotations

from abc import abstractmethod
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue
from saanphaen.workflows.plans.content.checks import blocking_rules
from saanphaen.workflows.plans.content.checks.findings import Gap
from saanphaen.workflows.plans.editions import required_files
from saanphaen.workflows.plans.editions.required_files import Demand, SendingStep
from saanphaen.workflows.plans.states import FileRole

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class RuleChange:
    """A new requirement for one kind of file or finding at one step."""

    step: SendingStep
    # A `FileRole` or `Gap` value.
    code: str
    seen: Demand  # what the requester's page showed
    demand: Demand


@dataclass(frozen=True, slots=True)
class _ChangeStepRules(ChangeCommand[int]):
    """The base of commands that change step rules. The result is the number of rules that changed."""

    codes: ClassVar[frozenset[str]]

    rules: tuple[RuleChange, ...]
    reason: str

    @property
    def relaxes(self) -> bool:
        """Whether any rule becomes less strict."""
        # The members are ordered from strictest to most lenient.
        order = list(Demand)
        return any(order.index(rule.demand) > order.index(rule.seen) for rule in self.rules)

    @abstractmethod
    def _current_demand(self, session: Session, rule: RuleChange) -> Demand: ...

    @override
    def validate(self, uow: UnitOfWork) -> None:
        require_valid(
            rules=all(
                rule.step in required_files.STEPS_WITH_FILE_RULES and rule.code in self.codes for rule in self.rules
            ),
            reason=self.reason.strip() or not self.relaxes,
        )

    @override
    def actions(self, uow: UnitOfWork) -> Sequence[str]:
        return self.covers if self.differences(uow) else ()

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        demand = f"{self.kind}_demand"
        return [
            ApprovalDifference(
                (CodedValue("sending_step", "/".join(rule.step)), CodedValue(self.kind, rule.code)),
                (CodedValue(demand, present),),
                (CodedValue(demand, rule.demand),),
            )
            for rule in self._last_per_item()
            if (present := self._current_demand(uow.session, rule)) is not rule.demand
        ]

    def _last_per_item(self) -> list[RuleChange]:
        """Return the requested changes, keeping only the last for each step and code."""
        return list({(rule.step, rule.code): rule for rule in self.rules}.values())


class ChangeRequiredFiles(_ChangeStepRules):
    """Change which files steps require."""

    kind: ClassVar[str] = "enclosures"
    covers: ClassVar[tuple[str, ...]] = ("enclosures",)
    codes: ClassVar[frozenset[str]] = frozenset(FileRole)

    @override
    def _current_demand(self, session: Session, rule: RuleChange) -> Demand:
        return required_files.file_rules_for_step(session, rule.step)[FileRole(rule.code)].demand

    @override
    def apply(self, uow: UnitOfWork) -> int:
        return sum(
            required_files.change_rule(
                uow.session,
                rule.step,
                FileRole(rule.code),
                rule.demand,
                expected_demand=rule.seen,
                actor=uow.actor,
                now=uow.now,
            )
            for rule in self._last_per_item()
        )


class ChangeBlockingFindings(_ChangeStepRules):
    """Change which findings block steps."""

    kind: ClassVar[str] = "findings"
    covers: ClassVar[tuple[str, ...]] = ("findings",)
    codes: ClassVar[frozenset[str]] = frozenset(Gap)

    @override
    def _current_demand(self, session: Session, rule: RuleChange) -> Demand:
        return blocking_rules.rules_at(session, rule.step)[Gap(rule.code)].demand

    @override
    def apply(self, uow: UnitOfWork) -> int:
        return sum(
            blocking_rules.change_rule(
                uow.session, rule.step, Gap(rule.code), rule.demand, seen=rule.seen, actor=uow.actor, now=uow.now
            )
            for rule in self._last_per_item()
        )
