"""The FEEL functions `not` and `is`, and Camunda's extensions for values that may be missing."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.feel.comparison import equal
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import AssertionFailed
from saanphaen.engine.feel.moments import offset_of
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

LIBRARY: Final = Library()


@LIBRARY.add("not", "negand: boolean")
def negate(negand: bool) -> bool:  # noqa: FBT001 - a value of the language
    """Negate a Boolean. In FEEL, any other argument gives null."""
    return not negand


@LIBRARY.add("is", "value1?: Any", "value2?: Any")
def is_same(run: Evaluation, a: Value = None, b: Value = None) -> Value:
    """Return whether two values are equal and of the same type. Times must also have the same zone or offset."""
    kind = kind_of(a)
    if kind is not kind_of(b):
        return False
    if kind in (FeelValueKind.TIME, FeelValueKind.DATE_TIME):
        same_clock = a.replace(tzinfo=None) == b.replace(tzinfo=None)
        return same_clock and _zone(a) == _zone(b)
    return equal(a, b, run)


def _zone(value: Value) -> object:
    return getattr(value.tzinfo, "key", None) or offset_of(value)


@LIBRARY.add("get or else", "value: Any", "default: Any")
def get_or_else(value: Value, default: Value) -> Value:
    """Return the value, or the default if the value is null."""
    return default if value is None else value


@LIBRARY.add("assert", "value: Any", "condition: Any", "cause?: string")
def assert_that(value: Value, condition: Value, cause: str | None = None) -> Value:
    """Return a value if a condition holds.

    Raises:
        AssertionFailed: The condition is not true.
    """
    if condition is True:
        return value
    raise AssertionFailed(cause or "Expected the condition of `assert` to be true, but it is not")
