"""Remembers which variables an error has produced, so that they cannot choose a path later.

A script, mapping or decision stores FEEL's value even after an error, because nothing may ever depend on it. Its scope
then keeps a `FailedValue` for the variable, until the variable is written again.
"""

from __future__ import annotations

from collections import ChainMap
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from saanphaen.engine.feel.checked.faults import Cause, Fault, faults_in, is_tested
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.interpreter.contract import FailedValue, FailedVariables, StepContext
from saanphaen.engine.interpreter.scopes import Scope


def checked_evaluation(
    scope: Scope, variables: Mapping[str, Any], context: StepContext, tested_for_null: frozenset[str] = frozenset()
) -> Evaluation:
    """Prepare a checked evaluation of a scope's `variables`, with a fault in place of each failed value."""
    marked: dict[str, Any] = {}
    for name, failures in scope.failed_variables().items():
        for failure in failures if name in variables else ():
            path = ".".join((name, *filter(None, failure["path"])))
            if not (failure["is_null"] and is_tested(path, tested_for_null)):
                fault = Fault(Cause(failure["cause"]), failure["reason"], failure["is_null"], failure["element"], name)
                marked[name] = _with_fault(marked.get(name, variables[name]), failure["path"], fault)
    names = ChainMap(marked, variables) if marked else variables  # type: ignore[arg-type]
    evaluation = Evaluation(names, context.now, context.zone, context.functions)
    evaluation.has_faults = bool(marked)
    evaluation.optional = scope.optional
    evaluation.tested = tested_for_null
    return evaluation


def _with_fault(value: Any, path: Sequence[str | None], fault: Fault) -> Any:
    if not path:
        return fault if value is None or not fault.is_null else value
    if path[0] is None and type(value) is list:
        return [_with_fault(item, path[1:], fault) for item in value]
    if type(value) is dict and path[0] in value:
        return {**value, path[0]: _with_fault(value[path[0]], path[1:], fault)}
    return value


def failures_in(checked_value: Any, element_id: str) -> list[FailedValue]:
    """Return the faults in an element's result, one for each place. A copied fault keeps its first element."""
    return distinct(
        FailedValue(
            path=list(path),
            cause=str(fault.cause),
            reason=fault.reason,
            is_null=fault.is_null,
            element=fault.element or element_id,
        )
        for path, fault in faults_in(checked_value)
    )


def distinct(failures: Iterable[FailedValue]) -> list[FailedValue]:
    """Keep one failure for each place, so that their number does not grow with a list's length."""
    return list({(*failure["path"], failure["is_null"]): failure for failure in failures}.values())


def below(prefix: Sequence[str | None], failures: Iterable[FailedValue]) -> list[FailedValue]:
    """Return the failures of a value as those of a context or list that holds it at `prefix`."""
    return [{**failure, "path": [*prefix, *failure["path"]]} for failure in failures]


def within(key: str | None, failures: Iterable[FailedValue]) -> list[FailedValue]:
    """Return the failures of one member of a context, or with None, of the items of a list."""
    return [{**failure, "path": failure["path"][1:]} for failure in failures if failure["path"][:1] in ([], [key])]


def at_target(target: str, failures: Iterable[FailedValue], earlier: Scope | None) -> FailedVariables:
    """Return the failures of a variable after a value is written to `target`, which may be a path such as `a.b`.

    The other members keep the failures that they have in the scope `earlier`.
    """
    name, *members = (segment.strip() for segment in target.split("."))
    previous = earlier.failed_variables().get(name, []) if members and earlier is not None else []
    kept = [failure for failure in previous if failure["path"] and failure["path"][: len(members)] != members]
    combined = [*kept, *below(members, failures)]
    return {name: combined} if combined else {}


def by_variable(names: Collection[str], failures: Sequence[FailedValue]) -> FailedVariables:
    """Return the failures of a context whose entries become variables."""
    return {name: found for name in names if (found := within(name, failures))} if failures else {}


def repeatable(failures: Iterable[FailedValue], source: str, target: str) -> list[FailedValue]:
    """Note how a value is computed again once its inputs are corrected. `source` is FEEL, or empty for a decision."""
    return [{**failure, "source": source, "target": target} for failure in failures]
