"""FEEL functions that convert between types (DMN 1.5, 10.3.4.1).

`LIBRARY.add` registers an overload under its FEEL name and parameters. A parameter named `run` receives the current
evaluation, and `run.spend` counts work towards its step limit. A `FarMoment` is a date and time whose year is outside
Python's range.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from saanphaen.engine.feel import moments, numeric, temporal
from saanphaen.engine.feel.comparison import compare
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import FeelSyntaxError, LimitReached
from saanphaen.engine.feel.far_dates import FarMoment, moment_of
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP, MAX_NESTING, MAX_STRING
from saanphaen.engine.feel.numeric import Number, to_whole_number
from saanphaen.engine.feel.parser import parse
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.temporal import as_date_time
from saanphaen.engine.feel.tokens import is_name, tokenize
from saanphaen.engine.feel.tree import Call, Literal, Name, Node, RangeLiteral
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, YearsMonthsDuration, kind_of

LIBRARY: Final = Library()

_NUMBER: Final = re.compile(r"-?(?:[0-9]{1,400}(?:\.[0-9]{1,400})?|\.[0-9]{1,400})(?:[eE][+-]?[0-9]{1,5})?")
_MAX_SECOND: Final = 60
_READERS: Final[Mapping[str, Callable[[str], Value]]] = {
    "date": moments.read_date,
    "time": moments.read_time,
    "date and time": moments.read_date_time,
    "duration": moments.read_duration,
}


@LIBRARY.add("date", "from: string")
def date_of_text(text: str) -> Value:
    """Read a date."""
    return moments.read_date(text)


@LIBRARY.add("date", "from: date | date and time")
def date_of(value: dt.date) -> dt.date:
    """Return the date part of a date and time."""
    return value.date() if isinstance(value, dt.datetime | FarMoment) else value


@LIBRARY.add("date", "year: number", "month: number", "day: number")
def date_of_parts(year: Number, month: Number, day: Number) -> Value:
    """Build a date from a year, a month and a day."""
    parts = [to_whole_number(part) for part in (year, month, day)]
    return None if None in parts else moments.make_date(*(part or 0 for part in parts))


@LIBRARY.add("time", "from: string")
def time_of_text(text: str) -> Value:
    """Read a time."""
    return moments.read_time(text)


@LIBRARY.add("time", "from: time | date | date and time")
def time_of(value: dt.time | dt.date) -> dt.time:
    """Return the time part of a date and time. A date gives midnight UTC."""
    if isinstance(value, dt.datetime | FarMoment):
        return value.timetz()
    return value if isinstance(value, dt.time) else dt.time(tzinfo=dt.UTC)


@LIBRARY.add("time", "hour: number", "minute: number", "second: number", "offset?: days and time duration | Null")
def time_of_parts(hour: Number, minute: Number, second: Number, offset: dt.timedelta | None = None) -> Value:
    """Build a time from its parts, with an optional offset from UTC."""
    hours = to_whole_number(hour)
    minutes = to_whole_number(minute)
    seconds = numeric.to_decimal(second)
    if hours is None or minutes is None or not 0 <= seconds < _MAX_SECOND:
        return None
    micro = int(seconds % 1 * 1_000_000)
    zone = None if offset is None else dt.timezone(offset)
    return dt.time(hours, minutes, int(seconds), micro, zone)


@LIBRARY.add("date and time", "from: string")
def date_time_of_text(text: str) -> Value:
    """Parse a date and time. A date without a time gives midnight."""
    timestamp = moments.read_date_time(text)
    if timestamp is None and (day := moments.read_date(text)) is not None:
        return moment_of(day, dt.time())
    return timestamp


@LIBRARY.add("date and time", "from: date | date and time")
def date_time_of(value: dt.date) -> dt.datetime:
    """Convert a value to a date and time. A date gives midnight UTC."""
    timestamp: dt.datetime = as_date_time(value)
    return timestamp


@LIBRARY.add("date and time", "date: date | date and time", "time: time")
def date_time_of_both(date: dt.date, time: dt.time) -> dt.datetime:
    """Combine a date and a time."""
    timestamp: dt.datetime = moment_of(date_of(date), time)
    return timestamp


@LIBRARY.add("date and time", "date: date and time", "timezone: string")
def date_time_in_zone(moment: Value, timezone: str) -> Value:
    """Convert a date and time to a time zone. A value without a zone is interpreted as local to that zone."""
    zone = moments.zone_of(timezone)
    if isinstance(moment, FarMoment) or zone is None:
        return None
    return moment.astimezone(zone) if moment.tzinfo else moment.replace(tzinfo=zone)


@LIBRARY.add("duration", "from: string")
def duration_of_text(text: str) -> Value:
    """Read a duration."""
    return moments.read_duration(text)


@LIBRARY.add("duration", "from: days and time duration | years and months duration")
def duration_of(value: Value) -> Value:
    """Return a duration as it is."""
    return value


@LIBRARY.add("years and months duration", "from: date | date and time", "to: date | date and time")
def years_and_months(start: dt.date, end: dt.date) -> YearsMonthsDuration:
    """Return the whole months between two moments."""
    return temporal.months_between(start, end)


@LIBRARY.add("number", "from: string | number")
def number_of(value: str | Number) -> Value:
    """Read a number."""
    if not isinstance(value, str):
        return value
    if _NUMBER.fullmatch(value) is None:
        return None
    if value.lstrip("-").isdigit():
        return numeric.rounded(int(value))
    return numeric.finite(numeric.DECIMAL_CONTEXT.plus(Decimal(value)))


@LIBRARY.add("number", "from: string", "grouping separator: string | Null", "decimal separator?: string | Null")
def number_with_separators(text: str, grouping: str | None, point: str | None = None) -> Value:
    """Parse a number with a grouping separator (space, comma or dot) and a decimal separator (comma or dot)."""
    if grouping not in (None, " ", ",", ".") or point not in (None, ",", ".") or (point and point == grouping):
        return None
    plain = text.replace(grouping, "") if grouping else text
    return number_of(plain.replace(point, ".") if point else plain)


@LIBRARY.add("range", "from: string")
def range_of(text: str) -> Value:
    """Parse a range whose endpoints are literals in ascending order."""
    try:
        tree = parse(text, tokenize(text))
    except FeelSyntaxError:
        return None
    if not isinstance(tree, RangeLiteral):
        return None
    start = _literal(tree.start)
    end = _literal(tree.end)
    ordered = compare("<=", start, end)
    return Range(start, end, tree.start_included, tree.end_included) if ordered else None


def _literal(node: Node) -> Value:
    """Return the value of a literal, or of a date, time or duration that is read from one."""
    if isinstance(node, Literal):
        return node.value
    if isinstance(node, Call) and isinstance(node.function, Name) and len(node.arguments) == 1:
        read = _READERS.get(node.function.name)
        text = node.arguments[0]
        if read is not None and isinstance(text, Literal) and isinstance(text.value, str):
            return read(text.value)
    return None


@dataclass(frozen=True, slots=True)
class Notation:
    """The syntax for formatting lists and contexts."""

    comma: str
    colon: str
    name: Callable[[str], str]
    format_scalar: Callable[[Value, FeelValueKind], str]
    has_ranges: bool = False


@LIBRARY.add("string", "from: Any")
def string(run: Evaluation, value: Value) -> Value:
    """Write a value as text; null stays null."""
    if value is None or isinstance(value, str):
        return value
    text = join_within_limit(format_parts(value, run, _FEEL))
    run.spend(len(text) // CHARACTERS_PER_STEP)
    return text


def join_within_limit(parts: Iterable[str]) -> str:
    """Join the parts into one string.

    Raises:
        LimitReached: The string would exceed the maximum length.
    """
    collected: list[str] = []
    size = 0
    for part in parts:
        size += len(part)
        if size > MAX_STRING:
            raise LimitReached(f"Expected a text of at most {MAX_STRING} characters, but the expression makes more")
        collected.append(part)
    return "".join(collected)


def format_parts(value: Value, run: Evaluation, notation: Notation, depth: int = 0) -> Iterator[str]:
    """Yield the pieces of a value's text. Each nested value costs one step of the evaluation budget."""
    run.spend(1)
    if depth > MAX_NESTING:
        raise LimitReached(f"Expected at most {MAX_NESTING} levels of nested lists and contexts")
    kind = kind_of(value)
    if kind is FeelValueKind.LIST:
        yield "["
        for index, item in enumerate(value):
            yield notation.comma if index else ""
            yield from format_parts(item, run, notation, depth + 1)
        yield "]"
    elif kind is FeelValueKind.CONTEXT:
        yield "{"
        for index, name in enumerate(value):
            yield f"{notation.comma if index else ''}{notation.name(name)}{notation.colon}"
            yield from format_parts(value[name], run, notation, depth + 1)
        yield "}"
    elif kind is FeelValueKind.RANGE and notation.has_ranges:
        yield from _format_range(value, run, notation, depth)
    else:
        yield notation.format_scalar(value, kind)


