"""Business rule tasks, which evaluate a decision and store its result."""

from __future__ import annotations

from collections.abc import Mapping

from typing_extensions import override

from saanphaen.engine.interpreter.contract import DecisionCall, DecisionMade, FailedValue, StepFailed
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.expressions import required_text
from saanphaen.engine.interpreter.failed_values import checked_evaluation
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import set_result
from saanphaen.engine.interpreter.scopes import Scope, deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token


class BusinessRuleTask(WorkNode):
    """A business rule task, which evaluates a decision with all variables in scope."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        value, failures, details = self._decide(instance, token.scope)
        instance.emit(DecisionMade(self.element.id, details))
        assert self.element.decision is not None
        set_result(token, self.element.decision.result_variable, deep_copy(value), failures, "")
        return True

    def decide_again(self, instance: Instance, scope: Scope) -> tuple[object, list[FailedValue]] | None:
        """Return a new result after a correction of the variables, or None if it still has an error."""
        try:
            value, failures, details = self._decide(instance, scope)
        except StepFailed:
            return None
        if failures:
            return None
        instance.emit(DecisionMade(self.element.id, details))
        return deep_copy(value), []

    def _decide(self, instance: Instance, scope: Scope) -> tuple[object, list[FailedValue], Mapping[str, object]]:
        settings = self.element.decision
        context = instance.context
        element_id = self.element.id
        if settings is None or context.call_decision is None:
            raise StepFailed(element_id, "decision_not_found", "Expected a decision to make, but there is none.")
        decision_id = required_text(settings.decision_id, scope, context, element_id, expected="the id of a decision")
        visible = deep_copy(scope.everything())
        call = DecisionCall(
            element_id=element_id,
            decision_id=decision_id,
            binding=settings.binding,
            version_tag=settings.version_tag,
            variables=visible,
            checked=checked_evaluation(scope, visible, context),
            result_as=settings.result_as,
        )
        return context.call_decision(call)
