"""Signatures of built-in functions, with the implicit argument conversions of DMN 1.5.

A parameter is written `name: type`. Use `name: type | type` for alternatives, `name?: type` if it is optional, `name:
type | Null` if it accepts null, and `*name: type` for any number of values. A call whose arguments do not match gives
null.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, TypeVar

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP
from saanphaen.engine.feel.numeric import ARITHMETIC_ERRORS
from saanphaen.engine.feel.temporal import as_date_time
from saanphaen.engine.feel.types import conforms
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Function, Value, kind_of

F = TypeVar("F", bound=Callable[..., Value])

_TYPE_MISMATCH: Final = object()
_KINDS: Final = {kind.value: kind for kind in FeelValueKind}
_ANY: Final = frozenset(FeelValueKind)


@dataclass(frozen=True, slots=True)
class Parameter:
    """A parameter and the kinds of value that it accepts. `is_variadic` means any number of values."""

    name: str
    kinds: frozenset[FeelValueKind]
    optional: bool = False
    is_variadic: bool = False

    def coerce(self, value: Value) -> Value:
        """Convert a value of another kind for this parameter, or return `_TYPE_MISMATCH` if that is impossible."""
        kind = kind_of(value)
        if kind is FeelValueKind.LIST and len(value) == 1 and kind_of(value[0]) in self.kinds:
            return value[0]
        if kind is FeelValueKind.DATE and FeelValueKind.DATE_TIME in self.kinds:
            return as_date_time(value)
        if FeelValueKind.LIST in self.kinds and value is not None:
            return [value]
        return _TYPE_MISMATCH


@dataclass(frozen=True, slots=True)
class Signature:
    """One overload of a built-in function."""

    parameters: tuple[Parameter, ...]
    function: Callable[..., Value]
    takes_evaluation: bool

    def for_count(self, count: int) -> tuple[Parameter, ...] | None:
        """Return the parameters for `count` arguments, or None if the signature does not accept that many."""
        parameters = self.parameters
        if parameters and parameters[-1].is_variadic:
            parameters = (*parameters[:-1], *[parameters[-1]] * (count - len(parameters) + 1))
        if count > len(parameters) or any(not omitted.optional for omitted in parameters[count:]):
            return None
        return parameters[:count]

    def order(self, arguments: dict[str, Value]) -> list[Value] | None:
        """Put named arguments in order, with null for gaps. Return None if a name is unknown or missing."""
        names = [parameter.name for parameter in self.parameters]
        if any(parameter.is_variadic for parameter in self.parameters) or any(name not in names for name in arguments):
            return None
        last = max((names.index(name) for name in arguments), default=-1)
        if any(parameter.name not in arguments and not parameter.optional for parameter in self.parameters):
            return None
        return [arguments.get(name) for name in names[: last + 1]]


def coerce_arguments(parameters: Sequence[Parameter], arguments: Sequence[Value]) -> list[Value] | None:
    """Convert the arguments to the types of their parameters. Return None if any cannot be converted."""
    coerced_arguments = []
    for parameter, argument in zip(parameters, arguments, strict=True):
        coerced = argument if kind_of(argument) in parameter.kinds else parameter.coerce(argument)
        if coerced is _TYPE_MISMATCH:
            return None
        coerced_arguments.append(coerced)
    return coerced_arguments


class Library:
    """A collection of built-in functions."""

    def __init__(self) -> None:
        self._signatures: dict[str, list[Signature]] = {}

    def add(self, name: str, *parameters: str) -> Callable[[F], F]:
        """Return a decorator that registers a signature. Overloads are tried in order of registration.

        A function whose first parameter is named `run` receives the current evaluation in it.
        """

        def register(function: F) -> F:
            takes_evaluation = next(iter(inspect.signature(function).parameters), "") == "run"
            signature = Signature(tuple(_parse_parameter(text) for text in parameters), function, takes_evaluation)
            self._signatures.setdefault(name, []).append(signature)
            return function

        return register

    def parameters(self) -> dict[str, tuple[tuple[Parameter, ...], ...]]:
        """Return the parameters of each signature, by function name."""
        return {
            name: tuple(signature.parameters for signature in signatures)
            for name, signatures in self._signatures.items()
        }

    def functions(self) -> dict[str, Function]:
        """Return the functions as FEEL values, by name."""
        return {name: _build_dispatcher(signatures) for name, signatures in self._signatures.items()}


def coerce_to_type(value: Value, kind: FeelType) -> tuple[bool, Value]:
    """Return whether a value can be converted to a type, and the result (DMN 1.5, 10.3.2.9.4)."""
    if conforms(value, kind):
        return True, value
    actual_kind = kind_of(value)
    if kind.name == FeelValueKind.LIST.value and conforms([value], kind):
        return True, [value]
    if actual_kind is FeelValueKind.LIST and len(value) == 1 and conforms(value[0], kind):
        return True, value[0]
    if actual_kind is FeelValueKind.DATE and kind.name == FeelValueKind.DATE_TIME.value:
        return True, as_date_time(value)
    return False, None


def _build_dispatcher(signatures: Sequence[Signature]) -> Function:
    """Build a FEEL function that calls the first signature that accepts the arguments."""

    @lru_cache(maxsize=16)
    def overloads_for(count: int) -> tuple[tuple[Signature, tuple[Parameter, ...]], ...]:
        overloads = ((signature, signature.for_count(count)) for signature in signatures)
        return tuple((signature, parameters) for signature, parameters in overloads if parameters is not None)

    def call(evaluation: Evaluation, arguments: list[Value]) -> Value:
        evaluation.spend(_count_steps(arguments))
        for signature, parameters in overloads_for(len(arguments)):
            coerced = coerce_arguments(parameters, arguments)
            if coerced is None:
                continue
            try:
                return (
                    signature.function(evaluation, *coerced)
                    if signature.takes_evaluation
                    else signature.function(*coerced)
                )
            except ARITHMETIC_ERRORS:
                return None
        return None

    def by_name(evaluation: Evaluation, arguments: dict[str, Value]) -> Value:
        for signature in signatures:
            ordered = signature.order(arguments)
            if ordered is not None and coerce_arguments(signature.parameters[: len(ordered)], ordered) is not None:
                return call(evaluation, ordered)
        return None

    names = [parameter.name for parameter in signatures[0].parameters]
    return Function(names, call, variadic=True, by_name=by_name)


def _count_steps(arguments: Sequence[Value]) -> int:
    cost = 1
    for value in arguments:
        kind = type(value)
        if kind is list or kind is tuple:
            cost += len(value)
        elif kind is str:
            cost += len(value) // CHARACTERS_PER_STEP
    return cost


def _parse_parameter(text: str) -> Parameter:
    name, _, kinds = text.partition(": ")
    accepted_kinds: frozenset[FeelValueKind] = frozenset()
    for kind in kinds.split(" | "):
        accepted_kinds |= _ANY if kind == "Any" else frozenset({_KINDS[kind]})
    optional = name.endswith("?")
    return Parameter(name.strip("*?"), accepted_kinds, optional, name.startswith("*"))
