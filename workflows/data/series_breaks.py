"""Breaks in a series: changes of method or boundary, across which values must not be compared or added."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable
from typing import Literal, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.data.areas import SPLITS
from saanphaen.workflows.data.models import Measure, Series
from saanphaen.workflows.data.periods import first_day, last_day


class Break(NamedTuple):
    """The first day of a new method or boundary."""

    on: dt.date
    cause: Literal["method", "area"]
    areas: tuple[str, ...] = ()  # the new area, and the one from which it was separated


def breaks_of(measure: Measure, series: Series) -> list[Break]:
    """Return the breaks of a series, oldest first, including those outside its periods."""
    area = series.area
    breaks = [Break(split.on, "area", (split.new, split.old)) for split in SPLITS if area in {split.new, split.old}]
    if measure.method_since is not None:
        breaks.append(Break(measure.method_since, "method"))
    return sorted(breaks)


def load_breaks(session: Session, series_ids: Collection[int]) -> dict[int, list[Break]]:
    """Return the breaks of those series that have any, by series ID."""
    if not series_ids:
        return {}
    split_areas = {area for split in SPLITS for area in (split.new, split.old)}
    query = select(Measure, Series).join_from(Series, Measure).where(Series.id.in_(series_ids))
    query = query.where(Measure.method_since.is_not(None) | Series.area.in_(split_areas))
    return {series.id: breaks_of(measure, series) for measure, series in session.execute(query)}


def comparable(measure: Measure, series: Series, period: str, other: str) -> bool:
    """Return whether no break separates two periods."""
    breaks = ((series_break.on, series.period_kind) for series_break in breaks_of(measure, series))
    return not spans_break(breaks, period, other)


def spans_break(breaks: Iterable[tuple[dt.date, str]], period: str, other: str) -> bool:
    """Return whether a break, given as its day and its series' kind of period, separates two periods.

    A period that contains a break compares with neither side, because publishers differ in how they count it.
    """
    earlier, later = sorted((period, other))
    return period != other and any(first_day(earlier, kind) < day <= last_day(later, kind) for day, kind in breaks)
