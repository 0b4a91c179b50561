"""What the number format of a cell makes of a number: a date, a time, a share of a hundred."""

from __future__ import annotations

import datetime as dt
from enum import Enum
from typing import Final

from workflows.imports.readers.sheets import Value


class Shows(Enum):
    """How a number is shown."""

    NUMBER = "number"
    DATE = "date"
    TIME = "time"
    PERCENT = "percent"


_BEGINS: Final = dt.datetime(1899, 12, 30)  # noqa: DTZ001 (a sheet knows no zones)
_BEGINS_1904: Final = dt.datetime(1904, 1, 1)  # noqa: DTZ001
_NO_LEAP_DAY: Final = 60  # Excel counts 29 February 1900, which never was
_A_DAY: Final = 86_400


def as_shown(number: float, how: Shows, *, since_1904: bool = False) -> Value:
    """Return a number as its cell shows it."""
    if how is Shows.PERCENT:
        return _whole(round(float(number) * 100, 10))
    if how is Shows.NUMBER:
        return _whole(number)
    if how is Shows.TIME and 0 <= number < 1:
        return (_BEGINS + dt.timedelta(days=number)).strftime("%H:%M")
    return date_of(number, since_1904=since_1904) or _whole(number)


def date_of(number: float, *, since_1904: bool = False) -> dt.date | None:
    """Return the day, or the moment, that a number of Excel means; None where no calendar has it."""
    if not 0 < number < 3_000_000:  # noqa: PLR2004 (the year 9999)
        return None
    begins = _BEGINS_1904 if since_1904 else _BEGINS + dt.timedelta(days=number < _NO_LEAP_DAY)
    seconds = round((number % 1) * _A_DAY)
    try:
        moment = begins + dt.timedelta(days=int(number), seconds=seconds)
    except OverflowError:
        return None
    return moment if seconds else moment.date()


def written_moment(text: str) -> dt.date | None:
    """Return the day, or the moment, that a workbook writes as 2027-04-13T00:00:00."""
    try:
        moment = dt.datetime.fromisoformat(text)
    except ValueError:
        return None
    return moment if moment.time() != dt.time() else moment.date()


def _whole(number: float) -> int | float:
    return int(number) if float(number).is_integer() else number
