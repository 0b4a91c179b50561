"""Late means late by one's own fault: the one rule from when lateness is counted, for pages, boards and messages."""

from __future__ import annotations

import datetime as dt
from typing import overload


def came_late(due: dt.datetime | None, came: dt.datetime | None) -> bool:
    """Tell whether the date of some work had passed before it came."""
    return due is not None and came is not None and came > due


@overload
def late_from(due: dt.datetime, came: dt.datetime | None) -> dt.datetime: ...
@overload
def late_from(due: dt.datetime | None, came: dt.datetime | None) -> dt.datetime | None: ...
def late_from(due: dt.datetime | None, came: dt.datetime | None) -> dt.datetime | None:
    """Return from when days of lateness are counted: the due moment, or when the work came if that was later."""
    return came if came_late(due, came) else due


def how_pressing(due: dt.datetime | None, came: dt.datetime, now: dt.datetime) -> tuple[int, dt.datetime, dt.datetime]:
    """Return the place of some work in the order of urgency: what is late by one's own fault first, then by date."""
    if due is None:
        return 2, came, came
    return 0 if came <= due < now else 1, due, came
