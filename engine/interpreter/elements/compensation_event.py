"""Compensation throw and end events, which undo completed activities.

Each scope keeps a record of its completed activities. The driver is the token that starts their compensation handlers
one after another.
"""

from __future__ import annotations

from typing import Any

from typing_extensions import override

from saanphaen.engine.bpmn.model import Element, EventKind
from saanphaen.engine.interpreter.compensation import compensate, take_records
from saanphaen.engine.interpreter.elements.node import RoutingNode, WorkNode
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import ScopeSpec, Token

_DRIVER_SUFFIX = "!"  # appended to the event's ID to name its background driver; not valid in an XML ID


class CompensationDriver(RoutingNode):
    """Runs compensation in parallel with the flow, for a throw event that does not wait for it."""

    def compensated(self, driver: Token) -> None:
        """Remove the driver's token after compensation has finished."""
        instance: Instance = driver.workflow.top_workflow
        instance.remove(driver)
        instance.end_if_empty(driver.workflow)


class CompensationEvent(WorkNode):
    """A compensation throw or end event: undoes one activity of its scope, or all of them."""

    def __init__(self, scope_spec: ScopeSpec, element: Element, name: str | None = None) -> None:
        super().__init__(scope_spec, element, name)
        self.undoing = CompensationTrigger(scope_spec, element)

    @override
    def execute(self, token: Token) -> bool:
        return not self.undoing.begin(token)

    def compensated(self, driver: Token) -> None:
        """Complete the event after compensation has finished."""
        driver.workflow.top_workflow.complete(driver)


class CompensationTrigger:
    """Starts the compensation that an event defines. Several definitions run in document order."""

    def __init__(self, scope_spec: ScopeSpec, element: Element) -> None:
        self._definitions = [definition for definition in element.events if definition.kind is EventKind.COMPENSATE]
        self._background_driver = CompensationDriver(scope_spec, element, f"{element.id}{_DRIVER_SUFFIX}")

    def begin(self, thrower: Token) -> bool:
        """Start compensation, and return whether the event must wait for it.

        If it must, the `compensated` method of its node is called at the end.
        """
        instance: Instance = thrower.workflow.top_workflow
        awaited: list[Any] = []
        for definition in self._definitions:
            records = take_records(thrower.workflow, definition.reference)
            if definition.wait_for_completion:
                awaited = [*records, *awaited]
            elif records:
                compensate(instance, instance.new_token(self._background_driver, thrower.workflow), records)
        if not awaited:
            return False
        compensate(instance, thrower, awaited)
        return True
