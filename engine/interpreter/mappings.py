"""Input and output mappings, as in Camunda 8.

Without output mappings, each result is written to the scope that already has its name, or else to the process. In a
multi-instance activity, each repetition is a body, and `token.wrapper` is the token of the whole activity.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from saanphaen.engine.bpmn.model import Expression
from saanphaen.engine.interpreter.contract import FailedValue, FailedVariables, StepFailed, Variables
from saanphaen.engine.interpreter.expressions import compute, names_in
from saanphaen.engine.interpreter.failed_values import at_target, by_variable, repeatable
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import Token

_MAPPING_ERROR = "mapping_error"


def apply_inputs(instance: Instance, token: Token) -> None:
    """Evaluate the inputs in order, each into the element's own scope; a later one sees an earlier one."""
    element = token.task_spec.element
    scope = ensure_own_scope(token)
    for mapping in element.inputs:
        value, failures = compute(mapping.source, scope, instance.context, element.id, code=_MAPPING_ERROR)
        set_local(instance, scope, mapping.target, value, repeatable(failures, mapping.source.text, mapping.target))


def set_local(instance: Instance, scope: Scope, target: str, value: Any, failures: list[FailedValue]) -> None:
    """Write a value with its failures to a variable or path in this very scope."""
    is_own = _root_name(target) in scope.values
    failed = at_target(target, failures, scope if is_own else None) if failures or scope.failed else {}
    instance.note_variable(scope, _set_path(scope.values, target, value, scope.values, scope.element_id))
    scope.failed |= failed


def correct_inputs(instance: Instance, token: Token, corrected_scope: Scope, names: Collection[str]) -> None:
    """Re-evaluate only those input mappings that read a corrected variable.

    A correction in the element's own scope takes precedence over the input mapping for that variable.
    """
    element = token.task_spec.element
    scope = token.scope
    assert scope.parent is not None
    target_names = [_root_name(mapping.target) for mapping in element.inputs]
    overridden = set(names) if corrected_scope is scope else set()
    changed = set(names)
    outer_variables = scope.parent.visible()
    for index, (mapping, name) in enumerate(zip(element.inputs, target_names, strict=True)):
        if name in overridden or changed.isdisjoint(names_in(mapping.source)):
            continue
        # Hide the results of this and later mappings, because a mapping can compute `a` from an outer `a`.
        shadowing = {
            variable
            for variable in target_names[index:]
            if variable in outer_variables and variable not in overridden and variable not in target_names[:index]
        }
        source_scope = scope.without(shadowing)
        value, failures = compute(mapping.source, source_scope, instance.context, element.id, code=_MAPPING_ERROR)
        set_local(instance, scope, mapping.target, value, repeatable(failures, mapping.source.text, mapping.target))
        changed.add(name)


def _root_name(path: str) -> str:
    return path.partition(".")[0].strip()


def apply_results(instance: Instance, token: Token) -> None:
    """Write a token's results to variables, through the output mappings if the element has any.

    An element with `brings_all` writes all its results first, and then applies its output mappings.
    """
    element = token.task_spec.element
    if element.keeps:
        _apply_keep_mappings(instance, token)
    if token.results and (element.brings_all or not element.outputs):
        # A called process or worker may echo the read-only multi-instance variables, which must not leak out.
        writable_results = {name: value for name, value in token.results.items() if not token.scope.is_lent(name)}
        write_variables(instance, token.scope, writable_results, failed=token.failed)
    if element.outputs:
        mapped = _apply_outputs(instance, token, token.results or {})
        if token.results and token.wrapper is not None and token.wrapper.task_spec.collects:
            # The output collection and the completion condition can also read the body's unmapped results.
            unmapped_names = (name for name in token.results.keys() - set(mapped) if not token.scope.is_lent(name))
            keep_in_body(token, {name: token.results[name] for name in unmapped_names})
    token.results = None
    token.failed = None


def keep_in_body(token: Token, results: Variables) -> None:
    """Put some of a repetition's results in its own scope, with their failures."""
    token.scope.values.update(results)
    others = {name: failures for name, failures in token.scope.failed.items() if name not in results}
    token.scope.failed = others | {name: failures for name, failures in (token.failed or {}).items() if name in results}


def _apply_keep_mappings(instance: Instance, token: Token) -> None:
    """Set process variables from a message, unless they already have a value from an earlier one."""
    element = token.task_spec.element
    message_scope = Scope(token.id, element.id, dict(token.results or {}), token.scope)
    for mapping in element.keeps:
        if instance.scope.get(mapping.target) is None:
            value, failures = compute(mapping.source, message_scope, instance.context, element.id, code=_MAPPING_ERROR)
            if value is not None:
                failed = {mapping.target: failures} if failures else None
                write_variables(instance, instance.scope, {mapping.target: value}, failed=failed)


