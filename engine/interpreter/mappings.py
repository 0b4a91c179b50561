"""Input and output mappings, as in Camunda 8.

Without output mappings, each result is written to the scope that already has its name, or else to the process. In a
multi-instance activity, each repetition is a body, and `token.wrapper` is the token of the whole activity.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from saanphaen.engine.interpreter.contract import StepFailed, Variables
from saanphaen.engine.interpreter.expressions import evaluate, names_in
from saanphaen.engine.interpreter.instance import Instance
from saanphaen.engine.interpreter.scopes import Scope
from saanphaen.engine.interpreter.spiffworkflow import Token

_MAPPING_ERROR = "mapping_error"


def apply_inputs(instance: Instance, token: Token) -> None:
    """Evaluate the inputs in order, each into the element's own scope; a later one sees an earlier one."""
    element = token.task_spec.element
    scope = ensure_own_scope(token)
    for mapping in element.inputs:
        value = evaluate(mapping.source, scope, instance.context, element.id, code=_MAPPING_ERROR)
        name = _set_path(scope.values, mapping.target, value, scope.values, element.id)
        instance.note_variable(scope, name)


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
        local_values = {variable: value for variable, value in scope.values.items() if variable not in shadowing}
        source_scope = Scope(scope.id, element.id, local_values, scope.parent)
        value = evaluate(mapping.source, source_scope, instance.context, element.id, code=_MAPPING_ERROR)
        instance.note_variable(scope, _set_path(scope.values, mapping.target, value, scope.values, element.id))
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
        write_variables(instance, token.scope, writable_results)
    if element.outputs:
        mapped = _apply_outputs(instance, token, token.results or {})
        if token.results and token.wrapper is not None and token.wrapper.task_spec.collects:
            # The output collection and the completion condition can also read the body's unmapped results.
            unmapped_names = (name for name in token.results.keys() - set(mapped) if not token.scope.is_lent(name))
            token.scope.values.update({name: token.results[name] for name in unmapped_names})
    token.results = None


def _apply_keep_mappings(instance: Instance, token: Token) -> None:
    """Set process variables from a message, unless they already have a value from an earlier one."""
    element = token.task_spec.element
    message_scope = Scope(token.id, element.id, dict(token.results or {}), token.scope)
    for mapping in element.keeps:
        if instance.scope.get(mapping.target) is None:
            value = evaluate(mapping.source, message_scope, instance.context, element.id, code=_MAPPING_ERROR)
            if value is not None:
                write_variables(instance, instance.scope, {mapping.target: value})


def write_variables(
    instance: Instance, scope: Scope, values: Mapping[str, Any], *, within: frozenset[str] = frozenset()
) -> None:
    """Set each variable in the nearest scope that has it, or else in the outermost scope.

    `within` has the IDs of scopes that take a new variable instead of the outermost one.
    """
    for name, value in values.items():
        holder = scope.holder(name, within=within)
        holder.values[name] = value
        instance.note_variable(holder, name)


def result_at_path(token: Token, path: str, value: Any) -> Variables:
    """Return `{variable: value}` for a result. For a path `a.b`, the other members of `a` are preserved."""
    variables: Variables = {}
    first, *rest = path.split(".")
    _set_path(variables, path, value, {first: token.scope.get(first)} if rest else {}, token.task_spec.element.id)
    return variables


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
    inner = Scope(token.id, element.id, dict(results), token.scope)
    # A multi-instance body writes to its own scope first: its output element reads there.
    is_task = token.own_scope and token.wrapper is None
    outer = token.scope.parent if is_task and token.scope.parent is not None else token.scope
    mapped: dict[str, Any] = {}
    for mapping in element.outputs:
        value = evaluate(mapping.source, inner, instance.context, element.id, code=_MAPPING_ERROR)
        name = mapping.target.partition(".")[0]
        if "." in mapping.target and name not in mapped:
            mapped[name] = outer.get(name)
        _set_path(mapped, mapping.target, value, mapped, element.id)
        inner.values[name] = mapped[name]
    write_variables(instance, outer, mapped)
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
