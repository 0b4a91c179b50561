"""Publishes messages, and delivers errors, escalations and signals to the events that catch them.

A listener is a token that waits for an event. Its node (`task_spec`) has `beside_scope` set if it starts an event
sub-process, and has a `host` if it is a boundary event. The `host` of a `workflow` is the token of that sub-process. A
repeated activity has one wrapper token, marked by `many`, and a body token for each repetition.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from saanphaen.engine.bpmn.model import EventDefinition, EventKind, Message
from saanphaen.engine.interpreter.compensation import is_reopened
from saanphaen.engine.interpreter.contract import (
    EndKind,
    ErrorUncaught,
    EscalationUncaught,
    MessageThrown,
    SignalThrown,
    StepFailed,
    Variables,
    WaitKind,
)
from saanphaen.engine.interpreter.elements.boundary_event import BoundaryEvent
from saanphaen.engine.interpreter.elements.event_sub_process import ScopeListener, find_scope_listeners
from saanphaen.engine.interpreter.elements.listening import EventPart, ListeningNode
from saanphaen.engine.interpreter.elements.repeated_activity import RepeatedActivity
from saanphaen.engine.interpreter.expressions import (
    EXPRESSION_ERROR,
    correlation_key,
    evaluate_strictly,
    explain_null,
    required_text,
)
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope, deep_copy
from saanphaen.engine.interpreter.spiffworkflow import Token

_Catching = TypeVar("_Catching", bound=ListeningNode)

UNHANDLED = "unhandled_error"


@dataclass(frozen=True, slots=True)
class ThrownEvent:
    """An error or escalation that has been thrown."""

    kind: EventKind
    code: str
    variables: Variables
    message: str = ""

    def payload_for(self, definition: EventDefinition) -> Variables:
        """Return the variables for a catching event, with the code and message if it asks for them."""
        details = {definition.code_variable: self.code, definition.message_variable: self.message or None}
        return {**self.variables, **{name: value for name, value in details.items() if name is not None}}


def throw_error(instance: Instance, token: Token, code: str, message: str, variables: Variables | None = None) -> None:
    """Propagate a task's business error outwards to the nearest event that catches its code.

    Raises:
        StepFailed: Nothing catches the error, and the instance has no caller.
    """
    thrown = ThrownEvent(EventKind.ERROR, code, variables or {}, message)
    if _deliver_to_catcher(instance, token, thrown):
        return
    if instance.context.called:
        _end_instance_with_error(instance, thrown)
        return
    raise StepFailed(
        token.task_spec.element.id,
        UNHANDLED,
        f"Expected an event that catches the error {code!r}, but there is none. {message}".strip(),
    )


def end_with_error(instance: Instance, token: Token, code: str, variables: Variables) -> None:
    """Propagate the error of an end event outwards.

    If nothing catches it, a called instance ends with the error. In any other instance only the token ends.
    """
    thrown = ThrownEvent(EventKind.ERROR, code, variables)
    if _deliver_to_catcher(instance, token, thrown):
        return
    if instance.context.called:
        _end_instance_with_error(instance, thrown)
        return
    instance.emit(ErrorUncaught(token.task_spec.element.id, code))
    instance.error = code


def escalate(instance: Instance, token: Token, code: str, variables: Variables) -> None:
    """Propagate an escalation outwards. If uncaught, it goes to the caller and the thrower continues."""
    if not _deliver_to_catcher(instance, token, ThrownEvent(EventKind.ESCALATION, code, variables)):
        outputs = instance.data.everything() if instance.context.called else {}
        instance.emit(EscalationUncaught(token.task_spec.element.id, code, variables, outputs))


def register_interrupted_scope(instance: Instance, event: Token, definition: EventDefinition) -> None:
    """Register the scope that an error or escalation will end, if its code is a literal."""
    code = definition.code
    if code is None or code.is_feel:
        return
    catcher = _find_catcher(instance, event, ThrownEvent(definition.kind, code.text, {}))
    if catcher is None:
        if definition.kind is EventKind.ERROR and instance.context.called:
            instance.endings.expect(event, None)
        return
    spec, _, target = catcher
    if spec.element.interrupting:
        instance.endings.expect(event, target if isinstance(target, Token) else target.host)


def broadcast(instance: Instance, element_id: str, name: str, variables: Variables) -> None:
    """Send a signal to this instance's listeners, oldest first, and to all other instances."""
    instance.emit(SignalThrown(element_id, name, variables))
    load_listening_bodies(instance, lambda spec: spec.hears_signals)
    deliver_signal(
        instance,
        [token for token in instance.index.values() if token.wait is WaitKind.SIGNAL and token.name == name],
        variables,
    )


