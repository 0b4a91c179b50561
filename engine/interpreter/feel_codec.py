"""Registers storage formats for FEEL's month durations, ranges and dates outside Python's range."""

from __future__ import annotations

from typing import Any

from saanphaen.engine.codec import from_json, register, to_json
from saanphaen.engine.feel import Range, YearsMonthsDuration
from saanphaen.engine.feel.far_dates import FarDate, FarMoment
from saanphaen.engine.feel.moments import format_temporal, read_date, read_date_time


def _encode_months(value: YearsMonthsDuration) -> int:
    return value.months


def _encode_range(value: Range) -> list[object]:
    return [to_json(value.start), to_json(value.end), value.start_included, value.end_included, value.sign]


def _decode_range(stored: Any) -> Range:
    start, end, start_included, end_included, sign = stored
    return Range(from_json(start), from_json(end), start_included, end_included, sign)


register(YearsMonthsDuration, "$months", _encode_months, YearsMonthsDuration)
register(Range, "$range", _encode_range, _decode_range)
register(FarDate, "$fardate", format_temporal, read_date)
register(FarMoment, "$farmoment", format_temporal, read_date_time)
