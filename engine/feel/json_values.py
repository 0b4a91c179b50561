"""Converts FEEL values to JSON values.

Numbers stay exact. Types that JSON lacks become ISO 8601 or FEEL text.
"""

from __future__ import annotations

from collections.abc import Callable
from decimal import Decimal
from typing import Any, Final

from engine.feel import moments
from engine.feel.expression import check_size
from engine.feel.values import Kind, Range, Value, kind_of

_INT64: Final = 2**63
_CONSTANTS: Final = {None: "null", True: "true", False: "false"}
_MOMENTS: Final = frozenset({Kind.DATE, Kind.TIME, Kind.DATE_TIME, Kind.DAYS, Kind.MONTHS})


def as_json(value: Value) -> Any:
    """Convert a FEEL value to dict, list, str, bool, None, int and Decimal. Integers over 64 bits become Decimal.

    Raises:
        LimitReached: The value is too large or too deeply nested. This is a `FeelError`.
    """
    check_size([value])
    return _plain(value)


def spelled(value: Value) -> str:
    """Format a simple value as a FEEL literal."""
    kind = kind_of(value)
    if kind is Kind.STRING:
        return f'"{_text(value)}"'
    if kind in _MOMENTS:
        return f'@"{moments.show(value)}"'
    return _CONSTANTS[value] if value is None or type(value) is bool else str(_plain(value))


def _plain(value: Value) -> Any:
    kind = kind_of(value)
    if kind is Kind.CONTEXT:
        return {_text(name): _plain(member) for name, member in value.items()}
    if kind is Kind.LIST:
        return [_plain(element) for element in value]
    return _RULES[kind](value) if kind in _RULES else kind.value


def _text(value: object) -> str:
    """Replace unpaired surrogates, which cannot be encoded."""
    return str(value).encode("utf-8", "replace").decode()


def _number(value: Any) -> int | Decimal:
    if isinstance(value, int) and -_INT64 <= value < _INT64:
        return int(value)
    return Decimal(repr(value)) if isinstance(value, float) else Decimal(value)


def _range(value: Range) -> str:
    start = spelled(value.start)
    end = spelled(value.end)
    if value.sign is not None:
        return f"({value.sign} {start if value.end is None else end})"
    return f"{'[' if value.start_included else '('}{start}..{end}{']' if value.end_included else ')'}"


_RULES: Final[dict[Kind, Callable[[Value], Any]]] = {
    Kind.NULL: lambda value: value,
    Kind.BOOLEAN: lambda value: value,
    Kind.STRING: _text,
    Kind.NUMBER: _number,
    Kind.RANGE: _range,
    **dict.fromkeys(_MOMENTS, moments.show),
}
