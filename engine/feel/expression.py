"""Compiles FEEL expressions and caches them by their text.

A FEEL name can contain operators, so `a-b` is either a variable or a subtraction. Such ambiguous parts are the
candidates. If a candidate turns out to be a variable, the text is parsed again, which gives another reading.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, Final

from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.checked.compiler import compile_checked
from saanphaen.engine.feel.checked.loops import missing_variable
from saanphaen.engine.feel.checked.null_uses import paths_needing_value, paths_tested_for_null
from saanphaen.engine.feel.compiler import compile_tree
from saanphaen.engine.feel.environment import Closure, Evaluation, HostFunctions, Scope
from saanphaen.engine.feel.errors import FeelSyntaxError, LimitReached
from saanphaen.engine.feel.expectations import Expectation, expectations_in
from saanphaen.engine.feel.free_names import SPECIAL_FORMS, free_names, read_names
from saanphaen.engine.feel.limits import (
    CACHE_SIZE,
    CHARACTERS_PER_STEP,
    LONG_TEXT,
    LONG_TEXT_CACHE_SIZE,
    MAX_NESTING,
    MAX_RESULT,
)
from saanphaen.engine.feel.names import (
    NameCandidate,
    Spelling,
    find_candidates,
    has_operator_or_keyword,
    resolve_candidates,
    spelling_of,
)
from saanphaen.engine.feel.parser import EMPTY_VOCABULARY, Vocabulary, parse, parse_tests
from saanphaen.engine.feel.tokens import Token, tokenize
from saanphaen.engine.feel.tree import Call, Context, For, ListLiteral, Name, Node, walk_nodes
from saanphaen.engine.feel.values import FeelType, Range, Value

KnownNames = frozenset[tuple[Spelling, str]]
Parse = Callable[[str, Sequence[Token], Vocabulary], Node]

_VALUE_BUILDING_NODES: Final = (Call, Context, For, ListLiteral)  # these can build values larger than the variables
_CONTAINER_TYPES: Final = frozenset({list, dict, Range})  # values that can be nested to any depth
_NO_KNOWN_NAMES: Final[KnownNames] = frozenset()
_MAX_CACHED_READINGS: Final = 64  # per text, which can parse differently depending on the names in scope


class CompiledExpression:
    """An expression ready to be evaluated, any number of times and by several threads."""

    __slots__ = (
        "_builds_values",
        "_candidates",
        "_checked_readings",
        "_closure",
        "_parse",
        "_readings",
        "_tokens",
        "_vocabulary",
        "like_functions",
        "may_read",
        "names",
        "text",
        "tree",
        "unknown_functions",
    )

    def __init__(self, text: str, vocabulary: Vocabulary, parse_: Parse) -> None:
        self.text = text
        self._parse = parse_
        self._tokens = tokenize(text)
        self._vocabulary = vocabulary
        self.tree, self._closure = self._parse_and_compile(vocabulary)
        self._builds_values = any(isinstance(node, _VALUE_BUILDING_NODES) for node in walk_nodes(self.tree))
        self._candidates: list[NameCandidate] = find_candidates(text, self._tokens)
        self._readings: dict[KnownNames, Closure] = {}
        self._checked_readings: dict[KnownNames, Closure] = {}
        try:
            external_names = free_names(self.tree)
            value_names = read_names(self.tree)
        except RecursionError as error:
            raise FeelSyntaxError("Expected less nesting", 1) from error
        #: The variables that the expression reads: names that neither the expression nor the language defines.
        self.names: frozenset[str] = external_names - BUILTINS.keys() - SPECIAL_FORMS
        #: Names that are read as values but are also names of built-in functions, as in `count > 5`.
        self.like_functions: frozenset[str] = value_names & BUILTINS.keys()
        compound_names = (
            variant for candidate in self._candidates if not candidate.is_member for variant in candidate.variants
        )
        #: Every variable that may be read in any scope. `a-b` is a variable if one has that name, else a subtraction.
        self.may_read: frozenset[str] = external_names.union(compound_names)
        callees = (node.function for node in walk_nodes(self.tree) if isinstance(node, Call))
        #: Called functions that only a variable or the host could define. These are usually spelling mistakes.
        self.unknown_functions: frozenset[str] = self.names & {node.name for node in callees if isinstance(node, Name)}

    @property
    def tested_for_null(self) -> frozenset[str]:
        """The variables and paths that the expression tests for null or gives a default. A cell's input is `?`."""
        return paths_tested_for_null(self.tree)

    @property
    def needing_value(self) -> frozenset[str]:
        """The variables and paths that are used in a way for which null is an error, and not tested for it."""
        return paths_needing_value(self.tree)

    @property
    def expectations(self) -> list[Expectation]:
        """What the expression takes for granted about its variables, such as that `amount` is a number."""
        return expectations_in(self.tree)

    def evaluate(
        self,
        variables: Mapping[str, object],
        *,
        now: dt.datetime,
        zone: dt.tzinfo,
        functions: HostFunctions | None = None,
        names_are_variables: bool = False,
    ) -> Any:
        """Evaluate the expression. `now` must be aware, and `zone` applies to `now()` and `today()`.

        With `names_are_variables`, a name that is read but not called is null if no such variable exists. For example,
        `count = null` is then true, although `count` is also a built-in function.

        Raises:
            FeelError: A limit is exceeded, or an `assert` fails.
        """
        closure = self._closure if not self._candidates else self._closure_for_variables(variables)
        scope: Scope = Evaluation(variables, now, zone, functions)
        if names_are_variables and self.like_functions:
            scope = scope.inner(dict.fromkeys(name for name in self.like_functions if name not in variables))
        return self._run(closure, scope)

    def evaluate_checked(self, evaluation: Evaluation) -> Any:
        """Evaluate the expression, with a `Fault` wherever an error affects the value. See `engine.feel.checked`.

        Raises:
            FeelError: A limit is exceeded, or an `assert` fails.
        """
        variables = evaluation.names
        known_names = resolve_candidates(self._candidates, variables) if self._candidates else _NO_KNOWN_NAMES
        closure = self._checked_readings.get(known_names)
        if closure is None:
            reading = self._parse_and_compile(self._vocabulary.with_names(known_names))[0] if known_names else self.tree
            try:
                closure = compile_checked(reading)
            except RecursionError as error:
                raise LimitReached("Expected less nesting, but the expression goes too deep") from error
            if len(self._checked_readings) < _MAX_CACHED_READINGS:
                self._checked_readings[known_names] = closure
        scope: Scope = evaluation
        if self.like_functions:
            absent = (name for name in self.like_functions if name not in variables)
            scope = scope.inner({name: missing_variable(scope, name) for name in absent})
        return self._run(closure, scope)

    def _run(self, closure: Closure, scope: Scope) -> Any:
        try:
            value = closure(scope)
        except RecursionError as error:
            raise LimitReached("Expected less nesting, but the expression goes too deep") from error
        if self._builds_values and type(value) in _CONTAINER_TYPES:
            check_size(value)
        return value

    def without_value(self, variables: Mapping[str, object]) -> list[tuple[str, int]]:
        """Return the variables that are read but missing or null, each with its first position (from 1).

        Such variables are the usual reason for a null condition, so callers name them when they reject one.
        """
        missing = []
        for name in self.names | self.like_functions:
            if variables.get(name) is None:
                spelling = spelling_of(name)
                texts = [token.text for token in self._tokens]
                starts = (
                    index for index in range(len(texts)) if tuple(texts[index : index + len(spelling)]) == spelling
                )
                first_index = next(starts, None)
                if first_index is not None:
                    missing.append((name, self._tokens[first_index].start + 1))
        return sorted(missing, key=lambda occurrence: occurrence[1])

    def _closure_for_variables(self, variables: Mapping[str, object]) -> Closure:
        """Return the closure for the text as it parses with the names of these variables in scope."""
        known_names = resolve_candidates(self._candidates, variables)
        if not known_names:
            return self._closure
        closure = self._readings.get(known_names)
        if closure is None:
            closure = self._parse_and_compile(self._vocabulary.with_names(known_names))[1]
            if len(self._readings) < _MAX_CACHED_READINGS:
                self._readings[known_names] = closure
        return closure

    def _parse_and_compile(self, vocabulary: Vocabulary) -> tuple[Node, Closure]:
        tree = self._parse(self.text, self._tokens, vocabulary)
        try:
            return tree, compile_tree(tree)
        except RecursionError as error:
            raise FeelSyntaxError("Expected less nesting", 1) from error


