"""Input and output mappings, as Camunda 8 does them; results without a mapping go to where their name lives."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from engine.interpreter.contract import StepFailed, Variables
from engine.interpreter.expressions import evaluate, names_in
from engine.interpreter.instance import Instance
from engine.interpreter.scopes import Scope
from engine.interpreter.spiffworkflow import Token

_FAILED = "mapping_error"


def apply_inputs(instance: Instance, token: Token) -> None:
    """Evaluate the inputs in order, each into the element's own scope; a later one sees an earlier one."""
    element = token.task_spec.element
    scope = own_scope(token)
    for mapping in element.inputs:
        value = evaluate(mapping.source, scope, instance.context, element.id, code=_FAILED)
        name = _put(scope.values, mapping.target, value, scope.values, element.id)
        instance.note_variable(scope, name)


def correct_inputs(instance: Instance, token: Token, where: Scope, names: Collection[str]) -> None:
    """Evaluate those inputs again that read a variable which was corrected in a scope; the others stay as they are.

    What was corrected in the element's own scope stands above its input.
    """
    element, scope = token.task_spec.element, token.scope
    assert scope.parent is not None
    made = [_first_of(mapping.target) for mapping in element.inputs]
    kept = set(names) if where is scope else set()
    changed, around = set(names), scope.parent.visible()
    for at, (mapping, name) in enumerate(zip(element.inputs, made, strict=True)):
        if name in kept or changed.isdisjoint(names_in(mapping.source)):
            continue
        later = {one for one in made[at:] if one in around and one not in kept and one not in made[:at]}
        before = {one: value for one, value in scope.values.items() if one not in later}  # `a` may be made of `a`
        seen = Scope(scope.id, element.id, before, scope.parent)
        value = evaluate(mapping.source, seen, instance.context, element.id, code=_FAILED)
        instance.note_variable(scope, _put(scope.values, mapping.target, value, scope.values, element.id))
        changed.add(name)


def _first_of(path: str) -> str:
    return path.partition(".")[0].strip()


def apply_results(instance: Instance, token: Token) -> None:
    """Hand on what the element's work brought: by its output mappings alone, else every name to where it lives.

    Where an element brings all, its outputs come on top.
    """
    element = token.task_spec.element
    if element.keeps:
        _keep(instance, token)
    if token.results and (element.brings_all or not element.outputs):
        # What a called process or a worker hands back as it was given stays inside the multi-instance that counts it.
        own = {name: value for name, value in token.results.items() if not token.scope.is_lent(name)}
        write(instance, token.scope, own)
    if element.outputs:
        mapped = _apply_outputs(instance, token, token.results or {})
        if token.results and token.wrapper is not None and token.wrapper.task_spec.collects:
            # The collection of the whole, and its completion condition, read what this body brought.
            brought = (name for name in token.results.keys() - set(mapped) if not token.scope.is_lent(name))
            token.scope.values.update({name: token.results[name] for name in brought})
    token.results = None


def _keep(instance: Instance, token: Token) -> None:
    """Keep what the first message of a run says of it."""
    element = token.task_spec.element
    seen = Scope(token.id, element.id, dict(token.results or {}), token.scope)
    for mapping in element.keeps:
        if instance.scope.get(mapping.target) is None:
            value = evaluate(mapping.source, seen, instance.context, element.id, code=_FAILED)
            if value is not None:
                write(instance, instance.scope, {mapping.target: value})


def write(instance: Instance, scope: Scope, values: Mapping[str, Any], *, within: frozenset[str] = frozenset()) -> None:
    """Give variables values, each where its name is, else in the outermost scope."""
    for name, value in values.items():
        holder = scope.holder(name, within=within)
        holder.values[name] = value
        instance.note_variable(holder, name)


def named(token: Token, path: str, value: Any) -> Variables:
    """Return a result under its variable; `a.b` is a part of `a`, whose other parts stay as they are seen here."""
    found: Variables = {}
    first, *rest = path.split(".")
    _put(found, path, value, {first: token.scope.get(first)} if rest else {}, token.task_spec.element.id)
    return found


def own_scope(token: Token) -> Scope:
    """Return the element's own scope, made when it has none yet."""
    if not token.own_scope:
        token.scope = Scope(token.id, token.task_spec.element.id, {}, token.scope)
        token.own_scope = True
    return token.scope


def local_variables(token: Token) -> Variables:
    """Return the variables of the element's own scope."""
    return dict(token.scope.values) if token.own_scope else {}


def _apply_outputs(instance: Instance, token: Token, results: Mapping[str, Any]) -> Collection[str]:
    """Evaluate the output mappings; returns the names that they have written."""
    element = token.task_spec.element
    inner = Scope(token.id, element.id, dict(results), token.scope)
    # A multi-instance body writes to its own scope first: its output element reads there.
    is_task = token.own_scope and token.wrapper is None
    outer = token.scope.parent if is_task and token.scope.parent is not None else token.scope
    mapped: dict[str, Any] = {}
    for mapping in element.outputs:
        value = evaluate(mapping.source, inner, instance.context, element.id, code=_FAILED)
        name = mapping.target.partition(".")[0]
        if "." in mapping.target and name not in mapped:
            mapped[name] = outer.get(name)
        _put(mapped, mapping.target, value, mapped, element.id)
        inner.values[name] = mapped[name]
    write(instance, outer, mapped)
    return mapped.keys()


def _put(table: dict[str, Any], path: str, value: Any, known: Mapping[str, Any], element_id: str) -> str:
    """Set `a.b.c`, making tables on the way and sharing none with what stood there before; returns `a`."""
    first, *rest = (step.strip() for step in path.split("."))
    if not first or not all(rest):
        raise StepFailed(element_id, _FAILED, f"Expected the name of a variable as target, but got {path!r}.")
    if not rest:
        table[first] = value
        return first
    around = known.get(first)
    current = table[first] = dict(around) if isinstance(around, dict) else {}
    for step in rest[:-1]:
        inside = current.get(step)
        current[step] = dict(inside) if isinstance(inside, dict) else {}
        current = current[step]
    current[rest[-1]] = value
    return first
