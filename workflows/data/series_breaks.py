"""Breaks in a series: changes of method or boundary, across which values must not be compared or added."""

from __future__ import annotations

import datetime as dt
from typing import Literal, NamedTuple

from workflows.data.areas import SPLITS
from workflows.data.models import Measure, Series
from workflows.data.periods import first_day, last_day


class Break(NamedTuple):
    """The first day of a new method or boundary."""

    on: dt.date
    cause: Literal["method", "area"]
    areas: tuple[str, ...] = ()  # the new area, and the one from which it was separated


def breaks_of(measure: Measure, series: Series) -> list[Break]:
    """Return the breaks of a series, oldest first, including those outside its periods."""
    area = series.area
    found = [Break(one.on, "area", (one.new, one.old)) for one in SPLITS if area in {one.new, one.old}]
    if measure.method_since is not None:
        found.append(Break(measure.method_since, "method"))
    return sorted(found)


def comparable(measure: Measure, series: Series, one: str, other: str) -> bool:
    """Tell whether no break separates two periods.

    A period that contains a break compares with neither side, because publishers differ in how they count it.
    """
    if one == other or not (breaks := breaks_of(measure, series)):
        return True
    start, end = first_day(min(one, other), series.period_kind), last_day(max(one, other), series.period_kind)
    return not any(start < found.on <= end for found in breaks)
