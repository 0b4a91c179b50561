"""Nodes that wait for a message, timer, signal or condition, or for any or all of several events.

A node opens a `Wait`, which tells the engine what to wait for. The engine calls `triggered` when that happens. `group`
is the ID of the token that the wait belongs to, such as that of a boundary event's activity.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, TimerKind
from saanphaen.engine.interpreter.contract import CloseReason, StepFailed, Wait, WaitKind
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.expressions import (
    correlation_key,
    evaluate_strictly,
    explain_null,
    names_in,
    required_text,
    with_source,
)
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import STARTED, ScopeSpec, Token
from saanphaen.engine.interpreter.timers import Cycle, UnreadableTimer, resolve_timer

# These events need no wait, because their catching event is looked up when they are thrown.
EVENTS_WITHOUT_WAIT = frozenset({EventKind.ERROR, EventKind.ESCALATION, EventKind.COMPENSATE, EventKind.CANCEL})


_PART_SEPARATOR = "?"  # joins the element ID and the event's number; not valid in an XML ID


class ListeningNode(RoutingNode):
    """A flow node that waits for an event. With several events, it has an `EventPart` for each."""

    def __init__(
        self,
        scope_spec: ScopeSpec,
        element: Element,
        name: str | None = None,
        definition: EventDefinition | None = None,
    ) -> None:
        super().__init__(scope_spec, element, name)
        self.definitions = element.events if definition is None else (definition,)
        if not self.definitions and element.kind is ElementKind.RECEIVE_TASK:
            self.definitions = (EventDefinition(EventKind.MESSAGE, message=element.message),)
        self.definition = self.definitions[0]
        # The variables that the event's condition reads.
        self.names = names_in(self.definition.condition)
        part_definitions = self.definitions if len(self.definitions) > 1 else ()
        self.parts = tuple(
            EventPart(self, number, event)
            for number, event in enumerate(part_definitions)
            if event.kind not in EVENTS_WITHOUT_WAIT
        )

    @property
    def listens(self) -> bool:
        """Whether the node opens a wait, as opposed to being looked up when its event is thrown."""
        return any(definition.kind not in EVENTS_WITHOUT_WAIT for definition in self.definitions)

    def happened(self, token: Token, cause: Token | None, results: dict[str, Any]) -> None:
        """React to the event. `cause` is the token that waited, or None if several events were required."""
        raise NotImplementedError

    @override
    def triggered(self, token: Token, results: dict[str, Any]) -> None:
        self.happened(token, None if self.parts else token, results)

    def keep_waiting(self, token: Token, cause: Token | None, group: str) -> None:
        """Keep waiting after a non-interrupting event has fired, if it can fire again.

        An event that needs all its triggers starts waiting again, unless one of them is a date or duration timer.
        """
        instance: Instance = token.workflow.top_workflow
        if cause is None and self.element.parallel_multiple and self.parts:
            timers = (definition.timer for definition in self.definitions)
            if all(timer is None or timer.kind is TimerKind.CYCLE for timer in timers):
                self.open(token, self.scope_for(token), group)
            else:
                instance.remove(token)
        elif cause is not None and cause.task_spec.definition.kind is EventKind.TIMER:
            instance.close_wait(cause, CloseReason.COMPLETED)
            if not cause.task_spec.repeat(cause, group):
                instance.remove(cause)

    def scope_for(self, token: Token) -> Scope:
        """Return the scope in which the event's expressions are evaluated."""
        return token.scope

    def open(self, token: Token, scope: Scope, group: str) -> None:
        """Begin to wait.

        Args:
            token: The token that will wait.
            scope: The scope in which the event's expressions are evaluated.
            group: Id of the token whose element the wait belongs to.
        """
        instance: Instance = token.workflow.top_workflow
        kind = self.definition.kind
        token.set_state(STARTED)
        for part in self.parts:
            part.open(instance.new_token(part, token.workflow, parent=token), scope, group)
        if self.parts:
            return
        if kind is EventKind.TIMER:
            self._open_timer(instance, token, scope, group)
        elif kind is EventKind.MESSAGE:
            self._open_message(instance, token, scope, group)
        elif kind is EventKind.CONDITIONAL:
            instance.open_wait(self._build_wait(token, WaitKind.CONDITION, group), token)
            # Request a check of conditional events, because the condition may already be true.
            instance.needs_condition_check = True
        else:
            name = required_text(
                self.definition.name, scope, instance.context, self.element.id, expected="a signal's name"
            )
            token.name = name
            instance.open_wait(self._build_wait(token, WaitKind.SIGNAL, group, message_name=name), token)

    def repeat(self, token: Token, group: str) -> bool:
        """Wait for the next firing of a repeating timer. Return False if there is none."""
        context = token.workflow.top_workflow.context
        try:
            following = token.cycle.following(context.now, context.zone) if token.cycle is not None else None
        except (OverflowError, ValueError) as error:
            raise StepFailed(self.element.id, "timer_error", str(error)) from error
        if following is None:
            return False
        token.cycle = following
        token.firing += 1
        self._open_cycle(token.workflow.top_workflow, token, following, group)
        return True

    def _open_timer(self, instance: Instance, token: Token, scope: Scope, group: str) -> None:
        timer = self.definition.timer
        context = instance.context
        assert timer is not None
        value = evaluate_strictly(timer.value, scope, context, self.element.id)
        until = None if timer.until is None else evaluate_strictly(timer.until, scope, context, self.element.id)
        try:
            due = resolve_timer(timer, value, context.now, context.zone, until)
        except UnreadableTimer as error:
            raise StepFailed(self.element.id, "timer_error", with_source(error, timer.value, timer.until)) from error
        if isinstance(due, Cycle):
            token.cycle = due
            self._open_cycle(instance, token, due, group)
        else:
            instance.open_wait(self._build_wait(token, WaitKind.TIMER, group, due_at=due, repeat=0), token)

    def _open_cycle(self, instance: Instance, token: Token, cycle: Cycle, group: str) -> None:
        try:
            due = cycle.due(instance.context.zone)
        except (OverflowError, ValueError) as error:
            raise StepFailed(self.element.id, "timer_error", str(error)) from error
        instance.open_wait(self._build_wait(token, WaitKind.TIMER, group, due_at=due, repeat=cycle.left), token)

    def _open_message(self, instance: Instance, token: Token, scope: Scope, group: str) -> None:
        message = self.definition.message
        context = instance.context
        element_id = self.element.id
        if message is None:
            raise StepFailed(element_id, "expression_error", "Expected a message to wait for, but there is none.")
        name = required_text(message.name, scope, context, element_id, expected="a message's name")
        key = correlation_key(message.correlation_key, scope, context, element_id)
        key_expression = message.correlation_key
        if key is None and message.any_until is not None:
            # Accept a message with any key until this variable has a value.
            token.name = message.any_until
        elif key is None and key_expression is not None:
            actual = explain_null(key_expression, scope)
            raise StepFailed(
                element_id,
                "expression_error",
                f"Expected a correlation key from {key_expression.text!r}, but got {actual}.",
            )
        expected_key = None if token.name is not None else key or ""
        instance.open_wait(
            self._build_wait(token, WaitKind.MESSAGE, group, message_name=name, correlation_key=expected_key), token
        )

    def learn_key(self, token: Token) -> None:
        """Replace a wait for any correlation key with a wait for the key that is now known."""
        instance: Instance = token.workflow.top_workflow
        instance.close_wait(token, CloseReason.CANCELLED)
        token.firing += 1
        self._open_message(instance, token, self.scope_for(token), token.id)

    def _build_wait(self, token: Token, kind: WaitKind, group: str, **fields: Any) -> Wait:
        return Wait(
            id=token.wait_id,
            token=group,
            part=token.part,
            kind=kind,
            element_id=self.element.id,
            name=self.element.name,
            **fields,
        )


class EventPart(ListeningNode):
    """One of the several events that an element waits for."""

    def __init__(self, owner: ListeningNode, number: int, definition: EventDefinition) -> None:
        super().__init__(owner.scope_spec, owner.element, f"{owner.element.id}{_PART_SEPARATOR}{number}", definition)
        self.owner = owner
        self.beside_scope = owner.beside_scope

    @override
    def scope_for(self, token: Token) -> Scope:
        assert isinstance(token.parent, Token)
        return self.owner.scope_for(token.parent)

    @override
    def triggered(self, token: Token, results: dict[str, Any]) -> None:
        """Notify the owning node, at once or, if it needs all its events, when the last has arrived."""
        owner_token = token.parent
        assert isinstance(owner_token, Token)
        if not self.element.parallel_multiple:
            self.owner.happened(owner_token, token, results)
            return
        instance: Instance = token.workflow.top_workflow
        instance.close_wait(token, CloseReason.COMPLETED)
        instance.remove(token)
        results = {**(owner_token.results or {}), **results}
        owner_token.results = None if not owner_token.children else results
        if not owner_token.children:
            self.owner.happened(owner_token, None, results)
