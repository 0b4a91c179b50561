"""The time axis of the milestone chart. Positions are percentages, so labels keep their size on any screen."""

from __future__ import annotations

import datetime as dt
import math
from dataclasses import dataclass
from typing import Final

_MARGIN: Final = 3
_MAX_TICKS: Final = 3  # as many dates as fit on a phone
_LABEL_MARGIN: Final = 12


@dataclass(frozen=True, slots=True)
class Axis:
    """A range of days, drawn from left to right."""

    first: dt.date
    last: dt.date

    def x(self, day: dt.date) -> float:
        """Return the position of a day as a percentage of the chart's width."""
        share = (day - self.first).days / max(1, (self.last - self.first).days)
        return round(_MARGIN + share * (100 - 2 * _MARGIN), 2)

    @property
    def ticks(self) -> list[dt.date]:
        """The days to label: first days of months, or any days if the range is too short for two of those."""
        days = (self.first + dt.timedelta(days=offset) for offset in range((self.last - self.first).days))
        fitting = [day for day in days if _LABEL_MARGIN <= self.x(day) <= 100 - _LABEL_MARGIN]
        months = [day for day in fitting if day.day == 1]
        chosen = months if len(months) > 1 else fitting
        return chosen[:: max(1, math.ceil(len(chosen) / _MAX_TICKS))]
