"""The command that changes who may act for a role."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from typing_extensions import override

from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, day
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.positions.substitute_rules import (
    Substitutes,
    change_substitute_rule,
    substitutes_at,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class ChangeSubstitutes(ChangeCommand[dt.date]):
    """Change who may act for a role. The result is the first day, which is never in the past."""

    kind: ClassVar[str] = "substitutes"
    covers: ClassVar[tuple[str, ...]] = ("substitutes",)

    role: str
    # The roles that may substitute from `start` on.
    able: Substitutes
    start: dt.date
    seen: int  # The id of the newest rule that the requester saw, to detect a concurrent change.
    reason: str

    @override
    def validate(self, uow: UnitOfWork) -> None:
        require_valid(role=self.role in role_names(uow.session).roles, reason=self.reason.strip())

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        at = max(uow.now, moment_of(self.start, dt.time()))
        before = substitutes_at(uow.session, [self.role], at)[self.role]
        return [
            ApprovalDifference(
                (CodedValue("substitute_field", "office"),), _roles(before.office), _roles(self.able.office)
            ),
            ApprovalDifference(
                (CodedValue("substitute_field", "above"),), _roles(before.above), _roles(self.able.above)
            ),
            ApprovalDifference((CodedValue("substitute_field", "start"),), (), (day(self.start),)),
        ]

    @override
    def apply(self, uow: UnitOfWork) -> dt.date:
        first_day = max(self.start, day_of(uow.now))
        start = moment_of(first_day, dt.time())
        change_substitute_rule(
            uow.session,
            self.role,
            self.able,
            start=start,
            seen=self.seen,
            reason=self.reason,
            actor=uow.actor,
            now=uow.now,
        )
        return first_day


def _roles(roles: Sequence[str]) -> tuple[CodedValue, ...]:
    return tuple(CodedValue("role", role) for role in roles)
