"""The Python representation of FEEL values.

Most use standard types. This module adds classes for durations in months, ranges and functions.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.feel.far_dates import FarDate, FarMoment

Value = Any


@dataclass(frozen=True, slots=True)
class FeelType:
    """A FEEL type with its type arguments (`inner`) and, for a context, the types of its members.

    A type whose name is unknown matches no value.
    """

    name: str
    inner: tuple[FeelType, ...] = ()
    members: tuple[tuple[str, FeelType], ...] = ()


class FeelValueKind(StrEnum):
    """The types of FEEL. Any other Python value is `OTHER`, which an expression can only pass on."""

    NULL = "Null"
    NUMBER = "number"
    STRING = "string"
    BOOLEAN = "boolean"
    DATE = "date"
    TIME = "time"
    DATE_TIME = "date and time"
    DAYS = "days and time duration"
    MONTHS = "years and months duration"
    LIST = "list"
    CONTEXT = "context"
    RANGE = "range"
    FUNCTION = "function"
    OTHER = "other"


@dataclass(frozen=True, slots=True, order=True)
class YearsMonthsDuration:
    """A duration of whole months; how many days that is depends on where it begins."""

    months: int

    @override
    def __str__(self) -> str:
        years, months = divmod(abs(self.months), 12)
        components = (f"{years}Y" if years else "") + (f"{months}M" if months else "")
        return f"{'-' if self.months < 0 else ''}P{components or '0M'}"


@dataclass(frozen=True, slots=True)
class Range:
    """A range between two endpoints. `sign` is the operator of a range written like `(< 5)`."""

    start: Value
    end: Value
    start_included: bool = True
    end_included: bool = True
    sign: str | None = None


class Function:
    """A FEEL function. `call` receives the current evaluation and a list of arguments.

    A `variadic` function checks the number of its arguments itself. `by_name` handles calls with named arguments if
    putting them in order is not enough. `type` is set for functions that an expression defines.
    """

    __slots__ = ("by_name", "call", "parameters", "type", "variadic")

    def __init__(
        self,
        parameters: Sequence[str],
        call: Callable[[Any, list[Value]], Value],
        *,
        variadic: bool = False,
        by_name: Callable[[Any, dict[str, Value]], Value] | None = None,
        type: FeelType | None = None,  # noqa: A002 - the FEEL term
    ) -> None:
        self.parameters = tuple(parameters)
        self.call = call
        self.variadic = variadic
        self.by_name = by_name
        self.type = type


_KINDS: Final[dict[type, FeelValueKind]] = {
    type(None): FeelValueKind.NULL,
    bool: FeelValueKind.BOOLEAN,
    int: FeelValueKind.NUMBER,
    Decimal: FeelValueKind.NUMBER,
    float: FeelValueKind.NUMBER,
    str: FeelValueKind.STRING,
    dt.datetime: FeelValueKind.DATE_TIME,
    dt.date: FeelValueKind.DATE,
    FarDate: FeelValueKind.DATE,
    FarMoment: FeelValueKind.DATE_TIME,
    dt.time: FeelValueKind.TIME,
    dt.timedelta: FeelValueKind.DAYS,
    YearsMonthsDuration: FeelValueKind.MONTHS,
    list: FeelValueKind.LIST,
    tuple: FeelValueKind.LIST,
    dict: FeelValueKind.CONTEXT,
    Range: FeelValueKind.RANGE,
    Function: FeelValueKind.FUNCTION,
}


def kind_of(value: Value) -> FeelValueKind:
    """Return the FEEL type of a value."""
    kind = _KINDS.get(type(value))
    return _kind_of_subclass(value) if kind is None else kind


def _kind_of_subclass(value: Value) -> FeelValueKind:
    """Return the kind of any mapping, or of a subclass such as StrEnum, IntEnum or a named tuple."""
    if isinstance(value, Mapping):
        return FeelValueKind.CONTEXT
    for base_class, kind in _KINDS.items():
        if isinstance(value, base_class):
            return kind
    return FeelValueKind.OTHER
