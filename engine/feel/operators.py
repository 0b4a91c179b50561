"""Compiles FEEL operators: arithmetic, comparison, logic, `between`, `in` and `instance of`.

Each becomes a closure that takes the scope of variables and returns a value. `build` compiles a child node. A unary
test is a condition with an implicit input, such as `< 5`, and can refer to that input as `?`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from saanphaen.engine.feel import numeric, temporal, types
from saanphaen.engine.feel.comparison import ORDER_OPERATORS, compare, contains, equal, logical_and
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.errors import LimitReached
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP, MAX_STRING
from saanphaen.engine.feel.numeric import is_number
from saanphaen.engine.feel.tree import (
    Between,
    Chain,
    Comparison,
    Conjunction,
    Disjunction,
    In,
    InstanceOf,
    Literal,
    Name,
    Negation,
    Node,
    RangeLiteral,
    Tests,
    UnaryRange,
    mentions,
)
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, kind_of

Build = Callable[[Node], Closure]
TEST_INPUT_NAME: Final = "?"


def compile_chain(node: Chain, build: Build) -> Closure:
    """Compile `a + b - c`, evaluated from left to right.

    The result is null if an operand is null or has a type that its operator does not support.
    """
    first = build(node.first)
    steps = [(OPERATIONS[symbol], build(operand)) for symbol, operand in node.rest]
    if len(steps) == 1:
        operation, right = steps[0]
        return lambda scope: operation(first(scope), right(scope), scope)

    def evaluate(scope: Scope) -> Value:
        value = first(scope)
        for operation, operand in steps:
            value = operation(value, operand(scope), scope)
        return value

    return evaluate


def compile_negation(node: Negation, build: Build) -> Closure:
    """Compile the negation of a number or duration."""
    operand = build(node.operand)

    def evaluate(scope: Scope) -> Value:
        value = operand(scope)
        try:
            return numeric.negate(value) if is_number(value) else temporal.negate(value)
        except numeric.ARITHMETIC_ERRORS:
            return None

    return evaluate


def compile_comparison(node: Comparison, build: Build) -> Closure:
    """Compile a comparison. `=` and `!=` apply to all values, the other operators to ordered ones."""
    if node.sign in ("=", "!="):
        return _compile_equality(node, build)
    symbol = node.sign
    left = build(node.left)
    right = build(node.right)
    order = ORDER_OPERATORS[symbol]

    def evaluate(scope: Scope) -> bool | None:
        a = left(scope)
        b = right(scope)
        if type(a) is int and type(b) is int:
            return order(a, b)
        return compare(symbol, a, b)

    return evaluate


def compile_and(node: Conjunction, build: Build) -> Closure:
    """Compile `and`: false if any operand is false, true if all are true, and otherwise null."""
    return _combine_logical([build(part) for part in node.parts], deciding=False)


def compile_or(node: Disjunction, build: Build) -> Closure:
    """Compile `or`: true if any operand is true, false if all are false, and otherwise null."""
    return _combine_logical([build(part) for part in node.parts], deciding=True)


def compile_between(node: Between, build: Build) -> Closure:
    """Compile `value between low and high`, which includes both bounds."""
    value = build(node.value)
    low = build(node.low)
    high = build(node.high)

    def evaluate(scope: Scope) -> Value:
        operand = value(scope)
        return logical_and(compare(">=", operand, low(scope)), compare("<=", operand, high(scope)))

    return evaluate


def compile_instance_of(node: InstanceOf, build: Build) -> Closure:
    """Compile `value instance of type`."""
    value = build(node.value)
    expected_type = node.type
    return lambda scope: types.is_instance(value(scope), expected_type)


def compile_unary_range(node: UnaryRange, build: Build) -> Closure:
    """Compile a comparison such as `(< 5)` into a range value."""
    end = build(node.end)
    symbol = node.sign
    if isinstance(node.end, Literal):
        constant = _range_from_comparison(symbol, node.end.value)
        return lambda _: constant
    return lambda scope: _range_from_comparison(symbol, end(scope))


def _range_from_comparison(symbol: str, endpoint: Value) -> Range:
    if symbol in ("<", "<="):
        return Range(None, endpoint, start_included=False, end_included=symbol == "<=", sign=symbol)
    if symbol in (">", ">="):
        return Range(endpoint, None, start_included=symbol == ">=", end_included=False, sign=symbol)
    return Range(endpoint, endpoint, start_included=symbol == "=", end_included=symbol == "=", sign=symbol)


def compile_in(node: In, build: Build) -> Closure:
    """Compile `value in tests`, which is true if the value passes any of the tests."""
    value = build(node.value)
    tests = [_compile_test(test, build) for test in node.tests]

    def evaluate(scope: Scope) -> Value:
        operand = value(scope)
        return _passes_any(tests, operand, scope.inner({TEST_INPUT_NAME: operand}))

    return evaluate


def compile_cell(node: Tests, build: Build) -> Closure:
    """Compile the unary tests of a decision table cell. The scope provides the input as `?`."""
    tests = [_compile_cell_test(test, build) for test in node.tests]
    if not tests:
        return lambda _: True
    get_input = build(Name(TEST_INPUT_NAME))
    if len(tests) == 1 and not node.negated:
        (only_test,) = tests
        return lambda scope: only_test(get_input(scope), scope)
    if node.negated:
        return lambda scope: _logical_not(_passes_any(tests, get_input(scope), scope))
    return lambda scope: _passes_any(tests, get_input(scope), scope)


# -- arithmetic -------------------------------------------------------------------------------------------------------


def _add(a: Value, b: Value, scope: Scope) -> Value:
    if type(a) is int and type(b) is int:
        return numeric.rounded(a + b)
    if isinstance(a, str) and isinstance(b, str):
        if len(a) + len(b) > MAX_STRING:
            raise LimitReached(f"Expected a text of at most {MAX_STRING} characters, but the expression makes more")
        scope.evaluation.spend((len(a) + len(b)) // CHARACTERS_PER_STEP)
        return a + b
    return _calculate(numeric.add, temporal.add, a, b)


def _calculate(
    numeric_operation: Callable[..., Value], temporal_operation: Callable[..., Value], a: Value, b: Value
) -> Value:
    if a is None or b is None:
        return None
    try:
        if is_number(a) and is_number(b):
            return numeric_operation(a, b)
        return temporal_operation(a, b)
    except numeric.ARITHMETIC_ERRORS:
        return None


def _subtract(a: Value, b: Value, _: Scope) -> Value:
    return _calculate(numeric.subtract, temporal.subtract, a, b)


def _multiply(a: Value, b: Value, _: Scope) -> Value:
    return _calculate(numeric.multiply, temporal.multiply, a, b)


def _divide(a: Value, b: Value, _: Scope) -> Value:
    return _calculate(numeric.divide, temporal.divide, a, b)


def _power(a: Value, b: Value, _: Scope) -> Value:
    return _calculate(numeric.power, _undefined_operation, a, b)


def _undefined_operation(_: Value, __: Value) -> None:
    return None


OPERATIONS: Final[dict[str, Callable[[Value, Value, Scope], Value]]] = {
    "+": _add,
    "-": _subtract,
    "*": _multiply,
    "/": _divide,
    "**": _power,
}


# -- equality and logic -----------------------------------------------------------------------------------------------


def _compile_equality(node: Comparison, build: Build) -> Closure:
    left = build(node.left)
    right = build(node.right)
    if node.sign == "!=":
        return lambda scope: _logical_not(equal(left(scope), right(scope), scope.evaluation))
    if isinstance(node.right, Literal) and type(node.right.value) in (str, int, bool):
        return _compile_constant_equality(left, node.right.value)

    return lambda scope: equal(left(scope), right(scope), scope.evaluation)


def _compile_constant_equality(left: Closure, constant: Any) -> Closure:
    """Compile a fast path for the commonest condition: equality with a string, integer or Boolean."""
    kind = type(constant)

    def evaluate(scope: Scope) -> bool | None:
        value = left(scope)
        if type(value) is kind:
            return bool(value == constant)
        return False if value is None else equal(value, constant, scope.evaluation)

    return evaluate


def _logical_not(value: bool | None) -> bool | None:  # noqa: FBT001 - an operand, not a flag
    return None if value is None else not value


def _combine_logical(operands: list[Closure], *, deciding: bool) -> Closure:
    """Combine operands in three-valued logic, stopping at the first that equals `deciding`."""
    default_result = not deciding

    def evaluate(scope: Scope) -> bool | None:
        all_known = True
        for operand in operands:
            value = operand(scope)
            if value is deciding:
                return not default_result
            if value is not default_result:
                all_known = False
        return default_result if all_known else None

    return evaluate


# -- unary tests ------------------------------------------------------------------------------------------------------

Test = Callable[[Value, Scope], bool | None]


def _compile_test(node: Node, build: Build) -> Test:
    closure = build(node)
    if mentions(node, TEST_INPUT_NAME):
        return lambda _, scope: closure(scope) is True
    if isinstance(node, Literal) and type(node.value) in (str, int, bool):
        return _compile_constant_test(node.value)
    return lambda value, scope: passes_test(closure(scope), value, scope.evaluation)


def _compile_constant_test(constant: Any) -> Test:
    """Compile a fast path for the commonest test: equality with a string, integer or Boolean."""
    kind = type(constant)

    def evaluate(value: Value, scope: Scope) -> bool | None:
        return value == constant if type(value) is kind else passes_test(constant, value, scope.evaluation)

    return evaluate


def _compile_cell_test(node: Node, build: Build) -> Test:
    """Compile a test in a cell, which can also be a condition that ignores the input and passes if true."""
    test = _compile_test(node, build)
    closure = build(node)
    if isinstance(node, RangeLiteral | UnaryRange) or (isinstance(node, Literal) and node.value is not True):
        return test

    def evaluate(value: Value, scope: Scope) -> bool | None:
        if value is None and isinstance(node, Literal):  # An empty input does not equal `true`.
            return False
        if type(value) is not bool and closure(scope) is True:
            return True
        return test(value, scope)

    return evaluate


def passes_test(expected: Value, value: Value, evaluation: Evaluation) -> bool | None:
    """Return whether a value matches the result of a unary test: a range, a value or a list of these."""
    if isinstance(expected, Range):
        return contains(expected, value, evaluation)
    if kind_of(expected) is FeelValueKind.LIST:
        evaluation.spend(len(expected))
        if kind_of(value) is FeelValueKind.LIST and equal(expected, value, evaluation):
            return True
        return any(
            passes_test(option, value, evaluation)
            if kind_of(option) is FeelValueKind.RANGE
            else equal(option, value, evaluation)
            for option in expected
        )
    return equal(expected, value, evaluation)


def _passes_any(tests: list[Test], value: Value, scope: Scope) -> bool | None:
    all_known = True
    for test in tests:
        passed = test(value, scope)
        if passed:
            return True
        all_known = all_known and passed is not None
    return False if all_known else None