def compile_expression(
    text: str, names: Iterable[str] = (), types: Mapping[str, FeelType] | None = None
) -> CompiledExpression:
    """Compile a FEEL expression. The result is cached unless `names` or `types` are given.

    To get a value, call the result's `evaluate(variables, now=now, zone=zone)` with a timezone-aware `now`.

    Args:
        text: The expression, without the leading `=` used in diagrams.
        names: Variable names that contain operators or keywords. Other names are resolved during evaluation.
        types: Named types defined by the application.

    Raises:
        FeelSyntaxError: The text is not valid FEEL. This is a `FeelError`.
    """
    if names or types:
        return CompiledExpression(text, vocabulary_of(names, types), parse)
    return _cached_expression(text) if len(text) <= LONG_TEXT else _cached_long_expression(text)


def compile_unary_tests(
    text: str, names: Iterable[str] = (), types: Mapping[str, FeelType] | None = None
) -> CompiledExpression:
    """Compile the unary tests in a decision table cell, such as `< 5`. The tested value is the variable `?`.

    Raises:
        FeelSyntaxError: The text is not a valid list of unary tests. This is a `FeelError`.
    """
    if names or types:
        return CompiledExpression(text, vocabulary_of(names, types), parse_tests)
    return _cached_unary_tests(text) if len(text) <= LONG_TEXT else _cached_long_unary_tests(text)