def _format_scalar(value: Value, kind: FeelValueKind) -> str:
    if kind is FeelValueKind.STRING:
        return _quoted(value)
    if kind is FeelValueKind.NUMBER:
        return numeric.format_number(value)
    if kind is FeelValueKind.BOOLEAN:
        return "true" if value else "false"
    if kind in (
        FeelValueKind.DATE,
        FeelValueKind.TIME,
        FeelValueKind.DATE_TIME,
        FeelValueKind.DAYS,
        FeelValueKind.MONTHS,
    ):
        return moments.format_temporal(value)
    return "null" if value is None else kind.value


def _quoted(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"') + '"'


def _format_range(value: Range, run: Evaluation, notation: Notation, depth: int) -> Iterator[str]:
    # A range that was written as a comparison, such as `(< 5)`, has its operator in `sign`.
    if value.sign is not None:
        yield f"({value.sign} "
        yield from format_parts(value.start if value.end is None else value.end, run, notation, depth + 1)
        yield ")"
        return
    yield "[" if value.start_included else "("
    yield from format_parts(value.start, run, notation, depth + 1)
    yield ".."
    yield from format_parts(value.end, run, notation, depth + 1)
    yield "]" if value.end_included else ")"


_FEEL: Final = Notation(
    ", ", ": ", lambda name: name if is_name(name) else _quoted(name), _format_scalar, has_ranges=True
)