def deliver_signal(instance: Instance, listeners: list[Token], variables: Mapping[str, Any]) -> None:
    """Deliver a signal to listeners, oldest first, skipping those that an earlier one has cancelled.

    Listeners of scopes come before boundary events: where an interrupting event sub-process takes the signal, the
    interrupting boundary event of its scope does not.
    """
    interrupted_ids: set[str] = set()
    in_order = sorted(listeners, key=lambda token: (not token.task_spec.beside_scope, instance.age(token)))
    for listener in _non_interrupting_first(in_order):
        if not listener.alive or listener.wait is not WaitKind.SIGNAL:
            continue
        spec = listener.task_spec
        if spec.element.interrupting:
            event_token: Any = listener.parent if isinstance(spec, EventPart) else listener
            host = event_token.workflow.host if spec.beside_scope else event_token.parent
            host_id = "" if host is None else (getattr(host, "wrapper", None) or host).id
            if spec.beside_scope:
                interrupted_ids.add(host_id)
            elif event_token.task_spec.host is not None and host_id in interrupted_ids:
                continue
        spec.triggered(listener, deep_copy(dict(variables)))


def _non_interrupting_first(listeners: list[Token]) -> list[Token]:
    """Put the interrupting listeners of each activity or scope last, so that the others also fire."""
    positions_by_host: dict[str, list[int]] = {}
    for position, listener in enumerate(listeners):
        event_token = listener.parent if isinstance(listener.task_spec, EventPart) else listener
        if event_token.task_spec.beside_scope:
            positions_by_host.setdefault(
                f"scope {event_token.workflow.host.id if event_token.workflow.host else ''}", []
            ).append(position)
        elif event_token.task_spec.host is not None:
            positions_by_host.setdefault(event_token.parent.id, []).append(position)
    reordered = list(listeners)
    for positions in positions_by_host.values():
        siblings = sorted(
            (listeners[position] for position in positions), key=lambda sibling: sibling.task_spec.element.interrupting
        )
        for position, listener in zip(positions, siblings, strict=True):
            reordered[position] = listener
    return reordered


def publish(token: Token, message: Message | None) -> None:
    """Publish a message, with the variables of the thrower's input mappings.

    Raises:
        StepFailed: There is no message, or its name or key cannot be evaluated.
    """
    instance: Instance = token.workflow.top_workflow
    element_id = token.task_spec.element.id
    scope = token.scope
    context = instance.context
    if message is None:
        raise StepFailed(element_id, EXPRESSION_ERROR, "Expected a message to send, but there is none.")
    name = required_text(message.name, scope, context, element_id, expected="a message's name")
    key = correlation_key(message.correlation_key, scope, context, element_id)
    if key is None and message.correlation_key is not None:
        source = message.correlation_key
        reason = f"Expected a correlation key from {source.text!r}, but got {explain_null(source, scope)}."
        raise StepFailed(element_id, EXPRESSION_ERROR, reason)
    payload = deep_copy(dict(token.scope.values)) if token.own_scope else {}
    instance.emit(MessageThrown(element_id, name, key or "", payload))


def load_listening_bodies(instance: Instance, may_listen: Callable[[RepeatedActivity], bool]) -> None:
    """Load the bodies of the repeated activities, at any depth, for which `may_listen` is true."""
    seen: set[str] = set()
    while True:
        wrappers = [token for token in instance.index.values() if token.many is not None and token.id not in seen]
        if not wrappers:
            return
        for wrapper in wrappers:
            seen.add(wrapper.id)
            if may_listen(wrapper.task_spec):
                wrapper.task_spec.load_bodies(wrapper)


def _deliver_to_catcher(instance: Instance, thrower: Token, thrown: ThrownEvent) -> bool:
    """Deliver an event to its nearest catching event, and return whether there was one.

    The search goes outwards from the thrower. At each level it tries boundary events, then event sub-processes. Within
    each group, a matching code is preferred to a catch-all.
    """
    catcher = _find_catcher(instance, thrower, thrown)
    if catcher is None:
        return False
    spec, definition, target = catcher
    spec.catch(target, thrown.payload_for(definition))
    return True


def _find_catcher(
    instance: Instance, thrower: Token, thrown: ThrownEvent
) -> tuple[BoundaryEvent | ScopeListener, EventDefinition, Any] | None:
    """Return the catching node, its matching definition, and the token or scope that it is attached to."""
    token: Token | None = thrower
    while token is not None:
        host = token.wrapper or token
        boundary = None if is_reopened(host) else _best_match(instance, host.task_spec.boundary, host.scope, thrown)
        if boundary is not None:
            return (*boundary, host)
        listener = _best_match(instance, find_scope_listeners(host.workflow, host), host.workflow.scope, thrown)
        if listener is not None:
            return (*listener, host.workflow)
        token = host.workflow.host
    return None


def _best_match(
    instance: Instance, candidates: Iterable[_Catching], scope: Scope, thrown: ThrownEvent
) -> tuple[_Catching, EventDefinition] | None:
    catch_all = None
    for spec in candidates:
        for definition in (definition for definition in spec.definitions if definition.kind is thrown.kind):
            if definition.code is None:
                catch_all = catch_all or (spec, definition)
            elif evaluate_strictly(definition.code, scope, instance.context, spec.element.id) == thrown.code:
                return spec, definition
            # `any_code` marks an event that has a code but also catches other codes.
            elif definition.any_code:
                catch_all = catch_all or (spec, definition)
    return catch_all


def _end_instance_with_error(instance: Instance, error: ThrownEvent) -> None:
    instance.terminate_scope(instance)
    instance.end(EndKind.ERROR, error.code, error.message, error.variables)
