"""Converts FEEL values to JSON values.

Numbers stay exact. Types that JSON lacks become ISO 8601 or FEEL text.
"""

from __future__ import annotations

from collections.abc import Callable
from decimal import Decimal
from typing import Any, Final

from saanphaen.engine.feel import moments
from saanphaen.engine.feel.expression import check_size
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, kind_of

_INT64: Final = 2**63
_CONSTANTS: Final = {None: "null", True: "true", False: "false"}
_TEMPORAL_KINDS: Final = frozenset(
    {FeelValueKind.DATE, FeelValueKind.TIME, FeelValueKind.DATE_TIME, FeelValueKind.DAYS, FeelValueKind.MONTHS}
)


def as_json(value: Value) -> Any:
    """Convert a FEEL value to dict, list, str, bool, None, int and Decimal. Integers over 64 bits become Decimal.

    Raises:
        LimitReached: The value is too large or too deeply nested. This is a `FeelError`.
    """
    check_size([value])
    return _convert_value(value)


def format_literal(value: Value) -> str:
    """Format a simple value as a FEEL literal."""
    kind = kind_of(value)
    if kind is FeelValueKind.STRING:
        return f'"{_convert_text(value)}"'
    if kind in _TEMPORAL_KINDS:
        return f'@"{moments.format_temporal(value)}"'
    return _CONSTANTS[value] if value is None or type(value) is bool else str(_convert_value(value))


def _convert_value(value: Value) -> Any:
    kind = kind_of(value)
    if kind is FeelValueKind.CONTEXT:
        return {_convert_text(name): _convert_value(member) for name, member in value.items()}
    if kind is FeelValueKind.LIST:
        return [_convert_value(element) for element in value]
    return _CONVERTERS[kind](value) if kind in _CONVERTERS else kind.value


def _convert_text(value: object) -> str:
    """Replace unpaired surrogates, which cannot be encoded."""
    return str(value).encode("utf-8", "replace").decode()


def _convert_number(value: Any) -> int | Decimal:
    if isinstance(value, int) and -_INT64 <= value < _INT64:
        return int(value)
    return Decimal(repr(value)) if isinstance(value, float) else Decimal(value)


def _format_range(value: Range) -> str:
    start = format_literal(value.start)
    end = format_literal(value.end)
    # `sign` is the operator of a range that was written as a comparison, such as `(< 5)`.
    if value.sign is not None:
        return f"({value.sign} {start if value.end is None else end})"
    return f"{'[' if value.start_included else '('}{start}..{end}{']' if value.end_included else ')'}"


_CONVERTERS: Final[dict[FeelValueKind, Callable[[Value], Any]]] = {
    FeelValueKind.NULL: lambda value: value,
    FeelValueKind.BOOLEAN: lambda value: value,
    FeelValueKind.STRING: _convert_text,
    FeelValueKind.NUMBER: _convert_number,
    FeelValueKind.RANGE: _format_range,
    **dict.fromkeys(_TEMPORAL_KINDS, moments.format_temporal),
}
