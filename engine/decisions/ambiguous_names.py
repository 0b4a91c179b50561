"""Evaluate declared names that could also be a path or a calculation, such as `Person.Age` or `a-b`.

The FEEL parser reads such a text as one name throughout a decision, even outside the scope of the parameter or entry
that declares it. If nothing has that name at evaluation, the text gets its other meaning. The fallback is a `Foreign`
node, which is a syntax tree node that supplies its own function for compiling it.
"""

from __future__ import annotations

from dataclasses import fields, replace
from functools import cache, lru_cache, reduce
from typing import Any, Final

from saanphaen.engine.feel.calls import Build
from saanphaen.engine.feel.checked.faults import is_null
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.errors import FeelSyntaxError
from saanphaen.engine.feel.free_names import SPECIAL_FORMS
from saanphaen.engine.feel.names import NAME_SYMBOLS
from saanphaen.engine.feel.parser import Vocabulary, parse
from saanphaen.engine.feel.tokens import tokenize
from saanphaen.engine.feel.tree import (
    Call,
    Context,
    Filter,
    For,
    Foreign,
    FunctionLiteral,
    Name,
    Node,
    Path,
    Quantified,
    walk_nodes,
)
from saanphaen.engine.feel.values import Value

_OPERATORS: Final = NAME_SYMBOLS - {"."}
_NODES_THAT_DECLARE_NAMES: Final = (Context, Filter, For, FunctionLiteral, Quantified)
# A placeholder variable for the value whose member is read.
_BASE: Final = Name("")


def with_path_fallbacks(node: Node, text: str, vocabulary: Vocabulary) -> Node:
    """Make each unquoted dotted name in the parsed `text` fall back to a path."""
    dotted = {name for spelling, name in vocabulary.names if "." in spelling and f"`{name}`" not in text}
    if not dotted or not any(isinstance(part, Name | Path) and part.name in dotted for part in walk_nodes(node)):
        return node
    try:
        rewritten: Node = _add_path_fallbacks(node, dotted)
    except RecursionError:  # compiling the tree reports that it is too deep
        return node
    return rewritten


def with_path_and_calculation_fallbacks(node: Node, text: str, vocabulary: Vocabulary) -> Node:
    """Add the path fallbacks, and reparse at evaluation if a name such as `a-b` is not in scope.

    An expression that can declare names itself is not reparsed, so `a-b` stays one name there.
    """
    node_with_paths = with_path_fallbacks(node, text, vocabulary)
    declared = {name for spelling, name in vocabulary.names if not _OPERATORS.isdisjoint(spelling)}
    parts = list(walk_nodes(node)) if declared else []
    used = declared & {part.name for part in parts if isinstance(part, Name)}
    if not used or any(
        isinstance(part, _NODES_THAT_DECLARE_NAMES) for part in parts
    ):  # the expression may supply the name itself
        return node_with_paths

    def compile_node(build: Build) -> Closure:
        as_parsed = build(node_with_paths)
        paths = {name: build(_name_or_path(name)) for name in used}

        @lru_cache(maxsize=16)
        def compile_without(missing: frozenset[str]) -> Closure:
            reduced = replace(vocabulary, names=frozenset(pair for pair in vocabulary.names if pair[1] not in missing))
            try:
                return build(with_path_fallbacks(parse(text, tokenize(text), reduced), text, reduced))
            except FeelSyntaxError:
                return as_parsed

        def evaluate(scope: Scope) -> Value:
            missing = frozenset(name for name in used if not _is_in_scope(scope, name) and is_null(paths[name](scope)))
            return (compile_without(missing) if missing else as_parsed)(scope)

        return evaluate

    return Foreign((node,), compile_node)


def _add_path_fallbacks(part: Any, dotted: set[str]) -> Any:
    match part:
        case tuple():
            return tuple(_add_path_fallbacks(child, dotted) for child in part)
        case Name(name) if name in dotted:
            return _name_or_path(name)
        case Path(base, name) if name in dotted:
            return _member_or_path(_add_path_fallbacks(base, dotted), name)
        case Call(Name(name), arguments):
            return part if name in SPECIAL_FORMS else replace(part, arguments=_add_path_fallbacks(arguments, dotted))
        case Node():
            return type(part)(*(_add_path_fallbacks(getattr(part, field.name), dotted) for field in fields(part)))
    return part


def _name_or_path(name: str) -> Node:
    """Return a node that looks up the longest prefix of `name` that is in scope, and follows the rest as a path."""
    steps = name.split(".")

    def compile_node(build: Build) -> Closure:
        @cache
        def compile_path(length: int) -> Closure:
            return build(_path(Name(".".join(steps[:length])), steps[length:]))

        def evaluate(scope: Scope) -> Value:
            prefix_lengths = (
                length for length in range(len(steps), 1, -1) if _is_in_scope(scope, ".".join(steps[:length]))
            )
            return compile_path(next(prefix_lengths, 1))(scope)

        return evaluate

    return Foreign((Name(name),), compile_node)


def _member_or_path(base: Node, name: str) -> Node:
    """Return a node that reads the member `name` of `base`, or follows `name` as a path if that member is null."""

    def compile_node(build: Build) -> Closure:
        owner = build(base)
        member = build(Path(_BASE, name))
        path = build(_path(_BASE, name.split(".")))

        def read(value: Value, scope: Scope) -> Value:
            if isinstance(value, list):
                scope.evaluation.spend(len(value))
                return [read(item, scope) for item in value]
            inner = scope.inner({_BASE.name: value})
            member_value = member(inner)
            return path(inner) if is_null(member_value) else member_value

        return lambda scope: read(owner(scope), scope)

    return Foreign((Path(base, name),), compile_node)


def _path(base: Node, steps: list[str]) -> Node:
    return reduce(Path, map(str.strip, steps), base)


def _is_in_scope(scope: Scope | None, name: str) -> bool:
    while scope is not None and name not in scope.names:
        scope = scope.outer
    return scope is not None