def write_variables(
    instance: Instance,
    scope: Scope,
    values: Mapping[str, Any],
    *,
    within: frozenset[str] = frozenset(),
    failed: FailedVariables | None = None,
) -> None:
    """Set each variable in the nearest scope that has it, or else in the outermost scope.

    `within` has the IDs of scopes that take a new variable instead of the outermost one. `failed` notes the values
    that an error has produced.
    """
    for name, value in values.items():
        holder = scope.holder(name, within=within)
        holder.values[name] = value
        instance.note_variable(holder, name)
        if failed and name in failed:
            holder.failed[name] = failed[name]


def result_at_path(token: Token, path: str, value: Any) -> Variables:
    """Return `{variable: value}` for a result. For a path `a.b`, the other members of `a` are preserved."""
    variables: Variables = {}
    first, *rest = path.split(".")
    _set_path(variables, path, value, {first: token.scope.get(first)} if rest else {}, token.task_spec.element.id)
    return variables


def set_result(token: Token, target: str | None, value: Any, failures: list[FailedValue], source: str) -> None:
    """Give a token the result of its script or decision. Without a target, a context's entries become variables."""
    if not target:
        token.results = value if isinstance(value, dict) else {}
        token.failed = by_variable(token.results, failures) or None
        return
    if failures and _can_be_repeated(token, source, target, ()):
        failures = repeatable(failures, source, target)
    token.results = result_at_path(token, target, value)
    token.failed = at_target(target, failures, token.scope) or None


def _can_be_repeated(token: Token, source: str, target: str, results: Collection[str]) -> bool:
    """Return whether everything that a result has read outlasts its element. An empty source is a decision's."""
    if not source:
        return not token.own_scope
    passing_names = {*results, *(token.scope.values if token.own_scope else ()), _root_name(target)}
    return passing_names.isdisjoint(names_in(Expression(source, is_feel=True)))


def ensure_own_scope(token: Token) -> Scope:
    """Return the element's own scope, creating it if necessary."""
    if not token.own_scope:
        token.scope = Scope(token.id, token.task_spec.element.id, {}, token.scope)
        token.own_scope = True
    return token.scope


def local_variables(token: Token) -> Variables:
    """Return the variables of the element's own scope."""
    return dict(token.scope.values) if token.own_scope else {}


def _apply_outputs(instance: Instance, token: Token, results: Mapping[str, Any]) -> Collection[str]:
    """Apply the output mappings, and return the names of the variables that they set."""
    element = token.task_spec.element
    inner = token.scope.with_values(dict(results), token.failed)
    # A multi-instance body writes to its own scope first: its output element reads there.
    is_task = token.own_scope and token.wrapper is None
    outer = token.scope.parent if is_task and token.scope.parent is not None else token.scope
    mapped: dict[str, Any] = {}
    for mapping in element.outputs:
        value, failures = compute(mapping.source, inner, instance.context, element.id, code=_MAPPING_ERROR)
        name = mapping.target.partition(".")[0]
        if failures and _can_be_repeated(token, mapping.source.text, mapping.target, results):
            failures = repeatable(failures, mapping.source.text, mapping.target)
        failed = at_target(mapping.target, failures, inner if name in mapped else outer)
        if "." in mapping.target and name not in mapped:
            mapped[name] = outer.get(name)
        _set_path(mapped, mapping.target, value, mapped, element.id)
        inner.values[name] = mapped[name]
        inner.failed.pop(name, None)
        inner.failed |= failed
    write_variables(instance, outer, mapped, failed=inner.failed)
    return mapped.keys()


def _set_path(variables: dict[str, Any], path: str, value: Any, existing: Mapping[str, Any], element_id: str) -> str:
    """Set a path such as `a.b.c` and return its first name. Dicts along the path are created or copied."""
    first, *rest = (segment.strip() for segment in path.split("."))
    if not first or not all(rest):
        raise StepFailed(element_id, _MAPPING_ERROR, f"Expected the name of a variable as target, but got {path!r}.")
    if not rest:
        variables[first] = value
        return first
    old_root = existing.get(first)
    current = variables[first] = dict(old_root) if isinstance(old_root, dict) else {}
    for segment in rest[:-1]:
        nested = current.get(segment)
        current[segment] = dict(nested) if isinstance(nested, dict) else {}
        current = current[segment]
    current[rest[-1]] = value
    return first
