"""Throw and end events of signals, errors and escalations, and those with several events."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Final

from typing_extensions import override

from engine.bpmn.model import Element, EventDefinition, EventKind
from engine.interpreter.compensation import transaction_of
from engine.interpreter.contract import ElementLeft
from engine.interpreter.elements.cancel_event import CancelEvent
from engine.interpreter.elements.compensation_event import Undoing
from engine.interpreter.elements.node import WorkNode
from engine.interpreter.elements.terminate_event import end_scope
from engine.interpreter.elements.throwing import broadcast, end_with_error, escalate, foretell_end, publish
from engine.interpreter.expressions import required_text
from engine.interpreter.instance import Instance
from engine.interpreter.scopes import copied
from engine.interpreter.spiffworkflow import ScopeSpec, Token

# Of several events one is thrown first after which the others can still be thrown. What is undone is waited for.
_ORDER: Final = (
    EventKind.MESSAGE,
    EventKind.SIGNAL,
    EventKind.COMPENSATE,
    EventKind.ESCALATION,
    EventKind.ERROR,
    EventKind.TERMINATE,
    EventKind.CANCEL,
)
_CANCEL: Final = "%"  # the part of an event that calls its transaction off: its id and this; no XML id has it


class ThrowEvent(WorkNode):
    """An intermediate throw event of a signal or an escalation, or of several events."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        events = sorted((one for one in element.events if one.kind is not EventKind.COMPENSATE), key=_order)
        self.undoing = Undoing(scope_spec, element) if len(events) < len(element.events) else None
        borderline = _ORDER.index(EventKind.COMPENSATE) if self.undoing is not None else -1
        self.at_first = [one for one in events if _order(one) < borderline]
        self.at_last = [one for one in events if _order(one) > borderline]
        cancels = any(one.kind is EventKind.CANCEL for one in events)
        self.cancel = CancelEvent(scope_spec, element, f"{element.id}{_CANCEL}") if cancels else None

    @override
    def execute(self, token: Token) -> bool:
        if self.undoing is not None:
            self.throw(token, self.at_first)
            if not token.alive or self.undoing.begin(token):
                return False
        return self.end(token)

    def end(self, token: Token) -> bool:
        """Throw the rest; tells whether the token goes on, as the work of an element does."""
        self.throw(token, self.at_last)
        return True

    def compensated(self, driver: Token) -> None:
        """Go on when all is undone."""
        if self.end(driver) and driver.alive:
            driver.workflow.top_workflow.complete(driver)

    def throw(self, token: Token, definitions: Iterable[EventDefinition]) -> None:
        """Throw events, what ends the scope last; what an earlier one has called off is not thrown."""
        around = token.workflow.host if not token.alive else token
        for definition in definitions:
            if not token.workflow.top_workflow.ended and (around is None or around.alive):
                self._throw(token, definition)

    def _throw(self, token: Token, definition: EventDefinition) -> None:
        instance: Instance = token.workflow.top_workflow
        element_id = self.element.id
        handed: dict[str, Any] = copied(dict(token.scope.values)) if token.own_scope else {}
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
            name = required_text(definition.name, token.scope, instance.context, element_id, what="a signal's name")
            broadcast(instance, element_id, name, handed)
            return
        what = "an error's code" if definition.kind is EventKind.ERROR else "an escalation's code"
        code = required_text(definition.code, token.scope, instance.context, element_id, what=what)
        if definition.kind is EventKind.ESCALATION:
            escalate(instance, token, code, handed)
        else:
            end_with_error(instance, token, code, handed)


class ThrowingEndEvent(ThrowEvent):
    """An end event that throws: its token has ended before anybody catches, so that none is called off by its own."""

    @override
    def foretell(self, token: Token) -> None:
        instance: Instance = token.workflow.top_workflow
        for definition in self.at_last:
            if definition.kind is EventKind.TERMINATE:
                instance.endings.expect(token, token.workflow.host)
            elif definition.kind is EventKind.CANCEL:
                instance.endings.expect(token, transaction_of(token.workflow))
            elif definition.kind in (EventKind.ERROR, EventKind.ESCALATION):
                foretell_end(instance, token, definition)

    @override
    def end(self, token: Token) -> bool:
        instance: Instance = token.workflow.top_workflow
        workflow = token.workflow
        instance.emit(ElementLeft(self.element.id, token.id))
        instance.remove(token)
        self.throw(token, self.at_last)
        instance.end_if_empty(workflow)
        return False


def _order(definition: EventDefinition) -> int:
    return _ORDER.index(definition.kind) if definition.kind in _ORDER else -1
