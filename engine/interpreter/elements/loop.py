"""Standard loops, which repeat an activity while a condition is true, up to an optional maximum.

A wrapper token represents the whole loop and counts its iterations in `many`. Each iteration is a body token. To start
an iteration, the wrapper joins the instance's `work` queue, and the scheduler then calls `spawn`.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, StandardLoop
from saanphaen.engine.interpreter.contract import ElementLeft
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.elements.repeated_activity import RepeatedActivity
from saanphaen.engine.interpreter.expressions import evaluate_condition
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import READY, STARTED, Many, ScopeSpec, Token

_COUNTER = "loopCounter"  # the standard's name; 1 in the first iteration, 0 in a test before it


class LoopActivity(RepeatedActivity):
    """The wrapper of an activity with a loop marker, whose iterations run one after another."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, inner: RoutingNode, settings: StandardLoop) -> None:
        super().__init__(scope_spec, element, inner)
        self.settings = settings

    @override
    def enter(self, token: Token) -> None:
        self.announce(token)
        token.many = Many(0)
        token.scope = self.scope_of(token)
        self.listen(token)

    @override
    def values_of(self, token: Token) -> dict[str, Any]:
        return {}

    @override
    def spawn(self, token: Token, limit: int) -> None:
        """Start the next iteration. With `test_before`, the first one also needs a true condition."""
        instance: Instance = token.workflow.top_workflow
        progress = token.many
        assert progress is not None
        should_start = (
            progress.spawned > 0
            or not self.settings.test_before
            or self._condition_holds(token, _counter_scope(token, 0))
        )
        instance.work.popleft()
        token.set_state(STARTED)
        if should_start:
            self.make_body(token, {_COUNTER: progress.spawned + 1})
        else:
            instance.complete(token)

    @override
    def body_done(self, body: Token) -> None:
        """Decide whether to repeat. The condition sees the iteration's changes and local variables."""
        instance: Instance = body.workflow.top_workflow
        wrapper = body.wrapper
        assert wrapper is not None
        assert wrapper.many is not None
        maximum = self.settings.maximum
        iterations = wrapper.many.done + 1
        should_repeat = (maximum is None or iterations < maximum) and self._condition_holds(wrapper, body.scope)
        wrapper.many.done = iterations
        instance.emit(ElementLeft(self.element.id, body.id))
        instance.remove(body)
        if should_repeat:
            wrapper.set_state(READY)
            instance.work.append(wrapper)
        else:
            instance.complete(wrapper)

    def _condition_holds(self, token: Token, scope: Scope) -> bool:
        test = self.settings.condition
        return test is None or evaluate_condition(test, scope, token.workflow.top_workflow.context, self.element.id)


def _counter_scope(token: Token, iterations: int) -> Scope:
    return Scope(token.id, token.task_spec.element.id, {_COUNTER: iterations}, token.workflow.scope, writable=False)
