"""Script tasks, whose only supported language is FEEL."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.contract import StepFailed
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.expressions import compute
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import set_result
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token


class ScriptTask(WorkNode):
    """A script task, which stores a FEEL result in a variable, or a context's entries as variables."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        script = self.element.script
        if script is None:
            raise StepFailed(self.element.id, "expression_error", "Expected a script, but there is none.")
        value, failures = compute(script.expression, token.scope, instance.context, self.element.id)
        if not script.result_variable and not isinstance(value, dict):
            message = (
                "Expected a script that makes a context, whose entries are variables, but it makes something else."
            )
            raise StepFailed(self.element.id, "expression_error", message)
        value = value if script.result_variable else deep_copy(value)
        set_result(token, script.result_variable, value, failures, script.expression.text)
        return True
