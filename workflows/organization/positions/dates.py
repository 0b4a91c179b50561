"""Converts between the days that people enter and the moments that the register stores."""

from __future__ import annotations

import datetime as dt

from saanphaen.workflows.core.calendar import day_of, moment_of


def start_of_day(day: dt.date) -> dt.datetime:
    """Return the moment at which a day begins in Thailand."""
    return moment_of(day, dt.time())


def end_of_day(day: dt.date) -> dt.datetime:
    """Return the moment at which a day is over. The day itself still belongs to the period."""
    return start_of_day(day + dt.timedelta(days=1))


def last_day(end: dt.datetime | None) -> dt.date | None:
    """Return the last day of a period that is over at a moment."""
    return day_of(end - dt.timedelta.resolution) if end is not None else None
