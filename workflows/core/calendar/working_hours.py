"""Working hours of offices as dated settings: when they open and close, and at what time a due day is over."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from workflows.core.calendar.local_time import END_OF_DAY, OFFICE_CLOSES, OFFICE_OPENS


@dataclass(frozen=True, slots=True, kw_only=True)
class Hours:
    """The working hours of an area from a day on, in Thailand's time."""

    area: str
    valid_from: dt.date
    opens: dt.time
    closes: dt.time
    due_at: dt.time
    """Until when something due that day is on time: the end of the business day, or of the day."""


USUAL: Final = Hours(area="TH", valid_from=dt.date.min, opens=OFFICE_OPENS, closes=OFFICE_CLOSES, due_at=END_OF_DAY)
"""What holds where nothing else is set: announcement of the Prime Minister's Office on working hours and holidays."""


def hours_on(day: dt.date, settings: Sequence[Hours], areas: Sequence[str]) -> Hours:
    """Return the hours of a day: of the smallest area that has any by then, the newest of them.

    Args:
        day: Which.
        settings: In the order in which they were made.
        areas: From the largest to the smallest, as a unit lies in them.
    """
    for area in reversed(areas):
        known = [hours for hours in settings if hours.area == area and hours.valid_from <= day]
        if known:
            return max(enumerate(known), key=lambda each: (each[1].valid_from, each[0]))[1]
    return USUAL
