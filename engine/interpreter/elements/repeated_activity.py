"""The base class of loops and multi-instance activities.

A wrapper token represents the activity as a whole and has its progress in `many`. A body token represents each
repetition. An instance's state is stored in named parts, and each parallel body has its own.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element
from saanphaen.engine.interpreter.compensation import finish_handler, record_repeated_completion
from saanphaen.engine.interpreter.elements.node import RoutingNode, WorkNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import Many, ScopeSpec, Token


class RepeatedActivity(WorkNode):
    """The wrapper of a repeated activity, which owns its boundary events. Each body runs `inner`."""

    sequential = True  # one body at a time
    keeps_finished = False  # whether a finished body keeps a state part
    collects = False  # whether the wrapper reads a body's results, regardless of its output mappings

    def __init__(self, scope_spec: ScopeSpec, element: Element, inner: RoutingNode) -> None:
        super().__init__(scope_spec, element)
        self.inner = inner
        # Whether any event in the bodies waits for a signal.
        self.hears_signals = False
        self.heard_names: frozenset[str] = frozenset()  # variables watched by events in the bodies

    # -- implemented by subclasses ------------------------------------------------------------------------------------

    def spawn(self, token: Token, limit: int) -> None:
        """Start the next bodies, at most `limit` of them."""
        raise NotImplementedError

    def body_done(self, body: Token) -> None:
        """Continue after a body has finished."""
        raise NotImplementedError

    def values_of(self, token: Token) -> Any:
        """Return the wrapper's variables, which bodies and conditions can read."""
        raise NotImplementedError

    # -- shared behaviour ---------------------------------------------------------------------------------------------

    @override
    def write_results(self, token: Token) -> None:
        """Do nothing, because the output mappings apply to each body."""

    @override
    def leave(self, token: Token) -> None:
        self.drop_parts(token)
        token.many = None
        token.scope = token.workflow.scope
        # An activity with a driver is running as a compensation handler, and returns to that token.
        if token.driver is not None:
            finish_handler(token)
            return
        record_repeated_completion(token)
        self.take_flows(token)

    def scope_of(self, token: Token) -> Scope:
        """Return the scope around the bodies."""
        scope = Scope(token.id, self.element.id, self.values_of(token), token.workflow.scope, writable=False)
        scope.failed = token.failed or {}
        return scope

    def restore(self, token: Token, total: int, spawned: int, done: int, chunks: int) -> None:
        """Restore the counters from the saved state."""
        token.many = Many(
            total=total, spawned=spawned, done=done, chunks=chunks, kept=self.count_stored_bodies(spawned, done)
        )
        token.scope = self.scope_of(token)

    def count_stored_bodies(self, spawned: int, done: int) -> int:
        """Return the number of running or finished bodies that have a stored state part."""
        if self.sequential:
            return done if self.keeps_finished else 0
        return spawned

    def part_of(self, wrapper: Token, index: int) -> str:
        """Return a body's token ID, which is also the name of its state part."""
        return f"{wrapper.id}.{index}"

    def load_bodies(self, wrapper: Token) -> list[Token]:
        """Return the running bodies in order."""
        return [child for child in wrapper.children if child.wrapper is wrapper]

    def end_early(self, wrapper: Token) -> None:
        """Terminate the bodies that are still running, and complete the wrapper."""
        instance: Instance = wrapper.workflow.top_workflow
        for running in self.load_bodies(wrapper):
            instance.terminate(running)
        if wrapper in instance.work:
            instance.work.remove(wrapper)
        instance.complete(wrapper)

    def drop_parts(self, wrapper: Token) -> None:
        """Delete the state parts of an activity that has ended, if it has any."""

    def make_body(self, wrapper: Token, values: dict[str, Any]) -> None:
        """Start the next body, with these variables in its own scope."""
        instance: Instance = wrapper.workflow.top_workflow
        progress = wrapper.many
        assert progress is not None
        name = self.part_of(wrapper, progress.spawned)
        body = Token(wrapper.workflow, self.inner, wrapper, name)
        body.wrapper = wrapper
        body.index = progress.spawned
        body.own_scope = True
        body.scope = Scope(name, self.element.id, values, wrapper.scope)
        if wrapper.failed:
            body.scope.failed = {name: wrapper.failed[name] for name in values if name in wrapper.failed}
        if self.sequential:
            instance.adopt(body, wrapper.part)
        else:
            # The body's own state part numbers its tokens from zero.
            instance.counters[name] = 0
            instance.adopt(body, name)
        progress.spawned += 1
        instance.moving.append(body)
