"""Call activities, which run another process as a child instance.

In a multi-instance call, `token.wrapper` is the token of the activity as a whole, which collects the results.
"""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.contract import StepFailed, Variables, Wait, WaitKind
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.expressions import required_text
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import apply_results, keep_in_body, local_variables
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token


class CallActivity(WorkNode):
    """A call activity, which waits for a child instance and receives its variables."""

    @override
    def execute(self, token: Token) -> bool:
        token.workflow.top_workflow.open_wait(self.wait_of(token), token)
        return False

    def wait_of(self, token: Token) -> Wait:
        """Evaluate the call's settings and return its wait.

        Raises:
            StepFailed: The ID of the called process is missing or cannot be evaluated.
        """
        instance: Instance = token.workflow.top_workflow
        call = self.element.call
        scope = token.scope
        element_id = self.element.id
        if call is None:
            raise StepFailed(element_id, "expression_error", "Expected a process to call, but there is none.")
        process_id = required_text(call.process_id, scope, instance.context, element_id, expected="the id of a process")
        inputs = scope.everything() if call.propagate_all_parent_variables else local_variables(token)
        return Wait(
            id=token.wait_id,
            token=token.id,
            part=token.part,
            kind=WaitKind.CHILD,
            element_id=element_id,
            name=self.element.name,
            variables=deep_copy(inputs),
            process_id=process_id,
            binding=call.binding,
            version_tag=call.version_tag,
            version=call.version,
            failed={name: failures for name, failures in scope.failed_variables().items() if name in inputs},
        )

    @override
    def triggered(self, token: Token, results: Variables) -> None:
        """Receive the child's variables through the output mappings, or all of them if the diagram says so.

        A multi-instance activity can read the child's variables even if none is propagated, as long as the caller has
        no value under the same name.
        """
        if not self._accepts_child_variables and token.wrapper is not None and token.wrapper.task_spec.collects:
            keep_in_body(token, {name: value for name, value in results.items() if token.scope.get(name) is None})
        token.workflow.top_workflow.complete(token, results if self._accepts_child_variables else None)

    def receive_child_variables(self, token: Token, results: Variables) -> None:
        """Receive the child's variables when it throws an error or escalation, before that is caught."""
        if self._accepts_child_variables:
            token.results = results
            apply_results(token.workflow.top_workflow, token)

    @property
    def _accepts_child_variables(self) -> bool:
        call = self.element.call
        return bool(self.element.outputs) or (call is not None and call.propagate_all_child_variables)
