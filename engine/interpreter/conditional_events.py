"""Events that hang on variables: looked at when they begin to wait, and when a variable that they name gets a value.

A conditional event happens when its condition becomes true: one that stays (a non-interrupting one) happens again only
after the condition was false in between. What took any message waits for those of its run once the run's key is known.
This is done before anything else moves, so that no change is missed.
"""

from __future__ import annotations

from engine.interpreter.contract import StepFailed, WaitKind
from engine.interpreter.elements.throwing import load_hearing_bodies
from engine.interpreter.expressions import evaluate
from engine.interpreter.instance import Instance
from engine.interpreter.spiffworkflow import Token


def look(instance: Instance) -> None:
    """Let the events happen whose condition has become true, the oldest first, those of scopes before others.

    Raises:
        StepFailed: A condition, or the key of a message, cannot be evaluated; the token that waits for it is named.
    """
    names, instance.changed, instance.to_look = instance.changed, set(), False
    if names:
        load_hearing_bodies(instance, lambda spec: bool(spec.heard_names & names))
    tokens = list(instance.index.values())
    hearing = [token for token in tokens if token.wait is WaitKind.MESSAGE and token.name in names]
    waiting = [token for token in tokens if token.wait is WaitKind.CONDITION]
    waiting.sort(key=lambda one: (not one.task_spec.beside_scope, instance.age(one)))
    for token in (*hearing, *waiting):
        if not token.alive or token.wait is None or instance.park(token):
            continue
        try:
            if token.wait is WaitKind.MESSAGE:
                token.task_spec.learn_key(token)
            else:
                _look_at(instance, token, names)
        except StepFailed as failure:
            failure.blame(token.id)
            raise


def look_again(instance: Instance, token: Token) -> None:
    """Let a token that was stopped here be looked at anew."""
    token.held, instance.to_look = None, True
    if token.wait is WaitKind.MESSAGE and token.name is not None:
        instance.changed.add(token.name)


def _look_at(instance: Instance, token: Token, names: set[str]) -> None:
    spec = token.task_spec
    if token.held is not None and not names & spec.names:
        return
    holds = evaluate(spec.definition.condition, spec.scope_for(token), instance.context, spec.element.id) is True
    happens, token.held = holds and not token.held, holds
    if happens:
        spec.triggered(token, {})
