"""Checks the argument types of public methods, so that untyped callers get an error before anything runs."""

from __future__ import annotations

import datetime as dt
import inspect
from collections.abc import Callable, Iterable, Sequence
from dataclasses import is_dataclass
from functools import cache, wraps
from pathlib import Path
from types import NoneType, UnionType
from typing import Any, Final, TypeVar, get_args, get_origin, get_type_hints

from saanphaen.engine.errors import InvalidArgument

C = TypeVar("C", bound=type)

_CHECKED_TYPES: Final = (str, int, Path, dt.timedelta, dt.datetime, Iterable, NoneType)
# Arguments with these suffixes accept `str` and `int`.
_STR_OR_INT_SUFFIXES: Final = ("_id", "key", "after", "code")
_UNCHECKED_ARGUMENTS: Final = frozenset({"error"})  # `error` is converted to a string, so it may be an exception.


def check_argument_type(name: str, value: object, allowed_types: tuple[type, ...]) -> None:
    """Check that an argument has one of the allowed types.

    Raises:
        InvalidArgument: The value has another type. The message names the types, but never the value.
    """
    if isinstance(value, allowed_types):
        return
    expected = " or ".join(kind.__name__ for kind in allowed_types if kind is not NoneType)
    expected = f"{'an' if expected[0].lower() in 'aeiou' else 'a'} {expected}"
    advice = "; pass its `.id` instead" if name.endswith(("id", "after")) and hasattr(value, "id") else ""
    raise InvalidArgument(f"Expected `{name}` as {expected}, but got {type(value).__name__}{advice}.", argument=name)


def group_names(argument: str, groups: object) -> frozenset[str]:
    """Return any collection of group names as a set. None stands for no groups.

    Raises:
        InvalidArgument: The value is no collection of strings. A single string would be read as its letters.
    """
    if isinstance(groups, frozenset | set):
        return frozenset(groups)
    if groups is None:
        return frozenset()
    if isinstance(groups, Iterable) and not isinstance(groups, str):
        names = list(groups)
        if all(isinstance(name, str) for name in names):
            return frozenset(names)
    raise InvalidArgument(
        f'Expected `{argument}` as a collection of names, but got something else; write it as ["managers"].',
        argument=argument,
    )


def checks_arguments(cls: C) -> C:
    """Decorate a class so that its public methods check their arguments against their annotations."""
    for name, method in list(vars(cls).items()):
        if inspect.isfunction(method) and not name.startswith("_"):
            setattr(cls, name, _with_argument_checks(method))
    return cls


def _with_argument_checks(method: Callable[..., Any]) -> Callable[..., Any]:
    parameters = inspect.signature(method).parameters

    @cache
    def resolve_types() -> dict[str, tuple[type, ...]]:
        hints = get_type_hints(method)
        return {
            name: _allowed_types(parameters[name], hints[name])
            for name in parameters.keys() & hints.keys() - _UNCHECKED_ARGUMENTS
        }

    @wraps(method)
    def checked(*args: object, **kwargs: object) -> object:
        types_by_name = resolve_types()
        for name, value in (*zip(parameters, args, strict=False), *kwargs.items()):
            if (allowed_types := types_by_name.get(name)) and not isinstance(value, allowed_types):
                check_argument_type(name, value, allowed_types)
        return method(*args, **kwargs)

    return checked


def _allowed_types(parameter: inspect.Parameter, hint: object) -> tuple[type, ...]:
    """Return the types that an annotation allows.

    The result is empty if the method has to check the argument itself, as it does for process variables.
    """
    allowed_types: list[type] = []
    for part in get_args(hint) if isinstance(hint, UnionType) else (hint,):
        kind = get_origin(part) or part
        if not isinstance(kind, type):
            return ()
        if issubclass(kind, str):
            kind = str
        elif kind is Sequence:
            kind = Iterable
        if kind not in _CHECKED_TYPES and not is_dataclass(kind):
            return ()
        allowed_types.append(kind)
    if parameter.name.endswith(_STR_OR_INT_SUFFIXES):
        allowed_types += [str, int]
    if isinstance(parameter.default, str):
        allowed_types.append(NoneType)
    return tuple(dict.fromkeys(allowed_types))
