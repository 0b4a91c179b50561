"""Compensation throw and end events."""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from engine.bpmn.model import Element, EventKind
from engine.interpreter.compensation import compensate, take_records
from engine.interpreter.elements.node import Node, WorkNode
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import ScopeSpec, Token

_ASIDE = "!"  # the driver of a throw event that does not wait is named by its id and this; no XML id has it


class CompensationDriver(Node):
    """Drives compensation beside the flow, for a throw event that goes on at once."""

    def compensated(self, driver: Token) -> None:
        """End."""
        instance: Instance = driver.workflow.top_workflow
        instance.remove(driver)
        instance.end_if_empty(driver.workflow)


class CompensationEvent(WorkNode):
    """A compensation throw or end event: undoes one activity of its scope, or all of them."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        self.undoing = Undoing(scope_spec, element)

    @override
    def execute(self, token: Token) -> bool:
        return not self.undoing.begin(token)

    def compensated(self, driver: Token) -> None:
        """Go on."""
        driver.workflow.top_workflow.complete(driver)


class Undoing:
    """What the compensation definitions of an event undo; several are undone in the order in which they are written."""

    def __init__(self, scope_spec: ScopeSpec, element: Element) -> None:
        self._definitions = [one for one in element.events if one.kind is EventKind.COMPENSATE]
        self._aside = CompensationDriver(scope_spec, element, f"{element.id}{_ASIDE}")

    def begin(self, thrower: Token) -> bool:
        """Undo what is recorded; tells whether the event waits for it, to be told by its spec's `compensated`."""
        instance: Instance = thrower.workflow.top_workflow
        awaited: list[Any] = []
        for definition in self._definitions:
            records = take_records(thrower.workflow, definition.reference)
            if definition.wait_for_completion:
                awaited = [*records, *awaited]
            elif records:
                compensate(instance, instance.new_token(self._aside, thrower.workflow), records)
        if not awaited:
            return False
        compensate(instance, thrower, awaited)
        return True
