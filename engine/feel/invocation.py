"""Calls function values, for expressions and for built-in functions that take a function."""

from __future__ import annotations

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.values import Function, Value


def invoke(function: Value, arguments: list[Value], evaluation: Evaluation) -> Value:
    """Call a function with positional arguments.

    Return null if the value is not a function or the number of arguments is wrong.
    """
    if type(function) is not Function:
        return None
    if not function.variadic and len(arguments) != len(function.parameters):
        return None
    return function.call(evaluation, arguments)


def invoke_by_name(function: Value, arguments: dict[str, Value], evaluation: Evaluation) -> Value:
    """Call a function with named arguments.

    Return null if the value is not a function or the names do not match its parameters.
    """
    if type(function) is not Function:
        return None
    if function.by_name is not None:
        return function.by_name(evaluation, arguments)
    if len(arguments) != len(function.parameters) or any(name not in arguments for name in function.parameters):
        return None
    return function.call(evaluation, [arguments[name] for name in function.parameters])
