"""Compiles the checked forms of arithmetic, comparisons, logic and unary tests."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from saanphaen.engine.feel import tree, types
from saanphaen.engine.feel.checked.faults import (
    Cause,
    Fault,
    first_fault,
    is_null,
    label,
    new_fault,
    unusable,
    without_fault,
)
from saanphaen.engine.feel.comparison import compare, equal, logical_and
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.free_names import read_names
from saanphaen.engine.feel.numeric import is_number
from saanphaen.engine.feel.operators import OPERATIONS, TEST_INPUT_NAME, Build, passes_test
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, kind_of

NULL = tree.Literal(None)
# A checked unary test takes the tested value and gives true, false or a fault.
_Test = Callable[[Value, Scope], Value]


def compile_chain(node: tree.Chain, build: Build) -> Closure:
    """Compile `a + b - c`."""
    first = build(node.first)
    steps = [(symbol, OPERATIONS[symbol], operand, build(operand)) for symbol, operand in node.rest]

    def evaluate(scope: Scope) -> Value:
        left = first(scope)
        for position, (symbol, operation, right_node, closure) in enumerate(steps):
            right = closure(scope)
            if type(left) is Fault or type(right) is Fault:
                return left if type(left) is Fault else right
            result = operation(left, right, scope)
            if result is None:
                if symbol == "/" and is_number(left) and is_number(right) and right == 0:
                    return new_fault(scope, Cause.CALCULATION, f"`/` divides by {label(right_node)}, which is zero")
                left_node = tree.Chain(node.first, node.rest[:position]) if position else node.first
                return unusable(scope, f"`{symbol}`", ((left_node, left), (right_node, right)))
            left = result
        return left

    return evaluate


def compile_comparison(node: tree.Comparison, build: Build) -> Closure:
    """Compile a comparison. One with the literal `null` is a test for null."""
    sign = node.sign
    is_equality = sign in ("=", "!=")
    if is_equality and NULL in (node.left, node.right):
        return _compile_null_test(build(node.left if node.right == NULL else node.right), wants_null=sign == "=")
    left = build(node.left)
    right = build(node.right)

    def evaluate(scope: Scope) -> Value:
        a = left(scope)
        b = right(scope)
        if fault := first_fault(scope, a, b):
            return fault.swallowed() if is_equality else fault
        result = equal(a, b, scope.evaluation) if is_equality else compare(sign, a, b)
        if result is None or (is_equality and not result and _differ_in_type(a, b)):
            return unusable(scope, f"`{sign}`", ((node.left, a), (node.right, b))).for_result(result)
        return not result if sign == "!=" else result

    return evaluate


def _differ_in_type(a: Value, b: Value) -> bool:
    """Return whether two values, or their items or members, have different types, like `[9]` and `["9"]`."""
    if type(a) is list and type(b) is list:
        return len(a) == len(b) and any(map(_differ_in_type, a, b))
    if type(a) is dict and type(b) is dict:
        return a.keys() == b.keys() and any(_differ_in_type(member, b[name]) for name, member in a.items())
    return a is not None and b is not None and kind_of(a) is not kind_of(b)


def _compile_null_test(operand: Closure, *, wants_null: bool) -> Closure:
    def evaluate(scope: Scope) -> Value:
        value = operand(scope)
        return value if type(value) is Fault and not value.is_null else is_null(value) is wants_null

    return evaluate


def compile_between(node: tree.Between, build: Build) -> Closure:
    """Compile `value between low and high`."""
    parts = (node.value, node.low, node.high)
    closures = [build(part) for part in parts]

    def evaluate(scope: Scope) -> Value:
        operands = [closure(scope) for closure in closures]
        value, low, high = map(without_fault, operands)
        result = logical_and(compare(">=", value, low), compare("<=", value, high))
        if result is not None:  # One bound has excluded the value, whatever the other is.
            return result
        return first_fault(scope, *operands) or unusable(scope, "`between`", zip(parts, operands, strict=True))

    return evaluate


def compile_instance_of(node: tree.InstanceOf, build: Build) -> Closure:
    """Compile `value instance of type`, which also tests for null."""
    operand = build(node.value)

    def evaluate(scope: Scope) -> Value:
        value = operand(scope)
        if type(value) is Fault:
            return types.is_instance(None, node.type) if value.is_null else value
        has_inner_types = node.type.inner or node.type.members
        return (has_inner_types and first_fault(scope, value)) or types.is_instance(value, node.type)

    return evaluate


def compile_logic(node: tree.Conjunction | tree.Disjunction, build: Build) -> Closure:
    """Compile `and` or `or`."""
    operands = [(part, build(part)) for part in node.parts]
    deciding = isinstance(node, tree.Disjunction)
    operation = "`or`" if deciding else "`and`"
    return lambda scope: combine(
        ((part, operand(scope)) for part, operand in operands), scope, operation, deciding=deciding
    )


def combine(outcomes: Iterable[tuple[Node, Value]], scope: Scope, operation: str, *, deciding: bool) -> Value:
    """Return `deciding` as soon as an outcome has that value. Otherwise, an outcome that is no Boolean is a fault."""
    fault = None
    for node, outcome in outcomes:
        if outcome is deciding:
            return deciding
        if type(outcome) is not bool and (fault is None or fault.is_null):
            found = outcome if type(outcome) is Fault else unusable(scope, operation, ((node, outcome),))
            fault = found if fault is None or not found.is_null else fault
    return fault or not deciding


# -- unary tests ------------------------------------------------------------------------------------------------------


def tests_for_null(tests: Iterable[Node]) -> bool:
    """Return whether one of some unary tests is `null`, or a list literal that contains it."""
    return any(test == NULL or (isinstance(test, tree.ListLiteral) and NULL in test.items) for test in tests)


def compile_in(node: tree.In, build: Build) -> Closure:
    """Compile `value in tests`."""
    operand = build(node.value)
    tests = [_compile_test(test, node.value, build) for test in node.tests]
    handles_null = tests_for_null(node.tests)

    def evaluate(scope: Scope) -> Value:
        value = operand(scope)
        if handles_null and is_null(value):
            return True
        if fault := first_fault(scope, value):
            return fault.swallowed()
        return _passes_any(tests, value, scope.inner({TEST_INPUT_NAME: value}))

    return evaluate


def compile_cell(node: tree.Tests, build: Build) -> Closure:
    """Compile the unary tests of a decision table's cell. The scope provides the input as `?`."""
    subject = tree.Name(TEST_INPUT_NAME)
    get_input = build(subject)
    tests = [_compile_test(test, subject, build, may_be_condition=True) for test in node.tests]

    def evaluate(scope: Scope) -> Value:
        if not tests:
            return True
        passed = _passes_any(tests, get_input(scope), scope)
        return not passed if node.negated and type(passed) is bool else passed

    return evaluate


