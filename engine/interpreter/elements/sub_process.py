"""Embedded sub-processes: a scope of their own in the same instance."""

from __future__ import annotations

from typing_extensions import override

from engine.interpreter.elements.node import WorkNode
from engine.interpreter.expressions import evaluate
from engine.interpreter.instance import Instance
from engine.interpreter.mappings import own_scope
from engine.interpreter.spiffworkflow import LIVE, ScopeWorkflow, Token


class SubProcess(WorkNode):
    """An embedded sub-process: a scope of its own in the same instance."""

    @override
    def execute(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        inside = self.open(token)
        if not instance.begin(inside, [*inside.spec.starts, *inside.spec.begins]):
            instance.end_if_empty(inside)
        return False

    def open(self, token: Token) -> ScopeWorkflow:
        """Open the inside for tokens."""
        self.make_scope(token)
        inside: ScopeWorkflow = token.workflow.top_workflow.create_subprocess(token, self.element.id)
        token.mark(LIVE)
        return inside

    def make_scope(self, token: Token) -> None:
        """Give the sub-process a scope of its own, with those of its data objects that are not there yet."""
        if not token.own_scope:
            own_scope(token)
        instance: Instance = token.workflow.top_workflow
        for name, first in self.element.data_objects.items():
            if name not in token.scope.values:
                value = None if first is None else evaluate(first, token.scope, instance.context, self.element.id)
                token.scope.values[name] = value

    def compensated(self, opened: Token) -> None:
        """Close a sub-process that was opened again to undo what is inside."""
        opened.workflow.top_workflow.complete(opened)
