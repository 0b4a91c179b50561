"""The state of a process instance in memory, and what elements do with it; `scheduler` decides what moves next."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

from typing_extensions import override

from engine.interpreter.contract import (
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
from engine.interpreter.model import ProcessModel
from engine.interpreter.pending_ends import Endings
from engine.interpreter.process_variables import ProcessVariables
from engine.interpreter.scopes import Scope
from engine.interpreter.spiffworkflow import DONE, Flow, FlowNode, InstanceTree, Token, order_of
from engine.interpreter.state_parts import Parts


class Instance(InstanceTree):
    """A process instance: tokens, what moves next, and what happened."""

    def __init__(self, model: ProcessModel, context: StepContext, parts: Parts) -> None:
        super().__init__(model.root, model.scopes)
        self.model = model
        self.context = context
        self.parts = parts
        self.data = ProcessVariables(parts)
        self.plant(Scope(model.process.id, model.process.id, self.data), "", None)
        self.index: dict[str, Token] = {}
        self.counters: dict[str, int] = {"": 0}
        self.moving: deque[Token] = deque()
        self.work: deque[Token] = deque()
        self.effects: list[Effect] = []
        self.error: str | None = None  # code of an error that nobody caught
        self.ended = False
        self.unfinished = False  # the budget was used up before all came to rest
        self.parked: dict[str, None] = {}  # tokens, by id, that go on only when what stops them is repaired
        self.endings = Endings(self.moving, self.parked)
        self.avoid: frozenset[str] = frozenset()  # those that this step parks when it comes to them
        self.changed: set[str] = set()  # variables that conditional events have still to look at
        self.to_look = False  # whether any has to look

    # -- what happened --------------------------------------------------------------------------------------------

    def emit(self, effect: Effect) -> None:
        """Note what happened."""
        self.effects.append(effect)

    def note_variable(self, scope: Scope, name: str) -> None:
        """Note that a variable has got a value in its scope."""
        self.effects.append(VariableChanged(scope.id, scope.element_id, name, scope.values[name]))
        if name in self.model.watched:
            self.note_changed((name,))

    def note_changed(self, names: Iterable[str]) -> None:
        """Let conditional events look at what has changed, where they read it."""
        heard = self.model.watched.intersection(names)
        if heard:
            self.changed |= heard
            self.to_look = True

    def open_wait(self, wait: Wait, token: Token) -> None:
        """Note that a token waits."""
        token.wait = wait.kind
        self.effects.append(WaitOpened(wait))

    def close_wait(self, token: Token, reason: CloseReason) -> None:
        """Note that a token waits no more."""
        if token.wait is not None:
            self.effects.append(WaitClosed(token.wait_id, token.wait, reason))
            token.wait = None
            token.name = None

    # -- tokens ---------------------------------------------------------------------------------------------------

    def new_token(self, spec: FlowNode, workflow: Any, parent: Token | None = None) -> Token:
        """Make a token in a scope; without a parent it stands in the scope itself."""
        part = workflow.part if parent is None else parent.part
        number = self.counters[part] = self.counters[part] + 1
        token_id = f"{part}.{number}" if part else f"t{number}"
        return self.adopt(Token(workflow, spec, parent or workflow.task_tree, token_id), part)

    def adopt(self, token: Token, part: str) -> Token:
        """Take a token that was made or loaded into the index."""
        token.part = part
        self.index[token.id] = token
        return token

    @override
    def forget(self, token: Token) -> None:
        """Note that the library has removed a token."""
        token.alive = False
        self.index.pop(token.id, None)
        self.parked.pop(token.id, None)
        if token.part == token.id:
            self.counters.pop(token.part, None)

    def find(self, token_id: str) -> Token | None:
        """Return a token by id, from a part that is not loaded yet if need be; None when it is gone."""
        if token_id not in self.index:
            steps = token_id.split(".")
            for depth in range(2, len(steps) + 1, 2):
                wrapper, index = self.index.get(".".join(steps[: depth - 1])), int(steps[depth - 1])
                if wrapper is None or wrapper.many is None:
                    return None
                if ".".join(steps[:depth]) not in self.index and index < wrapper.many.kept:
                    self.load_body(wrapper, index)
        return self.index.get(token_id)

    def load_body(self, wrapper: Token, index: int) -> None:
        """Load a body of a parallel multi-instance from its part, or its output when it is finished."""
        raise NotImplementedError

    def lift(self, token: Token) -> None:
        """Move a token out from below another one into its scope."""
        above, root = token.parent, token.workflow.task_tree
        above.children = [child for child in above.children if child is not token]
        token.parent = root
        root.children = [*root.children, token]

    def complete(self, token: Token, results: dict[str, Any] | None = None) -> None:
        """Note that a token's work is over: its wait and its listeners close now, it leaves when it is its turn.

        What it brought goes to its scopes at once, so that it can be seen and mended if the token cannot leave.
        """
        self.close_wait(token, CloseReason.COMPLETED)
        self.close_listeners(token)
        inside = self.subprocesses.pop(token.id, None)
        if inside is not None:
            token.records = inside.records.take() or None
        token.results = results
        with suppress(StepFailed):  # it fails again, and counts, when the token leaves
            token.task_spec.bring(token)
        token.mark(DONE)
        self.moving.append(token)

    def close_listeners(self, token: Token) -> None:
        """End what stands beside a token."""
        for listener in token.children:
            for one in (listener, *listener.children):
                self.close_wait(one, CloseReason.CANCELLED)
            self.remove(listener)

    def move_on(self, token: Token, flows: tuple[Flow, ...]) -> None:
        """Send tokens along flows in place of one; a scope without tokens is over."""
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
        if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
            workflow.host.task_spec.inner_left(workflow)
        elif not flows:
            self.end_if_empty(workflow)

    def is_empty(self, workflow: Any) -> bool:
        """Tell whether no token is left in a scope but its listeners."""
        return all(token.task_spec.beside_scope for token in workflow.root_tokens())

    def only_handlers_left(self, workflow: Any) -> bool:
        """Tell whether a scope's own flow has ended: it waits for its event sub-processes, and no new one may begin."""
        if workflow.host is not None and not workflow.host.task_spec.ends_when_empty:
            return False
        return not workflow.is_busy()

    def end_if_empty(self, workflow: Any) -> None:
        """Finish a scope in which no token is left; one in which only event sub-processes run listens no more."""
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
        """Finish a scope; its listeners go with it."""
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
        """Note that the instance is over; of an error that leaves it, what the error says and hands over."""
        self.ended = True
        self.emit(InstanceEnded(kind, self.data.everything(), code, message, handed or {}))

    def terminate(self, token: Token) -> None:
        """Remove a token with all that is inside and beside it, loaded or not."""
        for one in reversed(self.subtree(token)):
            self.close_wait(one, CloseReason.CANCELLED)
            if one.entered:
                self.emit(ElementLeft(one.task_spec.element.id, one.id, cancelled=True))
            if one.many is not None:
                one.task_spec.drop_parts(one)
            inside = self.subprocesses.pop(one.id, None)
            if inside is not None:
                inside.records.drop()
            if one is not token:
                self.forget(one)
        self.remove(token)

    def terminate_scope(self, workflow: Any, besides: Token | None = None) -> None:
        """Remove all tokens of a scope, but one if that is named."""
        for token in workflow.root_tokens():
            if token is not besides:
                self.terminate(token)
        workflow.joining.clear()

    def subtree(self, token: Token) -> list[Token]:
        """Return a token and all inside and beside it, outer before inner; bodies are loaded for it."""
        found, to_see = [], [token]
        while to_see:
            one = to_see.pop()
            found.append(one)
            to_see.extend(reversed(self.below(one)))
        return found

    def below(self, token: Token) -> list[Token]:
        """Return what is beside and inside a token, in order; bodies are loaded for it."""
        if token.many is not None:
            token.task_spec.load_bodies(token)
        found: list[Token] = sorted(token.children, key=self.age) if token.many is not None else token.children
        inside = self.subprocesses.get(token.id)
        return found if inside is None else [*found, *inside.root_tokens()]

    def age(self, token: Token) -> tuple[int, ...]:
        """Return by what tokens are sorted."""
        return order_of(token.id)

    # -- scopes ---------------------------------------------------------------------------------------------------

    def begin(self, workflow: Any, specs: Iterator[FlowNode] | list[FlowNode]) -> list[Token]:
        """Set out tokens where a scope begins, and behind them the listeners of its event sub-processes."""
        tokens = self.set_out(workflow, specs)
        if tokens:
            self.listen(workflow)
        return tokens

    def set_out(self, workflow: Any, specs: Iterator[FlowNode] | list[FlowNode]) -> list[Token]:
        """Make tokens that arrive at elements next."""
        tokens = [self.new_token(spec, workflow) for spec in specs]
        self.moving.extend(tokens)
        return tokens

    def listen(self, workflow: Any) -> None:
        """Let the event sub-processes of a scope wait for their events."""
        self.set_out(workflow, [listener for listener in workflow.spec.handlers if listener.listens])

    def workflows(self) -> list[Any]:
        """Return all loaded scopes, the process first."""
        return [self, *self.subprocesses.values()]

    def park(self, token: Token) -> bool:
        """Park a token that this step avoids; False when it may go on."""
        if token.id in self.avoid:
            self.parked[token.id] = None
        return token.id in self.parked
