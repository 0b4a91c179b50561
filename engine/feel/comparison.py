"""Equality, ordering and range membership of FEEL values (DMN 1.5, tables 53 and 54).

A comparison returns None if the values cannot be compared.
"""

from __future__ import annotations

import datetime as dt
import operator
from collections.abc import Callable
from typing import Any, Final

from engine.feel.environment import Run
from engine.feel.far_dates import FarMoment
from engine.feel.moments import offset_of
from engine.feel.numeric import to_decimal
from engine.feel.values import Kind, Range, Value, kind_of

# the kinds that `<` and ranges support
ORDERED: Final = frozenset({Kind.NUMBER, Kind.STRING, Kind.DATE, Kind.TIME, Kind.DATE_TIME, Kind.DAYS, Kind.MONTHS})
_PLAIN: Final = frozenset({Kind.STRING, Kind.BOOLEAN, Kind.DATE, Kind.DAYS, Kind.MONTHS})
ORDERS: Final[dict[str, Callable[[Any, Any], bool]]] = {
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}
_NO_DATE: Final = dt.date(2000, 1, 1)


def equal(a: Value, b: Value, evaluation: Run) -> bool | None:
    """Return whether two values are equal, or None if their kinds differ. Null equals only null."""
    if a is None or b is None:
        return a is b
    kind = kind_of(a)
    if kind is not kind_of(b):
        return None
    if kind in _PLAIN:
        return bool(a == b)
    return _EQUALITIES[kind](a, b, evaluation)


def compare(symbol: str, a: Value, b: Value) -> bool | None:
    """Compare two values with `<`, `<=`, `>` or `>=`. Return None if they cannot be ordered."""
    if type(a) is int and type(b) is int:
        return ORDERS[symbol](a, b)
    kind = kind_of(a)
    if kind is not kind_of(b) or kind not in ORDERED:
        return None
    if kind in (Kind.DATE_TIME, Kind.TIME):
        a = comparable(a, kind)
        b = comparable(b, kind)
        if (a.tzinfo is None) is not (b.tzinfo is None):
            return None
    elif kind is Kind.NUMBER:
        a = _exact(a)
        b = _exact(b)
        if a != a or b != b:  # noqa: PLR0124 - only NaN differs from itself
            return None
    return ORDERS[symbol](a, b)


def contains(range_: Range, value: Value, evaluation: Run) -> bool | None:
    """Return whether a range contains a value, or None if they cannot be compared."""
    if range_.sign == "=":
        return equal(value, range_.end, evaluation)
    if range_.sign == "!=":
        is_equal = equal(value, range_.end, evaluation)
        return None if is_equal is None else not is_equal
    if range_.sign is not None:
        return compare(range_.sign, value, range_.start if range_.end is None else range_.end)
    if type(value) is int and type(range_.start) is int and type(range_.end) is int:
        after_start = value >= range_.start if range_.start_included else value > range_.start
        return after_start and (value <= range_.end if range_.end_included else value < range_.end)
    meets_start = compare(">=" if range_.start_included else ">", value, range_.start)
    meets_end = compare("<=" if range_.end_included else "<", value, range_.end)
    return both(meets_start, meets_end)


# the Booleans are operands, not flags
def both(first: bool | None, second: bool | None) -> bool | None:  # noqa: FBT001
    """Return FEEL's `first and second`: false if either is false, otherwise null if either is null."""
    if first is False or second is False:
        return False
    return None if first is None or second is None else True


def comparable(value: Any, kind: Kind) -> Any:
    """Normalise a time or date-time so that Python compares it as FEEL does.

    FEEL compares instants, to the millisecond.
    """
    if isinstance(value, FarMoment):
        return value
    microsecond = value.microsecond // 1000 * 1000
    if kind is Kind.TIME:
        offset = offset_of(value)
        local_moment = dt.datetime.combine(_NO_DATE, value.replace(tzinfo=None, microsecond=microsecond))
        return local_moment if offset is None else (local_moment - offset).replace(tzinfo=dt.UTC)
    moment: dt.datetime = value.replace(microsecond=microsecond)
    offset = moment.utcoffset()
    if offset is None:
        return moment
    try:
        return (moment.replace(tzinfo=None) - offset).replace(tzinfo=dt.UTC)
    except OverflowError:  # the first or last day of the calendar
        return moment


def _exact(value: Any) -> Any:
    return to_decimal(value) if isinstance(value, float) else value


def _numbers_equal(a: Any, b: Any, _: Run) -> bool:
    return bool(_exact(a) == _exact(b))


def _times_equal(a: Any, b: Any, _: Run) -> bool | None:
    kind = kind_of(a)
    left = comparable(a, kind)
    right = comparable(b, kind)
    return None if (left.tzinfo is None) is not (right.tzinfo is None) else left == right


def _lists_equal(a: Any, b: Any, evaluation: Run) -> bool:
    evaluation.spend(min(len(a), len(b)))
    return len(a) == len(b) and all(equal(left, right, evaluation) for left, right in zip(a, b, strict=True))


def _contexts_equal(a: Any, b: Any, evaluation: Run) -> bool:
    evaluation.spend(min(len(a), len(b)))
    return len(a) == len(b) and all(name in b and equal(value, b[name], evaluation) for name, value in a.items())


def _ranges_equal(a: Range, b: Range, evaluation: Run) -> bool:
    if (a.sign, a.start_included, a.end_included) != (b.sign, b.start_included, b.end_included):
        return False
    return bool(equal(a.start, b.start, evaluation) and equal(a.end, b.end, evaluation))


_EQUALITIES: Final[dict[Kind, Callable[[Any, Any, Run], bool | None]]] = {
    Kind.NUMBER: _numbers_equal,
    Kind.TIME: _times_equal,
    Kind.DATE_TIME: _times_equal,
    Kind.LIST: _lists_equal,
    Kind.CONTEXT: _contexts_equal,
    Kind.RANGE: _ranges_equal,
    Kind.FUNCTION: lambda a, b, _: a is b,
    Kind.OTHER: lambda _, __, ___: None,
}
