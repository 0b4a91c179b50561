"""Arguments of a wrong kind, which programs without types hand in, are told as such before anything is done."""

from __future__ import annotations

import datetime as dt
import inspect
from collections.abc import Callable, Iterable, Sequence
from dataclasses import is_dataclass
from functools import cache, wraps
from pathlib import Path
from types import NoneType, UnionType
from typing import Any, Final, TypeVar, get_args, get_origin, get_type_hints

from engine.errors import InvalidArgument

C = TypeVar("C", bound=type)

_PLAIN: Final = (str, int, Path, dt.timedelta, dt.datetime, Iterable, NoneType)
_TEXT_OR_NUMBER: Final = ("_id", "key", "after", "code")  # how the names of such arguments end
_ANYTHING: Final = frozenset({"error"})  # is made a text, also an exception


def expect(name: str, value: object, kinds: tuple[type, ...]) -> None:
    """Let a value pass that is of one of these kinds.

    Raises:
        InvalidArgument: It is not; the message names kinds, never the value.
    """
    if isinstance(value, kinds):
        return
    wanted = " or ".join(kind.__name__ for kind in kinds if kind is not NoneType)
    wanted = f"{'an' if wanted[0].lower() in 'aeiou' else 'a'} {wanted}"
    advice = "; hand in its `.id`" if name.endswith(("id", "after")) and hasattr(value, "id") else ""
    raise InvalidArgument(f"Expected `{name}` as {wanted}, but got {type(value).__name__}{advice}.", argument=name)


def checks_arguments(verbs: C) -> C:
    """Let the public methods of a class hold what they are given against their annotations."""
    for name, verb in list(vars(verbs).items()):
        if inspect.isfunction(verb) and not name.startswith("_"):
            setattr(verbs, name, _checked(verb))
    return verbs


def _checked(verb: Callable[..., Any]) -> Callable[..., Any]:
    parameters = inspect.signature(verb).parameters

    @cache
    def kinds() -> dict[str, tuple[type, ...]]:
        hints = get_type_hints(verb)
        return {name: _kinds(parameters[name], hints[name]) for name in parameters.keys() & hints.keys() - _ANYTHING}

    @wraps(verb)
    def checked(*given: object, **named: object) -> object:
        known = kinds()
        for name, value in (*zip(parameters, given, strict=False), *named.items()):
            if (wanted := known.get(name)) and not isinstance(value, wanted):
                expect(name, value, wanted)
        return verb(*given, **named)

    return checked


def _kinds(parameter: inspect.Parameter, hint: object) -> tuple[type, ...]:
    """Return the kinds that an annotation allows; none where it is left to the verb, as variables are."""
    found: list[type] = []
    for part in get_args(hint) if isinstance(hint, UnionType) else (hint,):
        kind = get_origin(part) or part
        if not isinstance(kind, type):
            return ()
        kind = str if issubclass(kind, str) else Iterable if kind is Sequence else kind
        if kind not in _PLAIN and not is_dataclass(kind):
            return ()
        found.append(kind)
    if parameter.name.endswith(_TEXT_OR_NUMBER):
        found += [str, int]
    if isinstance(parameter.default, str):
        found.append(NoneType)
    return tuple(dict.fromkeys(found))
