"""The command that changes which actions need two-person approval."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from typing_extensions import override

from saanphaen.engine import Actor
from saanphaen.workflows.core.database.running_command import running_request
from saanphaen.workflows.organization.approvals.change_queries import get_change
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    TWO_PERSON_DEFAULTS,
    actions_needing_approval,
    is_exempt_from_approval,
    pending_rule_removals,
    save_rule,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class ChangeApprovalRule(ChangeCommand[frozenset[str]]):
    """Set the actions that need approval. The result names the removals that still wait for a second administrator.

    An action is removed from the rule only after two different people have saved the removal. An administrator who is
    exempt from approval therefore needs no request: their removal stays pending until somebody else saves it too.
    """

    kind: ClassVar[str] = "approval_rule"
    covers: ClassVar[tuple[str, ...]] = ("lower_rule",)

    # All actions that are to need approval from now on.
    required: tuple[str, ...]
    reason: str

    @override
    def validate(self, uow: UnitOfWork) -> None:
        require_valid(required=TWO_PERSON_DEFAULTS.keys() >= set(self.required), reason=self.reason.strip())

    @override
    def actions(self, uow: UnitOfWork) -> Sequence[str]:
        removed_actions = actions_needing_approval(uow.session).difference(self.required)
        return self.covers if removed_actions and not is_exempt_from_approval(uow.session, uow.actor.id) else ()

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        current_actions = actions_needing_approval(uow.session)
        one_person = (CodedValue("approval", "one"),)
        two_people = (CodedValue("approval", "two"),)
        return [
            ApprovalDifference(
                item=(CodedValue("action", action),),
                before=two_people if action in current_actions else one_person,
                after=two_people if action in self.required else one_person,
            )
            for action in TWO_PERSON_DEFAULTS
            if (action in current_actions) != (action in self.required)
        ]

    @override
    def apply(self, uow: UnitOfWork) -> frozenset[str]:
        actors = [uow.actor]
        if (number := running_request()) is not None:
            request = get_change(uow.session, number)
            actors.append(Actor.recorded(request.answered_by or request.asked_by, request.answered_capacity))
        for actor in actors:
            save_rule(uow.session, self.required, reason=self.reason, actor=actor, now=uow.now)
        return pending_rule_removals(uow.session)
