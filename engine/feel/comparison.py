"""Equality, ordering and range membership of FEEL values (DMN 1.5, tables 53 and 54).

A comparison returns None if the values cannot be compared. `DAYS` and `MONTHS` are FEEL's two kinds of duration. A
range's `sign` is its operator if it was written as a comparison, such as `(< 5)`.
"""

from __future__ import annotations

import datetime as dt
import operator
from collections.abc import Callable
from typing import Any, Final

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.far_dates import FarMoment
from saanphaen.engine.feel.moments import offset_of
from saanphaen.engine.feel.numeric import to_decimal
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, kind_of

# the kinds that `<` and ranges support
ORDERED: Final = frozenset(
    {
        FeelValueKind.NUMBER,
        FeelValueKind.STRING,
        FeelValueKind.DATE,
        FeelValueKind.TIME,
        FeelValueKind.DATE_TIME,
        FeelValueKind.DAYS,
        FeelValueKind.MONTHS,
    }
)
_KINDS_WITH_PYTHON_EQUALITY: Final = frozenset(
    {FeelValueKind.STRING, FeelValueKind.BOOLEAN, FeelValueKind.DATE, FeelValueKind.DAYS, FeelValueKind.MONTHS}
)
ORDER_OPERATORS: Final[dict[str, Callable[[Any, Any], bool]]] = {
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}
_REFERENCE_DATE: Final = dt.date(2000, 1, 1)


def equal(a: Value, b: Value, evaluation: Evaluation) -> bool | None:
    """Return whether two values are equal, or None if their kinds differ. Null equals only null."""
    if a is None or b is None:
        return a is b
    kind = kind_of(a)
    if kind is not kind_of(b):
        return None
    if kind in _KINDS_WITH_PYTHON_EQUALITY:
        return bool(a == b)
    return _EQUALITIES[kind](a, b, evaluation)


def compare(symbol: str, a: Value, b: Value) -> bool | None:
    """Compare two values with `<`, `<=`, `>` or `>=`. Return None if they cannot be ordered."""
    if type(a) is int and type(b) is int:
        return ORDER_OPERATORS[symbol](a, b)
    kind = kind_of(a)
    if kind is not kind_of(b) or kind not in ORDERED:
        return None
    if kind in (FeelValueKind.DATE_TIME, FeelValueKind.TIME):
        a = comparable(a, kind)
        b = comparable(b, kind)
        if (a.tzinfo is None) is not (b.tzinfo is None):
            return None
    elif kind is FeelValueKind.NUMBER:
        a = _float_to_decimal(a)
        b = _float_to_decimal(b)
        if a != a or b != b:  # noqa: PLR0124 - only NaN differs from itself
            return None
    return ORDER_OPERATORS[symbol](a, b)


def contains(range_: Range, value: Value, evaluation: Evaluation) -> bool | None:
    """Return whether a range contains a value, or None if they cannot be compared.

    If one end is null, the result is false where the other end excludes the value, and otherwise null. For example, `9
    in [null..5]` is false, but `3 in [null..5]` is null.
    """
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
    return logical_and(meets_start, meets_end)


# the Booleans are operands, not flags
def logical_and(first: bool | None, second: bool | None) -> bool | None:  # noqa: FBT001
    """Return FEEL's `first and second`: false if either is false, otherwise null if either is null."""
    if first is False or second is False:
        return False
    return None if first is None or second is None else True


def comparable(value: Any, kind: FeelValueKind) -> Any:
    """Normalise a time or date-time so that Python compares it as FEEL does.

    FEEL compares instants, to the millisecond.
    """
    # A `FarMoment` has a year outside Python's range, and already compares in this way.
    if isinstance(value, FarMoment):
        return value
    microsecond = value.microsecond // 1000 * 1000
    if kind is FeelValueKind.TIME:
        offset = offset_of(value)
        local_moment = dt.datetime.combine(_REFERENCE_DATE, value.replace(tzinfo=None, microsecond=microsecond))
        return local_moment if offset is None else (local_moment - offset).replace(tzinfo=dt.UTC)
    moment: dt.datetime = value.replace(microsecond=microsecond)
    offset = moment.utcoffset()
    if offset is None:
        return moment
    try:
        return (moment.replace(tzinfo=None) - offset).replace(tzinfo=dt.UTC)
    except OverflowError:  # the first or last day of the calendar
        return moment


def _float_to_decimal(value: Any) -> Any:
    return to_decimal(value) if isinstance(value, float) else value


def _numbers_equal(a: Any, b: Any, _: Evaluation) -> bool:
    return bool(_float_to_decimal(a) == _float_to_decimal(b))


def _times_equal(a: Any, b: Any, _: Evaluation) -> bool | None:
    kind = kind_of(a)
    left = comparable(a, kind)
    right = comparable(b, kind)
    return None if (left.tzinfo is None) is not (right.tzinfo is None) else left == right


def _lists_equal(a: Any, b: Any, evaluation: Evaluation) -> bool:
    evaluation.spend(min(len(a), len(b)))
    return len(a) == len(b) and all(equal(left, right, evaluation) for left, right in zip(a, b, strict=True))


def _contexts_equal(a: Any, b: Any, evaluation: Evaluation) -> bool:
    evaluation.spend(min(len(a), len(b)))
    return len(a) == len(b) and all(name in b and equal(value, b[name], evaluation) for name, value in a.items())


def _ranges_equal(a: Range, b: Range, evaluation: Evaluation) -> bool:
    if (a.sign, a.start_included, a.end_included) != (b.sign, b.start_included, b.end_included):
        return False
    return bool(equal(a.start, b.start, evaluation) and equal(a.end, b.end, evaluation))


_EQUALITIES: Final[dict[FeelValueKind, Callable[[Any, Any, Evaluation], bool | None]]] = {
    FeelValueKind.NUMBER: _numbers_equal,
    FeelValueKind.TIME: _times_equal,
    FeelValueKind.DATE_TIME: _times_equal,
    FeelValueKind.LIST: _lists_equal,
    FeelValueKind.CONTEXT: _contexts_equal,
    FeelValueKind.RANGE: _ranges_equal,
    FeelValueKind.FUNCTION: lambda a, b, _: a is b,
    FeelValueKind.OTHER: lambda _, __, ___: None,
}
