"""Business rule tasks, which evaluate a decision and store its result."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.contract import DecisionCall, DecisionMade, StepFailed
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.expressions import required_text
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import result_at_path
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token


class BusinessRuleTask(WorkNode):
    """A business rule task, which evaluates a decision with all variables in scope."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        settings = self.element.decision
        scope = token.scope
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
            result_as=settings.result_as,
        )
        value, details = context.call_decision(call)
        instance.emit(DecisionMade(element_id, details))
        if settings.result_variable:
            token.results = result_at_path(token, settings.result_variable, deep_copy(value))
        else:  # each output of the decision becomes a variable
            token.results = deep_copy(value) if isinstance(value, dict) else {}
        return True
