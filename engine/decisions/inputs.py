"""Converts ISO strings from JSON or forms to the dates, times and durations that a decision declares."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from saanphaen.engine.feel.moments import read_date, read_date_time, read_duration, read_time
from saanphaen.engine.feel.values import FeelType, FeelValueKind, Value, YearsMonthsDuration


def _read_years_months_duration(text: str) -> Value:
    duration = read_duration(text)
    return duration if isinstance(duration, YearsMonthsDuration) else None


def _read_days_time_duration(text: str) -> Value:
    duration = read_duration(text)
    return None if isinstance(duration, YearsMonthsDuration) else duration


_READERS: Final[Mapping[str, Callable[[str], Value]]] = {
    FeelValueKind.DATE.value: read_date,
    FeelValueKind.TIME.value: read_time,
    FeelValueKind.DATE_TIME.value: lambda text: read_date_time(text) or read_date(text),
    FeelValueKind.DAYS.value: _read_days_time_duration,
    FeelValueKind.MONTHS.value: _read_years_months_duration,
}


def convert_to_declared_type(value: Value, kind: FeelType) -> Value:
    """Convert the strings in a value to the dates, times and durations that its type declares.

    A string that cannot be parsed is left unchanged, so that the later type check can report it.
    """
    if isinstance(value, str):
        reader = _READERS.get(kind.name)
        parsed = None if reader is None else reader(value)
        return value if parsed is None else parsed
    if isinstance(value, list) and kind.name == FeelValueKind.LIST.value and kind.inner:
        return [convert_to_declared_type(item, kind.inner[0]) for item in value]
    if isinstance(value, Mapping) and kind.name == FeelValueKind.CONTEXT.value and kind.members:
        members = dict(kind.members)
        return {
            name: convert_to_declared_type(item, members[name]) if name in members else item
            for name, item in value.items()
        }
    return value
