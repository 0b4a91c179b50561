"""FEEL functions that compare points and ranges (DMN 1.5, 10.3.4.6).

Endpoints are compared by value first. If the values are equal, an excluded endpoint counts as slightly shifted: the
start of `(1..2]` lies just after 1, and the end of `[1..2)` just before 2.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, NamedTuple

from saanphaen.engine.feel.comparison import ORDERED, compare
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Range, Value

LIBRARY: Final = Library()

_POINT: Final = " | ".join(sorted(kind.value for kind in ORDERED))


class Endpoint(NamedTuple):
    """An endpoint of a range. `shift` is -1 or 1 if it is excluded, and `side` is -1 or 1 if it is unbounded."""

    value: Value
    shift: int
    side: int = 0


class Span(NamedTuple):
    """A range or a point, represented by its two endpoints."""

    start: Endpoint
    end: Endpoint


class Incomparable(ValueError):
    """Expected range endpoints that can be compared."""


def _span(value: Value) -> Span:
    if not isinstance(value, Range):
        return Span(Endpoint(value, 0), Endpoint(value, 0))
    # `sign` is the operator of a range that was written as a comparison, such as `(< 5)`.
    if value.sign == "!=" or (value.sign is None and (value.start is None or value.end is None)):
        raise Incomparable
    start = Endpoint(value.start, 0 if value.start_included else 1, -1 if value.start is None else 0)
    end = Endpoint(value.end, 0 if value.end_included else -1, 1 if value.end is None else 0)
    return Span(start, end)


def _order(a: Endpoint, b: Endpoint) -> int:
    """Return a negative number if `a` lies before `b`, zero if they coincide, and otherwise a positive number."""
    if a.side or b.side:
        return a.side - b.side
    less = compare("<", a.value, b.value)
    more = compare(">", a.value, b.value)
    if less is None or more is None:
        raise Incomparable
    if less or more:
        return -1 if less else 1
    return a.shift - b.shift


def _before(a: Span, b: Span) -> bool:
    return _order(a.end, b.start) < 0


def _after(a: Span, b: Span) -> bool:
    return _before(b, a)


def _meets(a: Span, b: Span) -> bool:
    return a.end.shift == b.start.shift == 0 and _order(a.end, b.start) == 0


def _met_by(a: Span, b: Span) -> bool:
    return _meets(b, a)


def _overlaps(a: Span, b: Span) -> bool:
    return _order(a.end, b.start) >= 0 and _order(a.start, b.end) <= 0


def _overlaps_before(a: Span, b: Span) -> bool:
    return _order(a.start, b.start) < 0 and _order(a.end, b.start) >= 0 and _order(a.end, b.end) <= 0


def _overlaps_after(a: Span, b: Span) -> bool:
    return _overlaps_before(b, a)


def _finishes(a: Span, b: Span) -> bool:
    return _order(a.end, b.end) == 0 and _order(a.start, b.start) >= 0


def _finished_by(a: Span, b: Span) -> bool:
    return _finishes(b, a)


def _includes(a: Span, b: Span) -> bool:
    return _order(a.start, b.start) <= 0 and _order(a.end, b.end) >= 0


def _during(a: Span, b: Span) -> bool:
    return _includes(b, a)


def _starts(a: Span, b: Span) -> bool:
    return _order(a.start, b.start) == 0 and _order(a.end, b.end) <= 0


def _started_by(a: Span, b: Span) -> bool:
    return _starts(b, a)


def _coincides(a: Span, b: Span) -> bool:
    return _order(a.start, b.start) == 0 and _order(a.end, b.end) == 0


Relation = Callable[[Span, Span], bool]
_ALL_COMBINATIONS: Final = (("point", "point"), ("point", "range"), ("range", "point"), ("range", "range"))
_RANGES: Final = (("range", "range"),)
_POINT_FIRST: Final = (("point", "range"), ("range", "range"))
_POINT_LAST: Final = (("range", "point"), ("range", "range"))
_RELATIONS: Final[tuple[tuple[str, Relation, tuple[tuple[str, str], ...]], ...]] = (
    ("before", _before, _ALL_COMBINATIONS),
    ("after", _after, _ALL_COMBINATIONS),
    ("meets", _meets, _RANGES),
    ("met by", _met_by, _RANGES),
    ("overlaps", _overlaps, _RANGES),
    ("overlaps before", _overlaps_before, _RANGES),
    ("overlaps after", _overlaps_after, _RANGES),
    ("finishes", _finishes, _POINT_FIRST),
    ("finished by", _finished_by, _POINT_LAST),
    ("includes", _includes, _POINT_LAST),
    ("during", _during, _POINT_FIRST),
    ("starts", _starts, _POINT_FIRST),
    ("started by", _started_by, _POINT_LAST),
    ("coincides", _coincides, (("point", "point"), ("range", "range"))),
)


def _register_relation(name: str, relation: Relation, kinds: tuple[str, str]) -> None:
    first, second = kinds
    names = (f"{first}1", f"{second}2") if first == second else (first, second)
    types = [_POINT if kind == "point" else FeelValueKind.RANGE.value for kind in kinds]

    @LIBRARY.add(name, f"{names[0]}: {types[0]}", f"{names[1]}: {types[1]}")
    def related(a: Value, b: Value) -> bool:
        return relation(_span(a), _span(b))


for _name, _relation, _overloads in _RELATIONS:
    for _kinds in _overloads:
        _register_relation(_name, _relation, _kinds)
