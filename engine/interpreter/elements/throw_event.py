"""Throw and end events of signals, errors and escalations, and those with several events.

A token's `workflow` holds the tokens of its process or sub-process, and its `host` is the sub-process's own token.
`early_events` are thrown before the element's compensation, and `final_events` after it.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, EventDefinition, EventKind
from saanphaen.engine.interpreter.compensation import find_transaction_token
from saanphaen.engine.interpreter.contract import ElementLeft
from saanphaen.engine.interpreter.elements.cancel_event import CancelEvent
from saanphaen.engine.interpreter.elements.compensation_event import CompensationTrigger
from saanphaen.engine.interpreter.elements.node import WorkNode
from saanphaen.engine.interpreter.elements.terminate_event import end_scope
from saanphaen.engine.interpreter.elements.throwing import (
    broadcast,
    end_with_error,
    escalate,
    publish,
    register_interrupted_scope,
)
from saanphaen.engine.interpreter.expressions import required_text
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import deep_copy
from saanphaen.engine.interpreter.spiffworkflow import ScopeSpec, Token

# An element with several events throws them in this order, so that no event prevents a later one. Compensation is
# awaited before the rest are thrown.
_THROW_ORDER: Final = (
    EventKind.MESSAGE,
    EventKind.SIGNAL,
    EventKind.COMPENSATE,
    EventKind.ESCALATION,
    EventKind.ERROR,
    EventKind.TERMINATE,
    EventKind.CANCEL,
)
_CANCEL_SUFFIX: Final = "%"  # appended to the event's ID to name its cancel node; not valid in an XML ID


class ThrowEvent(WorkNode):
    """An intermediate throw event of a signal or an escalation, or of several events."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        events = sorted((event for event in element.events if event.kind is not EventKind.COMPENSATE), key=_throw_rank)
        self.undoing = CompensationTrigger(scope_spec, element) if len(events) < len(element.events) else None
        compensation_rank = _THROW_ORDER.index(EventKind.COMPENSATE) if self.undoing is not None else -1
        self.early_events = [event for event in events if _throw_rank(event) < compensation_rank]
        self.final_events = [event for event in events if _throw_rank(event) > compensation_rank]
        cancels = any(event.kind is EventKind.CANCEL for event in events)
        self.cancel = CancelEvent(scope_spec, element, f"{element.id}{_CANCEL_SUFFIX}") if cancels else None

    @override
    def execute(self, token: Token) -> bool:
        if self.undoing is not None:
            self.throw(token, self.early_events)
            if not token.alive or self.undoing.begin(token):
                return False
        return self.end(token)

    def end(self, token: Token) -> bool:
        """Throw the remaining events, and return whether the token continues, as `execute` does."""
        self.throw(token, self.final_events)
        return True

    def compensated(self, driver: Token) -> None:
        """Throw the remaining events after compensation has finished."""
        if self.end(driver) and driver.alive:
            driver.workflow.top_workflow.complete(driver)

    def throw(self, token: Token, definitions: Iterable[EventDefinition]) -> None:
        """Throw the events in order, skipping the rest if one terminates the thrower or its scope."""
        owner = token.workflow.host if not token.alive else token
        for definition in definitions:
            if not token.workflow.top_workflow.ended and (owner is None or owner.alive):
                self._throw_definition(token, definition)

    def _throw_definition(self, token: Token, definition: EventDefinition) -> None:
        instance: Instance = token.workflow.top_workflow
        element_id = self.element.id
        payload: dict[str, Any] = deep_copy(dict(token.scope.values)) if token.own_scope else {}
        if definition.kind is EventKind.MESSAGE:
            publish(token, definition.message)
            return
        if definition.kind is EventKind.TERMINATE:
            end_scope(token.workflow)
            return
        if self.cancel is not None and definition.kind is EventKind.CANCEL:
            self.cancel.call_off(token.workflow)
            return
        if definition.kind is EventKind.SIGNAL:
            name = required_text(definition.name, token.scope, instance.context, element_id, expected="a signal's name")
            broadcast(instance, element_id, name, payload)
            return
        description = "an error's code" if definition.kind is EventKind.ERROR else "an escalation's code"
        code = required_text(definition.code, token.scope, instance.context, element_id, expected=description)
        if definition.kind is EventKind.ESCALATION:
            escalate(instance, token, code, payload)
        else:
            end_with_error(instance, token, code, payload)


class ThrowingEndEvent(ThrowEvent):
    """An end event that throws. Its token ends first, so that the catching event cannot cancel it."""

    @override
    def register_pending_end(self, token: Token) -> None:
        """Keep other tokens from entering further elements of the scopes that this event is about to end."""
        instance: Instance = token.workflow.top_workflow
        for definition in self.final_events:
            if definition.kind is EventKind.TERMINATE:
                instance.endings.expect(token, token.workflow.host)
            elif definition.kind is EventKind.CANCEL:
                instance.endings.expect(token, find_transaction_token(token.workflow))
            elif definition.kind in (EventKind.ERROR, EventKind.ESCALATION):
                register_interrupted_scope(instance, token, definition)

    @override
    def end(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        workflow = token.workflow
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.remove(token)
        self.throw(token, self.final_events)
        instance.end_if_empty(workflow)
        return False


def _throw_rank(definition: EventDefinition) -> int:
    return _THROW_ORDER.index(definition.kind) if definition.kind in _THROW_ORDER else -1
