"""Compiles FEEL names, function definitions and calls to closures.

A closure takes the scope of variables and returns the expression's value. `build` compiles a child node. Every scope
refers to the current evaluation, which counts steps towards a limit.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.free_names import SPECIAL_FORMS
from saanphaen.engine.feel.invocation import invoke, invoke_by_name
from saanphaen.engine.feel.signatures import coerce_to_type
from saanphaen.engine.feel.static_types import type_of_function
from saanphaen.engine.feel.tree import Node, step_cost
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Function, Value, kind_of

Build = Callable[[Node], Closure]


def compile_name(node: tree.Name, build: Build) -> Closure:  # noqa: ARG001 - all compilers have this signature
    """Compile a name, which gives its value in the innermost scope that has it, a built-in function, or null."""
    identifier = node.name
    builtin = BUILTINS.get(identifier)

    def evaluate(scope: Scope | None) -> Value:
        while scope is not None:
            if identifier in scope.names:
                return scope.names[identifier]
            scope = scope.outer
        return builtin

    return evaluate


def compile_function_definition(node: tree.FunctionLiteral, build: Build) -> Closure:
    """Compile a function definition, which captures the scope in which it is evaluated."""
    if node.body is None:
        return lambda _: None
    body = build(node.body)
    cost = step_cost(node.body)
    names = tuple(parameter for parameter, _ in node.parameters)
    kinds = tuple(kind for _, kind in node.parameters)
    typed = any(kind is not None for kind in kinds)
    function_type = type_of_function(node)

    def evaluate(scope: Scope) -> Function:
        def call_body(evaluation: Evaluation, values: list[Value]) -> Value:
            evaluation.spend(cost)
            if typed:
                coerced = _coerce_arguments(values, kinds)
                if coerced is None:
                    return None
                values = coerced
            return body(Scope(dict(zip(names, values, strict=True)), scope, evaluation))

        return Function(names, call_body, type=function_type)

    return evaluate


def _coerce_arguments(values: Sequence[Value], kinds: Sequence[FeelType | None]) -> list[Value] | None:
    arguments = []
    for value, kind in zip(values, kinds, strict=True):
        if kind is None:
            arguments.append(value)
            continue
        fits, coerced = coerce_to_type(value, kind)
        if not fits:
            return None
        arguments.append(coerced)
    return arguments


def compile_call(node: tree.Call, build: Build) -> Closure:
    """Compile a call, which gives null if the callee is not a function or the arguments do not match."""
    if isinstance(node.function, tree.Name):
        # The only special form is `is defined`, which needs its argument unevaluated.
        if node.function.name in SPECIAL_FORMS:
            return _is_defined(node, build)
        callee = function_named(node.function.name)
    else:
        callee = build(node.function)
    arguments = [build(argument) for argument in node.arguments]
    if node.names is not None:
        return _call_by_name(callee, arguments, node.names)
    if len(arguments) == 1:
        return _call_with_one_argument(callee, arguments[0])

    def evaluate(scope: Scope) -> Value:
        function = callee(scope)
        values = [argument(scope) for argument in arguments]
        return invoke(function, values, scope.evaluation)

    return evaluate


def _call_with_one_argument(callee: Closure, argument: Closure) -> Closure:
    def evaluate(scope: Scope) -> Value:
        function = callee(scope)
        if type(function) is Function and function.variadic:
            return function.call(scope.evaluation, [argument(scope)])
        return invoke(function, [argument(scope)], scope.evaluation)

    return evaluate


def _call_by_name(callee: Closure, arguments: list[Closure], names: tuple[str, ...]) -> Closure:
    if len(set(names)) < len(names):
        return lambda _: None

    def evaluate(scope: Scope) -> Value:
        function = callee(scope)
        values = {name: argument(scope) for name, argument in zip(names, arguments, strict=True)}
        return invoke_by_name(function, values, scope.evaluation)

    return evaluate


def function_named(function_name: str) -> Closure:
    """Compile a function lookup that skips other values, so that a form field `count` does not hide `count()`."""
    builtin = BUILTINS.get(function_name)

    def evaluate(scope: Scope | None) -> Value:
        start = scope
        while scope is not None:
            if function_name in scope.names:
                candidate = scope.names[function_name]
                if type(candidate) is Function:
                    return candidate
            scope = scope.outer
        host_functions = None if start is None else start.evaluation.functions
        if host_functions is not None and function_name in host_functions:
            return _wrap_host_function(host_functions[function_name])
        return builtin

    return evaluate


def _wrap_host_function(function: Callable[..., Any]) -> Function:
    """Wrap a Python function from the application as a FEEL function with positional arguments."""
    return Function((), lambda _, values: function(*values), variadic=True)


def _is_defined(node: tree.Call, build: Build) -> Closure:
    """Compile `is defined`, which checks that a name or a context member exists, even if its value is null."""
    if len(node.arguments) != 1:
        return lambda _: None
    argument = node.arguments[0]
    if isinstance(argument, tree.Name):
        return _has_name(argument.name)
    if isinstance(argument, tree.Path):
        base = build(argument.base)
        member = argument.name

        def has(scope: Scope) -> bool:
            value = base(scope)
            return member in value if kind_of(value) is FeelValueKind.CONTEXT else evaluate_path(scope) is not None

        evaluate_path = build(argument)
        return has
    value = build(argument)
    return lambda scope: value(scope) is not None


def _has_name(identifier: str) -> Closure:
    def evaluate(scope: Scope | None) -> bool:
        while scope is not None:
            if identifier in scope.names:
                return True
            scope = scope.outer
        return False

    return evaluate
