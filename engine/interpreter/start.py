"""Starts an instance at its plain start events, or at the element whose event has occurred.

`root.starts` are the plain start events. `root.begins` are other elements without an incoming flow, which always start
too. `instance.set_out` creates a token at each of the given nodes.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.bpmn.starts import triggered_starts
from saanphaen.engine.interpreter.contract import StepFailed, VariableChanged
from saanphaen.engine.interpreter.elements.event_gateway import EventGateway
from saanphaen.engine.interpreter.elements.node import RoutingNode
from saanphaen.engine.interpreter.expressions import compute
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import deep_copy


def begin_instance(instance: Instance, variables: Mapping[str, Any], element_id: str | None) -> None:
    """Set the initial variables and create the first tokens.

    Args:
        instance: The instance, still empty.
        variables: The initial variables, or the payload of the event.
        element_id: The element whose event has occurred, or None for all plain start events.

    Raises:
        StepFailed: There is no such place to begin.
    """
    root = instance.model.root
    set_initial_variables(instance, evaluate_data_objects(instance, variables))
    if element_id is None:
        set_initial_variables(instance, variables)
        if not instance.begin(instance, [*root.starts, *root.begins]):
            if next(root.nodes(), None) is not None:
                raise StepFailed(root.name, "no_start", "Expected a place to start without an event.")
            instance.end_if_empty(instance)
        return
    spec = root.task_specs.get(element_id)
    if isinstance(spec, RoutingNode) and spec.element.kind is ElementKind.START_EVENT:
        _begin_at_start(instance, spec, variables)
    elif isinstance(spec, RoutingNode) and spec.element in triggered_starts(instance.model.process):
        _begin_at_event(instance, spec, variables)
    else:
        raise StepFailed(element_id, "no_start", "Expected a start event with this id, but there is none.")
    instance.set_out(instance, root.begins)
    instance.listen(instance)


def _begin_at_start(instance: Instance, spec: RoutingNode, variables: Mapping[str, Any]) -> None:
    if not spec.element.outputs:
        set_initial_variables(instance, variables)
    (token,) = instance.set_out(instance, [spec])
    if spec.element.outputs:
        token.results = deep_copy(dict(variables))


def _begin_at_event(instance: Instance, spec: RoutingNode, variables: Mapping[str, Any]) -> None:
    """Start at a receive task, or at an event after an event-based gateway, that received a message."""
    results = deep_copy(dict(variables))
    sources = [instance.model.root.sources[flow] for flow in spec.incoming]
    gateway = next((source for source in sources if isinstance(source, EventGateway)), None)
    if gateway is not None:
        gateway.begin_with(instance, spec, results)
        return
    token = instance.new_token(spec, instance)
    spec.announce(token)
    instance.complete(token, results)


def evaluate_data_objects(instance: Instance, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the initial values of the process's data objects, except those that `variables` sets."""
    process = instance.model.process
    values = {}
    for name, initial_value in process.data_objects.items():
        if initial_value is not None and name not in variables:
            values[name], failures = compute(initial_value, instance.scope, instance.context, process.id)
            if failures:
                instance.scope.failed[name] = failures
    return values


def set_initial_variables(instance: Instance, variables: Mapping[str, Any]) -> None:
    """Set the initial values of process variables."""
    scope = instance.scope
    for name, value in variables.items():
        scope.values[name] = deep_copy(value)
        instance.emit(VariableChanged(scope.id, scope.element_id, name, scope.values[name]))
