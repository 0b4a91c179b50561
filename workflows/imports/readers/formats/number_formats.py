"""Converts a cell's number into the date, time or percentage that its number format shows."""

from __future__ import annotations

import datetime as dt
from enum import Enum
from typing import Final

from saanphaen.workflows.imports.readers.sheets import Value


class DisplayKind(Enum):
    """How a number is shown."""

    NUMBER = "number"
    DATE = "date"
    TIME = "time"
    PERCENT = "percent"


_EPOCH: Final = dt.datetime(1899, 12, 30)  # noqa: DTZ001 (spreadsheets have no time zones)
_EPOCH_1904: Final = dt.datetime(1904, 1, 1)  # noqa: DTZ001
_FALSE_LEAP_DAY: Final = 60  # Excel's serial number for 29 February 1900, a day that did not exist
_SECONDS_PER_DAY: Final = 86_400


def to_displayed_value(number: float, display: DisplayKind, *, since_1904: bool = False) -> Value:
    """Return a number as its cell shows it. `since_1904` selects Excel's 1904 date system."""
    if display is DisplayKind.PERCENT:
        return _int_if_whole(round(float(number) * 100, 10))
    if display is DisplayKind.NUMBER:
        return _int_if_whole(number)
    if display is DisplayKind.TIME and 0 <= number < 1:
        return (_EPOCH + dt.timedelta(days=number)).strftime("%H:%M")
    return date_of(number, since_1904=since_1904) or _int_if_whole(number)


def date_of(number: float, *, since_1904: bool = False) -> dt.date | None:
    """Return the date or datetime of an Excel serial number, or None if it is out of range."""
    if not 0 < number < 3_000_000:  # noqa: PLR2004 (the year 9999)
        return None
    epoch = _EPOCH_1904 if since_1904 else _EPOCH
    if not since_1904 and number < _FALSE_LEAP_DAY:
        epoch += dt.timedelta(days=1)
    seconds = round((number % 1) * _SECONDS_PER_DAY)
    try:
        moment = epoch + dt.timedelta(days=int(number), seconds=seconds)
    except OverflowError:
        return None
    return moment if seconds else moment.date()


def parse_iso_moment(text: str) -> dt.date | None:
    """Parse a timestamp such as 2027-04-13T00:00:00. Midnight gives a date, and invalid text gives None."""
    try:
        moment = dt.datetime.fromisoformat(text)
    except ValueError:
        return None
    return moment if moment.time() != dt.time() else moment.date()


def _int_if_whole(number: float) -> int | float:
    return int(number) if float(number).is_integer() else number