def _compile_test(node: Node, subject: Node, build: Build, *, may_be_condition: bool = False) -> _Test:
    closure = build(node)
    reads_input = tree.mentions(node, TEST_INPUT_NAME)

    def test(value: Value, scope: Scope) -> Value:
        expected = closure(scope)
        if reads_input:
            return expected if type(expected) is Fault else expected is True
        if fault := first_fault(scope, value, expected):
            return fault
        is_condition = may_be_condition and type(expected) is bool and not isinstance(node, tree.Literal)
        if is_condition and type(value) is not bool:
            return expected  # A cell such as `limit > 5` ignores its input.
        passed = passes_test(expected, value, scope.evaluation)
        if passed is None or (not passed and is_foreign_to(node, expected, value)):
            operands = [(subject, value), (node, expected)]
            if isinstance(expected, Range) and isinstance(node, tree.RangeLiteral):
                operands[1:] = ((node.start, expected.start), (node.end, expected.end))
            elif isinstance(expected, Range):
                operands[1] = (node, expected.start if expected.end is None else expected.end)
            return unusable(scope, "the test", operands).for_result(passed)
        return passed

    return test


def is_foreign_to(node: Node, options: Value, value: Value) -> bool:
    """Return whether `options` is a list in which a search for a value may have failed only because of its type.

    A list of constants may mix types on purpose, as in `["none", 0]`. In any other list, every item must fit.
    """
    if kind_of(options) is not FeelValueKind.LIST:
        return False
    kinds = {
        kind_of(option.start if option.end is None else option.end) if type(option) is Range else kind_of(option)
        for option in options
    } - {FeelValueKind.NULL}
    if value is None:
        return any(type(option) is Range for option in options)
    if kind_of(value) not in kinds:
        return bool(kinds)
    return len(kinds) > 1 and bool(read_names(node))


def _passes_any(tests: list[_Test], value: Value, scope: Scope) -> Value:
    fault = None
    for test in tests:
        passed = test(value, scope)
        if passed is True:
            return True
        if fault is None and passed is not False:
            fault = passed
    return fault or False