@lru_cache(maxsize=CACHE_SIZE)
def _cached_expression(text: str) -> CompiledExpression:
    return CompiledExpression(text, EMPTY_VOCABULARY, parse)


@lru_cache(maxsize=CACHE_SIZE)
def _cached_unary_tests(text: str) -> CompiledExpression:
    return CompiledExpression(text, EMPTY_VOCABULARY, parse_tests)


_cached_long_expression = lru_cache(maxsize=LONG_TEXT_CACHE_SIZE)(_cached_expression.__wrapped__)
_cached_long_unary_tests = lru_cache(maxsize=LONG_TEXT_CACHE_SIZE)(_cached_unary_tests.__wrapped__)


def vocabulary_of(names: Iterable[str], types: Mapping[str, FeelType] | None) -> Vocabulary:
    """Build the parser's vocabulary from the types and the names that contain operators or keywords."""
    spellings = ((spelling_of(name), name) for name in names)
    return Vocabulary(frozenset(pair for pair in spellings if has_operator_or_keyword(pair[0])), types or {})


def check_size(value: Value) -> None:
    """Reject a value whose lists, contexts and ranges are too large or too deep to be stored.

    Raises:
        LimitReached: The value is too large or too deeply nested.
    """
    remaining = MAX_RESULT
    level = [value]
    for _ in range(MAX_NESTING):
        next_level: list[Value] = []
        for container in level:
            children = _list_children(container)
            remaining -= len(children) + sum(
                len(child) // CHARACTERS_PER_STEP for child in children if type(child) is str
            )
            if remaining < 0:
                raise LimitReached(f"Expected at most {MAX_RESULT} values, but the expression makes more")
            next_level.extend(child for child in children if type(child) in _CONTAINER_TYPES)
        if not next_level:
            return
        level = next_level
    raise LimitReached(f"Expected at most {MAX_NESTING} levels of nested lists and contexts, but there are more")


def _list_children(value: Value) -> list[Value]:
    if type(value) is dict:
        return [*value.keys(), *value.values()]
    return [value.start, value.end] if type(value) is Range else value
