"""Compares the arguments of a call with a function's parameters, without evaluating anything."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from enum import Enum, auto

from saanphaen.engine.feel.signatures import Parameter
from saanphaen.engine.feel.values import FeelValueKind

Parameters = tuple[Parameter, ...]


class Mismatch(Enum):
    """The ways in which an argument can fail to match a function's parameters."""

    UNKNOWN = auto()
    MISSING = auto()
    SURPLUS = auto()


def required_parameters(names: Iterable[str]) -> Parameters:
    """Return the parameters of a function that a model defines. A call must supply all of them."""
    return tuple(Parameter(name, frozenset(FeelValueKind)) for name in names)


def mismatches(overloads: Sequence[Parameters], count: int, names: Sequence[str] | None) -> list[tuple[Mismatch, str]]:
    """Return how a call differs from the closest overload, each time with the argument's name or position.

    `count` is the number of arguments, and `names` is None for a positional call.
    """
    if names is None:
        differences = [_by_position(parameters, count) for parameters in overloads]
        return min(
            differences, key=lambda problems: (len(problems), any(kind is Mismatch.SURPLUS for kind, _ in problems))
        )
    closest = min((_by_name(parameters, names) for parameters in overloads), key=len)
    # A misspelt argument also leaves its parameter without a value, which is not a second mistake.
    return [difference for difference in closest if difference[0] is Mismatch.UNKNOWN] or closest


def call_patterns(function: str, overloads: Sequence[Parameters]) -> str:
    """Return the ways to call a function, such as `substring(string, start position, [length])`."""
    patterns = (f"{function}({', '.join(map(_pattern, parameters))})" for parameters in overloads)
    return "; ".join(dict.fromkeys(patterns))


def _by_position(parameters: Parameters, count: int) -> list[tuple[Mismatch, str]]:
    if count > len(parameters) and not any(parameter.is_variadic for parameter in parameters):
        return [(Mismatch.SURPLUS, str(len(parameters) + 1))]
    missing = [
        parameter.name for parameter in parameters[count:] if not parameter.optional and not parameter.is_variadic
    ]
    return [(Mismatch.MISSING, name) for name in missing]


def _by_name(parameters: Parameters, names: Sequence[str]) -> list[tuple[Mismatch, str]]:
    takes_names = not any(parameter.is_variadic for parameter in parameters)
    accepted = {parameter.name for parameter in parameters if takes_names}
    differences: list[tuple[Mismatch, str]] = []
    supplied: set[str] = set()
    for position, name in enumerate(names, start=1):
        if name not in accepted:
            differences.append((Mismatch.UNKNOWN, name))
        elif name in supplied:
            differences.append((Mismatch.SURPLUS, str(position)))
        supplied.add(name)
    missing = [parameter.name for parameter in parameters if not parameter.optional and parameter.name not in supplied]
    return [*differences, *((Mismatch.MISSING, name) for name in missing)]


def _pattern(parameter: Parameter) -> str:
    if parameter.is_variadic:
        return "…"
    return f"[{parameter.name}]" if parameter.optional else parameter.name
