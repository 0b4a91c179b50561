"""Compiles the checked forms of function definitions and calls."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.feel import calls, tree
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.calls import Build
from saanphaen.engine.feel.checked.faults import (
    Cause,
    Fault,
    Interrupted,
    first_fault,
    is_null,
    label,
    missing,
    new_fault,
    path_text,
    unusable,
    without_fault,
)
from saanphaen.engine.feel.checked.operators import NULL, is_foreign_to, tests_for_null
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.free_names import SPECIAL_FORMS
from saanphaen.engine.feel.invocation import invoke, invoke_by_name
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.static_types import type_of_function
from saanphaen.engine.feel.values import FeelValueKind, Function, Value, kind_of

# These functions do not read the items or members that they move or count, so a fault among them has no effect yet.
_REARRANGING: Final = frozenset(
    {
        *("count", "is empty", "append", "concatenate", "insert before", "remove", "reverse", "sublist"),
        *("partition", "get value", "get entries", "context put", "context merge"),
    }
)
_MAY_GIVE_NULL: Final = frozenset({"assert", "fromAi"})
_SEARCHING: Final = frozenset({"list contains", "index of"})
_DECIDING_ITEM: Final = {"any": True, "all": False}
_COUNTING: Final = frozenset({"count", "is empty"})


def compile_function_definition(node: tree.FunctionLiteral, build: Build) -> Closure:
    """Compile a function definition. A fault passes as an argument, because the body may test it for null."""
    if node.body is None:
        return lambda scope: new_fault(scope, Cause.CALCULATION, "an external function cannot be called")
    body = build(node.body)
    cost = tree.step_cost(node.body)
    names = tuple(name for name, _ in node.parameters)
    function_type = type_of_function(node)

    def evaluate(scope: Scope) -> Function:
        def call(evaluation: Evaluation, values: list[Value]) -> Value:
            evaluation.spend(cost)
            arguments = dict(zip(names, values, strict=True))
            for name, kind in node.parameters:
                if kind is not None and not first_fault(scope, arguments[name]):
                    fits, coerced = coerce_to_type(arguments[name], kind)
                    if not fits:
                        return unusable(scope, "the function", ((tree.Name(name), arguments[name]),))
                    arguments[name] = coerced
            return body(Scope(arguments, scope, evaluation))

        return Function(names, call, type=function_type)

    return evaluate


def compile_call(node: tree.Call, build: Build) -> Closure:
    """Compile a call."""
    name = node.function.name if isinstance(node.function, tree.Name) else ""
    if name in SPECIAL_FORMS:
        return _compile_is_defined(node, build)
    callee = calls.function_named(name) if name else build(node.function)
    arguments = [build(argument) for argument in node.arguments]
    builtin = BUILTINS.get(name)

    def evaluate(scope: Scope) -> Value:
        function = callee(scope)
        values = [argument(scope) for argument in arguments]
        if type(function) is not Function:
            fault = function if type(function) is Fault else None
            return fault or new_fault(scope, Cause.MISSING, f"{label(node.function)} is not a function")
        if function.variadic:  # Only built-in functions and the application's are variadic.
            return _call_library(node, name if function is builtin else "", function, values, scope)
        if len(values) != len(function.parameters) or (node.names and {*node.names} != {*function.parameters}):
            return new_fault(scope, Cause.WRONG_TYPE, f"the arguments of {label(node.function)} do not fit")
        return _invoke(node, function, values, scope)

    return evaluate


def _invoke(node: tree.Call, function: Function, values: list[Value], scope: Scope) -> Value:
    if node.names is None:
        return invoke(function, values, scope.evaluation)
    arguments = dict(zip(node.names, values, strict=True))
    return invoke_by_name(function, arguments, scope.evaluation) if len(arguments) == len(values) else None


def _call_library(node: tree.Call, name: str, function: Function, values: list[Value], scope: Scope) -> Value:
    """Call a function that knows nothing of faults. `name` is empty unless the function is built in."""
    if name == "get or else" and len(values) == len(function.parameters):
        value, default = reversed(values) if node.names == ("default", "value") else values
        return default if is_null(value) else value
    if name and is_null_test(node):
        values = [None if is_null(value) else value for value in values]
    if name in _REARRANGING:
        fault = next((value for value in values if type(value) is Fault), None)
    else:
        fault = first_fault(scope, *values)
    if fault is not None and name in _DECIDING_ITEM:
        items = values[0] if len(values) == 1 and type(values[0]) is list else values
        if _invoke(node, function, [[*map(without_fault, items)]], scope) is _DECIDING_ITEM[name]:
            return _DECIDING_ITEM[name]
    if fault is not None and not fault.is_null:
        return fault
    try:
        result = _invoke(node, function, [_as_argument(value) for value in values], scope)
    except Interrupted as interrupted:
        return interrupted.fault.swallowed()
    return _check_result(node, name, values, result, scope) if fault is None else fault.for_result(result)


def _check_result(node: tree.Call, name: str, values: list[Value], result: Value, scope: Scope) -> Value:
    """Return a function's result, or a fault if it has none or has overlooked a wrong type."""
    if result is None and name == "get value":
        return _absent_member(node, values, scope)
    may_be_null = name in _MAY_GIVE_NULL or (name == "from json" and values in ([None], ["null"]))
    hides_wrong_type = not is_null_test(node) and _hides_wrong_type(node, name, values, result)
    if (result is None and not may_be_null) or hides_wrong_type:
        return unusable(scope, label(node.function), zip(node.arguments, values, strict=True)).for_result(result)
    return result


