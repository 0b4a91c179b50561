"""Defines dated settings for when offices open and close, and for the time of day at which work is due."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar.local_time import END_OF_DAY, OFFICE_CLOSES, OFFICE_OPENS


@dataclass(frozen=True, slots=True, kw_only=True)
class Hours:
    """The working hours of an area from a day on, in Thailand's time."""

    area: str
    valid_from: dt.date
    opens: dt.time
    closes: dt.time
    due_at: dt.time
    """The latest time at which work due that day is on time, either closing time or the end of the day."""


DEFAULT_HOURS: Final = Hours(
    area="TH", valid_from=dt.date.min, opens=OFFICE_OPENS, closes=OFFICE_CLOSES, due_at=END_OF_DAY
)
"""The default follows the announcement of the Prime Minister's Office on working hours and holidays."""


def hours_on(day: dt.date, settings: Sequence[Hours], areas: Sequence[str]) -> Hours:
    """Return the newest working hours of the smallest area that has any in force on a day.

    Args:
        day: The day to look up.
        settings: The working hours, in the order in which they were created.
        areas: The areas that contain the unit, from the largest to the smallest.
    """
    for area in reversed(areas):
        applicable = [hours for hours in settings if hours.area == area and hours.valid_from <= day]
        if applicable:
            # If two settings start on the same date, the one that was created later applies.
            return max(reversed(applicable), key=lambda hours: hours.valid_from)
    return DEFAULT_HOURS
