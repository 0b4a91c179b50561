"""Compiles FEEL expressions and caches them by their text."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Any, Final

from engine.feel.builtins import BUILTINS
from engine.feel.compiler import compile_tree
from engine.feel.environment import Closure, HostFunctions, Run, Scope
from engine.feel.errors import FeelSyntaxError, LimitReached
from engine.feel.free_names import FORMS, free_names, read_names
from engine.feel.limits import CACHED, LONG_CACHED, LONG_TEXT, MAX_NESTING, MAX_RESULT, TEXT_A_STEP
from engine.feel.names import Candidate, Spelling, candidates, is_special, known_among, spelling_of
from engine.feel.parser import NOTHING, Vocabulary, parse, parse_tests
from engine.feel.tokens import Token, tokenize
from engine.feel.tree import Call, Context, For, ListOf, Name, Node, parts_of
from engine.feel.values import FeelType, Range, Value

Known = frozenset[tuple[Spelling, str]]
Parse = Callable[[str, Sequence[Token], Vocabulary], Node]

_MAKERS: Final = (Call, Context, For, ListOf)  # these can build values larger than the variables
_HOLDING: Final = frozenset({list, dict, Range})  # values that can be nested to any depth
_READINGS: Final = 64  # per text, which can parse differently depending on the names in scope


class CompiledExpression:
    """An expression ready to be evaluated, any number of times and by several threads."""

    __slots__ = (
        "_candidates",
        "_closure",
        "_makes",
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
        self.tree, self._closure = self._read(vocabulary)
        self._makes = any(isinstance(node, _MAKERS) for node in parts_of(self.tree))
        self._candidates: list[Candidate] = candidates(text, self._tokens)
        self._readings: dict[Known, Closure] = {}
        try:
            external_names = free_names(self.tree)
            value_names = read_names(self.tree)
        except RecursionError as error:
            raise FeelSyntaxError("Expected less nesting", 1) from error
        #: The variables that the expression reads: names that neither the expression nor the language defines.
        self.names: frozenset[str] = external_names - BUILTINS.keys() - FORMS
        #: Names that are read as values but are also names of built-in functions, as in `count > 5`.
        self.like_functions: frozenset[str] = value_names & BUILTINS.keys()
        compound_names = (
            variant for candidate in self._candidates if not candidate.is_member for variant in candidate.written
        )
        #: Every variable that may be read in any scope. `a-b` is a variable if one has that name, else a subtraction.
        self.may_read: frozenset[str] = external_names.union(compound_names)
        callees = (node.function for node in parts_of(self.tree) if isinstance(node, Call))
        #: Called functions that only a variable or the host could define. These are usually spelling mistakes.
        self.unknown_functions: frozenset[str] = self.names & {node.name for node in callees if isinstance(node, Name)}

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
        closure = self._closure if not self._candidates else self._reading(variables)
        scope: Scope = Run(variables, now, zone, functions)
        if names_are_variables and self.like_functions:
            scope = scope.inner(dict.fromkeys(name for name in self.like_functions if name not in variables))
        try:
            value = closure(scope)
        except RecursionError as error:
            raise LimitReached("Expected less nesting, but the expression goes too deep") from error
        if self._makes and type(value) in _HOLDING:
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

    def _reading(self, variables: Mapping[str, object]) -> Closure:
        """Return the closure for the text as it parses with the names of these variables in scope."""
        known_names = known_among(self._candidates, variables)
        if not known_names:
            return self._closure
        closure = self._readings.get(known_names)
        if closure is None:
            closure = self._read(self._vocabulary.with_names(known_names))[1]
            if len(self._readings) < _READINGS:
                self._readings[known_names] = closure
        return closure

    def _read(self, vocabulary: Vocabulary) -> tuple[Node, Closure]:
        tree = self._parse(self.text, self._tokens, vocabulary)
        try:
            return tree, compile_tree(tree)
        except RecursionError as error:
            raise FeelSyntaxError("Expected less nesting", 1) from error


def compile_expression(
    text: str, names: Iterable[str] = (), types: Mapping[str, FeelType] | None = None
) -> CompiledExpression:
    """Compile a FEEL expression. The result is cached unless `names` or `types` are given.

    Args:
        text: The expression, without the leading `=` used in diagrams.
        names: Variable names that contain operators or keywords. Other names are resolved during evaluation.
        types: Named types defined by the application.

    Raises:
        FeelSyntaxError: The text is not valid FEEL. This is a `FeelError`.
    """
    if names or types:
        return CompiledExpression(text, vocabulary_of(names, types), parse)
    return _expression(text) if len(text) <= LONG_TEXT else _long_expression(text)


def compile_unary_tests(
    text: str, names: Iterable[str] = (), types: Mapping[str, FeelType] | None = None
) -> CompiledExpression:
    """Compile the unary tests in a decision table cell, such as `< 5`. The tested value is the variable `?`.

    Raises:
        FeelSyntaxError: The text is not a valid list of unary tests. This is a `FeelError`.
    """
    if names or types:
        return CompiledExpression(text, vocabulary_of(names, types), parse_tests)
    return _tests(text) if len(text) <= LONG_TEXT else _long_tests(text)


@lru_cache(maxsize=CACHED)
def _expression(text: str) -> CompiledExpression:
    return CompiledExpression(text, NOTHING, parse)


@lru_cache(maxsize=CACHED)
def _tests(text: str) -> CompiledExpression:
    return CompiledExpression(text, NOTHING, parse_tests)


_long_expression = lru_cache(maxsize=LONG_CACHED)(_expression.__wrapped__)
_long_tests = lru_cache(maxsize=LONG_CACHED)(_tests.__wrapped__)


def vocabulary_of(names: Iterable[str], types: Mapping[str, FeelType] | None) -> Vocabulary:
    """Build the parser's vocabulary from the types and the names that contain operators or keywords."""
    spellings = ((spelling_of(name), name) for name in names)
    return Vocabulary(frozenset(pair for pair in spellings if is_special(pair[0])), types or {})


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
            children = _within(container)
            remaining -= len(children) + sum(len(child) // TEXT_A_STEP for child in children if type(child) is str)
            if remaining < 0:
                raise LimitReached(f"Expected at most {MAX_RESULT} values, but the expression makes more")
            next_level.extend(child for child in children if type(child) in _HOLDING)
        if not next_level:
            return
        level = next_level
    raise LimitReached(f"Expected at most {MAX_NESTING} lists and contexts within each other, but there are more")


def _within(value: Value) -> list[Value]:
    if type(value) is dict:
        return [*value.keys(), *value.values()]
    return [value.start, value.end] if type(value) is Range else value
