"""Computes a failed value again after a correction of the variables that it came from."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.interpreter.contract import FailedValue, StepFailed
from saanphaen.engine.interpreter.expressions import compute, names_in
from saanphaen.engine.interpreter.failed_values import repeatable
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.mappings import set_local
from saanphaen.engine.interpreter.scopes import Scope


def recompute_failed_values(instance: Instance, corrected_scope: Scope, names: Collection[str]) -> None:
    """Replace the failed values that read a corrected variable, in the order in which they were written."""
    changed = set(names)
    tokens = (token for root in instance.root_tokens() for token in instance.subtree(root))
    # Only an incident makes it worth loading every repetition of the instance.
    inner_scopes = (token.scope for token in tokens if token.own_scope) if instance.parked else ()
    for scope in (instance.scope, *inner_scopes):
        if not scope.failed or not scope.is_within(corrected_scope):
            continue
        for name, failures in list(scope.failed.items()):
            for target, failure in {failure["target"]: failure for failure in failures if "target" in failure}.items():
                result = _compute_again(instance, scope, name, failure, changed)
                if result is not None:
                    value, remaining = result
                    set_local(instance, scope, target, value, repeatable(remaining, failure["source"], target))
                    changed.add(name)


def _compute_again(
    instance: Instance, scope: Scope, name: str, failure: FailedValue, changed: set[str]
) -> tuple[Any, list[FailedValue]] | None:
    """Return the new value with its failures, or None if the correction does not help."""
    if not failure["source"]:
        decide = getattr(instance.model.specs.get(failure["element"]), "decide_again", None)
        return None if decide is None else decide(instance, scope)
    expression = Expression(failure["source"], is_feel=True)
    if changed.isdisjoint(names_in(expression)):
        return None
    try:
        # An input mapping can compute `a` from an outer `a`.
        hides_itself = name in names_in(expression)
        return compute(
            expression, scope.without({name}) if hides_itself else scope, instance.context, failure["element"]
        )
    except StepFailed:
        return None