def is_null_test(node: tree.Call) -> bool:
    """Return whether a call tests for null or gives a default. Other tools' `empty x` becomes such a call."""
    match node:
        case tree.Call(tree.Name("get or else" | "is defined")):
            return True
        case tree.Call(tree.Name("is"), arguments):
            return NULL in arguments
        case tree.Call(tree.Name("list contains"), arguments):
            return tests_for_null(arguments)
    return False


def _hides_wrong_type(node: tree.Call, name: str, values: list[Value], result: Value) -> bool:
    """Return whether a function has answered only because FEEL counts or searches values of any type."""
    if name in _COUNTING:
        return kind_of(values[0]) is not FeelValueKind.LIST
    if name in _SEARCHING and result is not True:
        arguments = list(zip(node.arguments, values, strict=True))
        is_list_first = kind_of(values[0]) is FeelValueKind.LIST
        (list_node, options), (_, wanted) = arguments if is_list_first else reversed(arguments)
        return is_foreign_to(list_node, options if kind_of(options) is FeelValueKind.LIST else [options], wanted)
    return False


def _absent_member(node: tree.Call, values: list[Value], scope: Scope) -> Value:
    """Return null if `get value` has read a member that is null, and otherwise the fault."""
    if len(values) != len(BUILTINS["get value"].parameters):
        return unusable(scope, "`get value`", zip(node.arguments, values, strict=True))
    member, keys = reversed(values) if kind_of(values[1]) is FeelValueKind.CONTEXT else values
    for key in keys if kind_of(keys) is FeelValueKind.LIST else [keys]:
        if member is None or type(member) is Fault:
            break
        if kind_of(member) is not FeelValueKind.CONTEXT or not isinstance(key, str):
            return unusable(scope, "`get value`", zip(node.arguments, values, strict=True))
        if key not in member:
            is_written = tree.Literal(key) in node.arguments  # A computed key may be personal data.
            wanted = f"`{key}`" if is_written else f"named by {label(node.arguments[1])}"
            path = f"{path_text(node.arguments[0])}.{key}"
            return missing(scope, key, path, f"the member {wanted} of {label(node.arguments[0])}")
        member = member[key]
    return member if type(member) is Fault else None


def _as_argument(value: Value) -> Value:
    """Prepare a value for a library function. A function such as the order of `sort` interrupts it with a fault."""
    if type(value) is not Function or value.variadic:
        return without_fault(value)

    def call(evaluation: Evaluation, values: list[Value]) -> Value:
        result = value.call(evaluation, values)
        if type(result) is Fault:
            raise Interrupted(result)
        return result

    return Function(value.parameters, call, type=value.type)


def _compile_is_defined(node: tree.Call, build: Build) -> Closure:
    def build_tolerant(part: tree.Node) -> Closure:
        closure = build(part)

        def evaluate_part(scope: Scope) -> Value:
            value = closure(scope)
            if type(value) is Fault and not value.is_null:
                raise Interrupted(value)
            return without_fault(value)

        return evaluate_part

    is_defined = calls.compile_call(node, build_tolerant)

    def evaluate(scope: Scope) -> Value:
        try:
            return is_defined(scope)
        except Interrupted as interrupted:
            return interrupted.fault

    return evaluate
