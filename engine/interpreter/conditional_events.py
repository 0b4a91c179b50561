"""Checks events that depend on variables, when they start waiting and when those variables change.

A conditional event fires when its condition becomes true. A non-interrupting one fires again only after the condition
has been false in between. A message event that accepted any correlation key is narrowed to the instance's key once that
is known. These checks run before any token moves, so that no change is missed.
"""

from __future__ import annotations

from saanphaen.engine.feel.checked.faults import Cause, Fault
from saanphaen.engine.interpreter.contract import StepFailed, WaitKind
from saanphaen.engine.interpreter.elements.catch_event import CatchEvent
from saanphaen.engine.interpreter.elements.throwing import load_listening_bodies
from saanphaen.engine.interpreter.expressions import evaluate_checked, refusal
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.spiffworkflow import Token


def check_conditional_events(instance: Instance) -> None:
    """Fire the events whose conditions have become true: scope listeners first, then by age.

    Raises:
        StepFailed: A condition or correlation key cannot be evaluated. The error names the waiting token.
    """
    changed_names = instance.changed
    instance.changed = set()
    instance.needs_condition_check = False
    if changed_names:
        load_listening_bodies(instance, lambda spec: bool(spec.heard_names & changed_names))
    tokens = list(instance.index.values())
    message_tokens = [token for token in tokens if token.wait is WaitKind.MESSAGE and token.name in changed_names]
    condition_tokens = [token for token in tokens if token.wait is WaitKind.CONDITION]
    # `beside_scope` marks the listener of an event sub-process.
    condition_tokens.sort(key=lambda token: (not token.task_spec.beside_scope, instance.age(token)))
    for token in (*message_tokens, *condition_tokens):
        if not token.alive or token.wait is None or instance.park(token):
            continue
        try:
            if token.wait is WaitKind.MESSAGE:
                token.task_spec.learn_key(token)
            else:
                _check_condition(instance, token, changed_names)
        except StepFailed as failure:
            failure.blame(token.id)
            raise


def schedule_recheck(instance: Instance, token: Token) -> None:
    """Schedule another check for a token that was set aside (parked) because its check failed."""
    token.held = None
    instance.needs_condition_check = True
    if token.wait is WaitKind.MESSAGE and token.name is not None:
        instance.changed.add(token.name)


def _check_condition(instance: Instance, token: Token, changed_names: set[str]) -> None:
    # `token.held` is the condition's value at the last check, and `spec.names` are the variables that it reads.
    spec = token.task_spec
    if token.held is not None and not changed_names & spec.names:
        return
    condition = spec.definition.condition
    scope = spec.scope_for(token)
    value, faults = evaluate_checked(condition, scope, instance.context, spec.element.id)
    if faults and not (_only_delays(token) and _awaits_value(faults[0])):
        raise refusal(condition, faults[0], scope, spec.element.id)
    is_true = value is True
    became_true = is_true and not token.held
    token.held = is_true
    if became_true:
        spec.triggered(token, {})


def _only_delays(token: Token) -> bool:
    """Return whether a token waits at a catch event that competes with no other event, and so chooses no path."""
    return isinstance(token.task_spec, CatchEvent) and token.parent is token.workflow.task_tree


def _awaits_value(fault: Fault) -> bool:
    """Return whether a fault only says that a variable is not set yet."""
    return fault.cause in (Cause.MISSING, Cause.EMPTY) and not fault.element
