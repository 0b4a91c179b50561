"""Embedded sub-processes, which have their own tokens and variables within the same instance."""

from __future__ import annotations

from typing_extensions import override

from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.expressions import compute
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import ensure_own_scope
from saanphaen.engine.interpreter.spiffworkflow import STARTED, ScopeWorkflow, Token


class SubProcess(WorkNode):
    """An embedded sub-process: a scope of its own in the same instance."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        subprocess = self.open(token)
        # `starts` are the start events, and `begins` are other elements without an incoming flow.
        if not instance.begin(subprocess, [*subprocess.spec.starts, *subprocess.spec.begins]):
            instance.end_if_empty(subprocess)
        return False

    def open(self, token: Token) -> ScopeWorkflow:
        """Create the variable scope and the workflow that holds the sub-process's tokens."""
        self.make_scope(token)
        subprocess: ScopeWorkflow = token.workflow.top_workflow.create_subprocess(token, self.element.id)
        token.set_state(STARTED)
        return subprocess

    def make_scope(self, token: Token) -> None:
        """Give the sub-process its own scope, and initialise the data objects that are not yet in it."""
        if not token.own_scope:
            ensure_own_scope(token)
        instance: Instance = token.workflow.top_workflow
        for name, initial_value in self.element.data_objects.items():
            if name not in token.scope.values:
                value, failures = (
                    (None, [])
                    if initial_value is None
                    else compute(initial_value, token.scope, instance.context, self.element.id)
                )
                token.scope.values[name] = value
                if failures:
                    token.scope.failed[name] = failures

    def compensated(self, reopened: Token) -> None:
        """Close a sub-process that was reopened for compensation."""
        reopened.workflow.top_workflow.complete(reopened)
