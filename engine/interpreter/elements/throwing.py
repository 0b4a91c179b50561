"""Errors, escalations and signals on their way to who catches them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from engine.bpmn.model import EventDefinition, EventKind, Message
from engine.interpreter.compensation import is_opened_again
from engine.interpreter.contract import (
    EndKind,
    ErrorUncaught,
    EscalationUncaught,
    MessageThrown,
    SignalThrown,
    StepFailed,
    Variables,
    WaitKind,
)
from engine.interpreter.elements.boundary_event import BoundaryEvent
from engine.interpreter.elements.event_sub_process import ScopeListener, handlers_of
from engine.interpreter.elements.listening import EventPart, ListeningNode
from engine.interpreter.elements.repeated_activity import RepeatedActivity
from engine.interpreter.expressions import FAILED, evaluate, null_because, required_text, text
from engine.interpreter.instance import Instance
from engine.interpreter.scopes import Scope, copied
from engine.interpreter.spiffworkflow import Token

_Catching = TypeVar("_Catching", bound=ListeningNode)

UNHANDLED = "unhandled_error"


@dataclass(frozen=True, slots=True)
class Thrown:
    """An error or an escalation on its way."""

    kind: EventKind
    code: str
    variables: Variables
    message: str = ""

    def told_to(self, definition: EventDefinition) -> Variables:
        """Return what it brings to who catches it: its variables, and code and message where they are asked for."""
        told = {definition.code_variable: self.code, definition.message_variable: self.message or None}
        return {**self.variables, **{name: value for name, value in told.items() if name is not None}}


def throw_error(instance: Instance, token: Token, code: str, message: str, variables: Variables | None = None) -> None:
    """Take a business error from work to the nearest boundary event with its code, outwards.

    Raises:
        StepFailed: Nobody catches it, neither here nor in the caller.
    """
    thrown = Thrown(EventKind.ERROR, code, variables or {}, message)
    if _catch(instance, token, thrown):
        return
    if instance.context.called:
        _leave_instance(instance, thrown)
        return
    raise StepFailed(
        token.task_spec.element.id,
        UNHANDLED,
        f"Expected an event that catches the error {code!r}, but there is none. {message}".strip(),
    )


def end_with_error(instance: Instance, token: Token, code: str, variables: Variables) -> None:
    """Take the error of an end event outwards; uncaught, it ends the instance for its caller, else only its token."""
    thrown = Thrown(EventKind.ERROR, code, variables)
    if _catch(instance, token, thrown):
        return
    if instance.context.called:
        _leave_instance(instance, thrown)
        return
    instance.emit(ErrorUncaught(token.task_spec.element.id, code))
    instance.error = code


def escalate(instance: Instance, token: Token, code: str, variables: Variables) -> None:
    """Take an escalation outwards; uncaught, it is told to the caller and the thrower goes on."""
    if not _catch(instance, token, Thrown(EventKind.ESCALATION, code, variables)):
        outputs = instance.data.everything() if instance.context.called else {}
        instance.emit(EscalationUncaught(token.task_spec.element.id, code, variables, outputs))


def foretell_end(instance: Instance, event: Token, definition: EventDefinition) -> None:
    """Say which scope an error or escalation is going to end, as far as its code tells."""
    code = definition.code
    if code is None or code.is_feel:
        return
    found = _find_catching(instance, event, Thrown(definition.kind, code.text, {}))
    if found is None:
        if definition.kind is EventKind.ERROR and instance.context.called:
            instance.endings.expect(event, None)
        return
    spec, _, place = found
    if spec.element.interrupting:
        instance.endings.expect(event, place if isinstance(place, Token) else place.host)


def broadcast(instance: Instance, element_id: str, name: str, variables: Variables) -> None:
    """Take a signal to every listener of this instance, the oldest first, and out to all others."""
    instance.emit(SignalThrown(element_id, name, variables))
    load_hearing_bodies(instance, lambda spec: spec.hears_signals)
    hear(instance, [t for t in instance.index.values() if t.wait is WaitKind.SIGNAL and t.name == name], variables)


def hear(instance: Instance, listeners: list[Token], variables: Mapping[str, Any]) -> None:
    """Let listeners hear a signal, the oldest first, each unless an earlier one has ended it.

    Listeners of scopes come before boundary events: where an interrupting event sub-process takes the signal, the
    interrupting boundary event of its scope does not.
    """
    taken: set[str] = set()
    in_order = sorted(listeners, key=lambda token: (not token.task_spec.beside_scope, instance.age(token)))
    for listener in _staying_first(in_order):
        if not listener.alive or listener.wait is not WaitKind.SIGNAL:
            continue
        spec = listener.task_spec
        if spec.element.interrupting:
            whole: Any = listener.parent if isinstance(spec, EventPart) else listener
            host = whole.workflow.host if spec.beside_scope else whole.parent
            host_id = "" if host is None else (getattr(host, "wrapper", None) or host).id
            if spec.beside_scope:
                taken.add(host_id)
            elif whole.task_spec.host is not None and host_id in taken:
                continue
        spec.triggered(listener, copied(dict(variables)))


def _staying_first(listeners: list[Token]) -> list[Token]:
    """Let those that stand at one activity or scope hear before the one that ends it, so that each hears."""
    beside: dict[str, list[int]] = {}
    for place, listener in enumerate(listeners):
        whole = listener.parent if isinstance(listener.task_spec, EventPart) else listener
        if whole.task_spec.beside_scope:
            beside.setdefault(f"scope {whole.workflow.host.id if whole.workflow.host else ''}", []).append(place)
        elif whole.task_spec.host is not None:
            beside.setdefault(whole.parent.id, []).append(place)
    found = list(listeners)
    for places in beside.values():
        together = sorted((listeners[place] for place in places), key=lambda one: one.task_spec.element.interrupting)
        for place, listener in zip(places, together, strict=True):
            found[place] = listener
    return found


def publish(token: Token, message: Message | None) -> None:
    """Publish a message, with the variables of the thrower's input mappings.

    Raises:
        StepFailed: There is no message, or its name or key cannot be worked out.
    """
    instance: Instance = token.workflow.top_workflow
    element_id, scope, context = token.task_spec.element.id, token.scope, instance.context
    if message is None:
        raise StepFailed(element_id, FAILED, "Expected a message to send, but there is none.")
    name = required_text(message.name, scope, context, element_id, what="a message's name")
    key = text(message.correlation_key, scope, context, element_id, what="a correlation key")
    if key is None and message.correlation_key is not None:
        source = message.correlation_key
        told = f"Expected a correlation key from {source.text!r}, but got {null_because(source, scope)}."
        raise StepFailed(element_id, FAILED, told)
    handed = copied(dict(token.scope.values)) if token.own_scope else {}
    instance.emit(MessageThrown(element_id, name, key or "", handed))


def load_hearing_bodies(instance: Instance, hears: Callable[[RepeatedActivity], bool]) -> None:
    """Load the bodies of those multi-instances in which something may wait for what comes."""
    seen: set[str] = set()
    while True:
        wrappers = [t for t in instance.index.values() if t.many is not None and t.id not in seen]
        if not wrappers:
            return
        for wrapper in wrappers:
            seen.add(wrapper.id)
            if hears(wrapper.task_spec):
                wrapper.task_spec.load_bodies(wrapper)


def _catch(instance: Instance, thrower: Token, thrown: Thrown) -> bool:
    """Walk outwards from the thrower: on each level its boundary events, then the event sub-processes beside it.

    Of each kind one with the code comes before one for all.
    """
    found = _find_catching(instance, thrower, thrown)
    if found is None:
        return False
    spec, definition, place = found
    spec.catch(place, thrown.told_to(definition))
    return True


def _find_catching(
    instance: Instance, thrower: Token, thrown: Thrown
) -> tuple[BoundaryEvent | ScopeListener, EventDefinition, Any] | None:
    """Return what catches, by which definition, and where: at a token, or in a scope."""
    token: Token | None = thrower
    while token is not None:
        host = token.wrapper or token
        boundary = None if is_opened_again(host) else _best(instance, host.task_spec.boundary, host.scope, thrown)
        if boundary is not None:
            return (*boundary, host)
        listener = _best(instance, handlers_of(host.workflow, host), host.workflow.scope, thrown)
        if listener is not None:
            return (*listener, host.workflow)
        token = host.workflow.host
    return None


def _best(
    instance: Instance, catching: Iterable[_Catching], scope: Scope, thrown: Thrown
) -> tuple[_Catching, EventDefinition] | None:
    catch_all = None
    for spec in catching:
        for definition in (definition for definition in spec.definitions if definition.kind is thrown.kind):
            if definition.code is None:
                catch_all = catch_all or (spec, definition)
            elif evaluate(definition.code, scope, instance.context, spec.element.id) == thrown.code:
                return spec, definition
            elif definition.any_code:
                catch_all = catch_all or (spec, definition)
    return catch_all


def _leave_instance(instance: Instance, error: Thrown) -> None:
    instance.terminate_scope(instance)
    instance.end(EndKind.ERROR, error.code, error.message, error.variables)
