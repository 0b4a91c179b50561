"""Tries a version's expression or decision with an instance's variables, by the rules of a running process."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine.execution.decisions import DecisionCalls
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.execution.working_days import working_day_functions
from saanphaen.engine.feel import FeelError, compile_expression
from saanphaen.engine.feel.checked.faults import faults_in
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.interpreter.contract import DecisionCall, StepFailed


def can_evaluate(
    tx: Transaction, definition_id: int, element_id: str, expression: str | None, variables: Mapping[str, object]
) -> bool:
    """Return whether an expression, or else the step's decision, gives a value that no error affects."""
    deployed = tx.models.get(tx.connection, definition_id)
    evaluation = Evaluation(variables, tx.now, tx.config.zone, working_day_functions(tx.ports, lambda: tx.session))
    evaluation.optional = deployed.model.optional
    try:
        if expression is not None:
            compiled = compile_expression(expression)
            evaluation.tested = compiled.tested_for_null
            value = compiled.evaluate_checked(evaluation)
            return value is not None and not any(faults_in(value))
        settings = deployed.process.elements[element_id].decision
        assert settings is not None
        call = DecisionCall(
            element_id=element_id,
            decision_id=settings.decision_id.text,
            binding=settings.binding,
            version_tag=settings.version_tag,
            variables=dict(variables),
            checked=evaluation,
            result_as=settings.result_as,
        )
        result, failures, _details = DecisionCalls(tx, definition_id).call(call)
    except (FeelError, StepFailed):
        return False
    return result is not None and not failures
