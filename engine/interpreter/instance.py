"""The in-memory state of a process instance, and the operations that elements perform on it.

`scheduler` decides what moves next. A `workflow` holds the tokens of one scope, which is the process or a sub-process,
and its `host` is the sub-process's own token. A token's `task_spec` is its node in the diagram.

A repeated activity has one wrapper token, with its progress in `many`, and a body token for each repetition. The state
is stored in named parts, and parallel bodies are loaded from theirs on demand. Effects are the results of a step that
the engine stores afterwards.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

from typing_extensions import override

from saanphaen.engine.interpreter.contract import (
    CloseReason,
    Effect,
    ElementLeft,
    EndKind,
    FlowTaken,
    InstanceEnded,
    StepContext,
    StepFailed,
    VariableChanged,
    Variables,
    Wait,
    WaitClosed,
    WaitOpened,
)
from saanphaen.engine.interpreter.model import ProcessModel
from saanphaen.engine.interpreter.pending_ends import PendingEnds
from saanphaen.engine.interpreter.process_variables import ProcessVariables
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import DONE, Flow, FlowNode, InstanceTree, Token, token_sort_key
from saanphaen.engine.interpreter.state_parts import StateParts


class Instance(InstanceTree):
    """A process instance, with its tokens, their queues and the effects of the current step."""

    def __init__(self, model: ProcessModel, context: StepContext, parts: StateParts) -> None:
        super().__init__(model.root, model.scopes)
        self.model = model
        self.context = context
        self.parts = parts
        self.data = ProcessVariables(parts)
        # Create the root of the token tree, with the process variables as its scope.
        scope = Scope(model.process.id, model.process.id, self.data)
        scope.optional = model.optional
        self.plant(scope, "", None)
        # The loaded tokens by ID.
        self.index: dict[str, Token] = {}
        # The last token number used in each loaded state part.
        self.counters: dict[str, int] = {"": 0}
        # Tokens that are about to arrive at an element or leave one.
        self.moving: deque[Token] = deque()
        # Tokens whose element is ready to execute.
        self.work: deque[Token] = deque()
        self.effects: list[Effect] = []
        self.error: str | None = None  # the code of an uncaught error
        self.ended = False
        self.unfinished = False  # the step's budget ran out while tokens could still move
        self.parked: dict[str, None] = {}  # IDs of failed or postponed tokens that wait for a job or a repair
        self.postponed: list[str] = []  # IDs of the tokens that this step has parked without a failure, for the worker
        self.repeated_sends = 0  # the messages that repetitions of send tasks have published in this step
        self.endings = PendingEnds(self.moving, self.parked)
        self.avoid: frozenset[str] = frozenset()  # IDs of the tokens that this step parks instead of moving
        self.changed: set[str] = set()  # changed variables that conditional events have not yet seen
        self.needs_condition_check = False  # whether conditional events need to be checked

    # -- effects --------------------------------------------------------------------------------------------------

    def emit(self, effect: Effect) -> None:
        """Record an effect of the current step."""
        self.effects.append(effect)

    def note_variable(self, scope: Scope, name: str) -> None:
        """Record that a variable was set in a scope, which replaces any failed value."""
        scope.failed.pop(name, None)
        self.effects.append(VariableChanged(scope.id, scope.element_id, name, scope.values[name]))
        if name in self.model.watched:
            self.note_changed((name,))

    def note_changed(self, names: Iterable[str]) -> None:
        """Schedule a check of conditional events if they watch any of these variables."""
        watched_names = self.model.watched.intersection(names)
        if watched_names:
            self.changed |= watched_names
            self.needs_condition_check = True

    def open_wait(self, wait: Wait, token: Token) -> None:
        """Record that a token starts waiting."""
        token.wait = wait.kind
        self.effects.append(WaitOpened(wait))

    def close_wait(self, token: Token, reason: CloseReason) -> None:
        """Close a token's wait, if it has one."""
        if token.wait is not None:
            self.effects.append(WaitClosed(token.wait_id, token.wait, reason))
            token.wait = None
            token.name = None

    # -- tokens ---------------------------------------------------------------------------------------------------

    def new_token(self, spec: FlowNode, workflow: Any, parent: Token | None = None) -> Token:
        """Create a token in a scope. Without a parent, it is one of the scope's root tokens."""
        part = workflow.part if parent is None else parent.part
        number = self.counters[part] = self.counters[part] + 1
        token_id = f"{part}.{number}" if part else f"t{number}"
        return self.adopt(Token(workflow, spec, parent or workflow.task_tree, token_id), part)

    def adopt(self, token: Token, part: str) -> Token:
        """Add a new or loaded token to the index."""
        token.part = part
        self.index[token.id] = token
        return token

    @override
    def forget(self, token: Token) -> None:
        """Drop a token from the index after SpiffWorkflow has removed it."""
        token.alive = False
        self.index.pop(token.id, None)
        self.parked.pop(token.id, None)
        if token.part == token.id:
            self.counters.pop(token.part, None)

    def find(self, token_id: str) -> Token | None:
        """Return a token by ID, loading its state part if necessary, or None if it no longer exists."""
        if token_id not in self.index:
            # An ID alternates token numbers and body indexes: `t3.0.2` is token 2 in body 0 of the wrapper `t3`.
            segments = token_id.split(".")
            for depth in range(2, len(segments) + 1, 2):
                wrapper = self.index.get(".".join(segments[: depth - 1]))
                index = int(segments[depth - 1])
                if wrapper is None or wrapper.many is None:
                    return None
                if ".".join(segments[:depth]) not in self.index and index < wrapper.many.kept:
                    self.load_body(wrapper, index)
        return self.index.get(token_id)

    def load_body(self, wrapper: Token, index: int) -> None:
        """Load a body of a parallel multi-instance from its part, or its output when it is finished."""
        raise NotImplementedError

    def lift(self, token: Token) -> None:
        """Detach a token from its parent and make it a root token of its scope."""
        parent = token.parent
        root = token.workflow.task_tree
        parent.children = [child for child in parent.children if child is not token]
        token.parent = root
        root.children = [*root.children, token]

    def complete(self, token: Token, results: dict[str, Any] | None = None) -> None:
        """Finish a token's work: close its wait and listeners, and queue it to leave the element.

        The results are written immediately, so that they can be inspected and fixed if the token cannot leave.
        """
        self.close_wait(token, CloseReason.COMPLETED)
        self.close_listeners(token)
        subprocess = self.subprocesses.pop(token.id, None)
        if subprocess is not None:
            # Keep the records of the activities completed inside, so that they can be compensated later.
            token.records = subprocess.records.take() or None
        token.results = results
        with suppress(StepFailed):  # the failure recurs, and is reported, when the token leaves
            token.task_spec.write_results(token)
        token.set_state(DONE)
        self.moving.append(token)

    def close_listeners(self, token: Token) -> None:
        """Remove the listeners attached to a token, such as its boundary events."""
        for listener in token.children:
            for waiting_token in (listener, *listener.children):
                self.close_wait(waiting_token, CloseReason.CANCELLED)
            self.remove(listener)

    def move_on(self, token: Token, flows: tuple[Flow, ...]) -> None:
        """Replace a token with one for each flow, and end the scope if no token is left."""
        workflow = token.workflow
        self.close_listeners(token)
        for flow in flows:
            if flow.id:
                self.emit(FlowTaken(flow.id))
            following = self.new_token(flow.target, workflow)
            if flow.target.joins:
                following.flow = flow.id
            self.moving.append(following)
        self.remove(token)
        # An ad-hoc sub-process decides for itself whether it has ended.
        if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
            workflow.host.task_spec.inner_left(workflow)
        elif not flows:
            self.end_if_empty(workflow)

    def is_empty(self, workflow: Any) -> bool:
        """Return whether a scope has no tokens other than its listeners."""
        # `beside_scope` marks a listener that waits for the start event of an event sub-process.
        return all(token.task_spec.beside_scope for token in workflow.root_tokens())

    def only_handlers_left(self, workflow: Any) -> bool:
        """Return whether only event sub-processes still run in a scope, so that no new one may start."""
        if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
            return False
        return not workflow.is_busy()

    def end_if_empty(self, workflow: Any) -> None:
        """Finish a scope that has no tokens left. If only event sub-processes run, remove its listeners."""
        if self.ended:
            return
        if not self.is_empty(workflow):
            if workflow.spec.handlers and self.only_handlers_left(workflow):
                self._stop_listening(workflow)
            return
        if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
            workflow.host.task_spec.inner_left(workflow)
        else:
            self.close_scope(workflow)

    def close_scope(self, workflow: Any) -> None:
        """Remove a scope's listeners, then end the instance or complete the sub-process."""
        self._stop_listening(workflow)
        host: Token | None = workflow.host
        if host is None:
            self.end(EndKind.ERROR if self.error is not None else EndKind.COMPLETED, self.error)
        elif self.subprocesses.get(host.id) is workflow:
            self.complete(host)

    def _stop_listening(self, workflow: Any) -> None:
        for listener in [token for token in workflow.root_tokens() if token.task_spec.beside_scope]:
            self.terminate(listener)

    def end(self, kind: EndKind, code: str | None = None, message: str = "", handed: Variables | None = None) -> None:
        """End the instance. If an error ends it, `code`, `message` and the payload `handed` describe that."""
        self.ended = True
        self.emit(
            InstanceEnded(
                kind=kind,
                variables=self.data.everything(),
                error_code=code,
                error_message=message,
                error_variables=handed or {},
                failed=self.scope.failed,
            )
        )

    def terminate(self, token: Token) -> None:
        """Remove a token with its listeners and nested tokens, including those that are not yet loaded."""
        for descendant in reversed(self.subtree(token)):
            self.close_wait(descendant, CloseReason.CANCELLED)
            if descendant.entered:
                self.emit(ElementLeft(descendant.task_spec.element.id, descendant.id, cancelled=True))
            if descendant.many is not None:
                descendant.task_spec.drop_parts(descendant)
            subprocess = self.subprocesses.pop(descendant.id, None)
            if subprocess is not None:
                subprocess.records.drop()
            if descendant is not token:
                self.forget(descendant)
        self.remove(token)

    def terminate_scope(self, workflow: Any, besides: Token | None = None) -> None:
        """Remove all tokens of a scope except `besides`."""
        for token in workflow.root_tokens():
            if token is not besides:
                self.terminate(token)
        workflow.joining.clear()

    def subtree(self, token: Token) -> list[Token]:
        """Return a token and its descendants, parents first, loading bodies if necessary."""
        tokens = []
        stack = [token]
        while stack:
            current = stack.pop()
            tokens.append(current)
            stack.extend(reversed(self.below(current)))
        return tokens

    def below(self, token: Token) -> list[Token]:
        """Return a token's listeners, bodies and sub-process tokens in order, loading bodies if necessary."""
        if token.many is not None:
            token.task_spec.load_bodies(token)
        children: list[Token] = sorted(token.children, key=self.age) if token.many is not None else token.children
        subprocess = self.subprocesses.get(token.id)
        return children if subprocess is None else [*children, *subprocess.root_tokens()]

    def age(self, token: Token) -> tuple[int, ...]:
        """Return the key that sorts tokens from oldest to newest."""
        return token_sort_key(token.id)

    # -- scopes ---------------------------------------------------------------------------------------------------

    def begin(self, workflow: Any, specs: Iterator[FlowNode] | list[FlowNode]) -> list[Token]:
        """Queue the first tokens of a scope, followed by the listeners of its event sub-processes."""
        tokens = self.set_out(workflow, specs)
        if tokens:
            self.listen(workflow)
        return tokens

    def set_out(self, workflow: Any, specs: Iterator[FlowNode] | list[FlowNode]) -> list[Token]:
        """Create a token for each node and queue it to arrive there."""
        tokens = [self.new_token(spec, workflow) for spec in specs]
        self.moving.extend(tokens)
        return tokens

    def listen(self, workflow: Any) -> None:
        """Start the listeners of a scope's event sub-processes."""
        self.set_out(workflow, [listener for listener in workflow.spec.handlers if listener.listens])

    def workflows(self) -> list[Any]:
        """Return all loaded scopes, the process first."""
        return [self, *self.subprocesses.values()]

    def park(self, token: Token) -> bool:
        """Park the token if this step must avoid it, and return whether it is parked."""
        if token.id in self.avoid:
            self.parked[token.id] = None
        return token.id in self.parked
