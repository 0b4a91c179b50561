"""Parses the cells of a date column."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import PartialDate, common_era, read_date, read_month_or_year
from saanphaen.workflows.imports.readers.formats.number_formats import date_of
from saanphaen.workflows.imports.readers.sheets import Value

_SERIAL: Final = re.compile(r"\d{5}(?:\.\d+)?")  # Excel's serial number of a day, such as 46447.
_SERIAL_RANGE: Final = (15_000, 80_000)  # from 1941 to 2119
_REMARK: Final = re.compile(r"(?<=.)\s*\((?!GMT|UTC)[^()]*\)$")  # "30 ก.ย. 2569 (เกษียณ)"


def read_date_cell(value: Value, *, month_first: bool = False) -> PartialDate | None:
    """Parse a cell of a date column, which may also hold a serial number or only a month or year."""
    text = _REMARK.sub("", canonical(str(value or "")))
    if isinstance(value, dt.date):
        day = common_era(value)
    elif _SERIAL.fullmatch(text):
        day = (
            common_era(serial_date)
            if _SERIAL_RANGE[0] < float(text) < _SERIAL_RANGE[1] and (serial_date := date_of(float(text)))
            else None
        )
    else:
        day = read_date(text, month_first=month_first)
    return PartialDate(day, day) if day is not None else read_month_or_year(text)
