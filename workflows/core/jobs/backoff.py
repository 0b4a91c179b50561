"""The growing delay between attempts at work that failed."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final


@dataclass(frozen=True, slots=True, kw_only=True)
class Backoff:
    """An exponential delay with an upper limit."""

    first: dt.timedelta
    factor: int
    longest: dt.timedelta

    def after(self, failures: int) -> dt.timedelta:
        """Return how long to wait after this many failures in a row."""
        delay = self.first
        for _ in range(failures - 1):
            delay = min(delay * self.factor, self.longest)
        return delay


DEFAULT_BACKOFF: Final = Backoff(first=dt.timedelta(minutes=1), factor=3, longest=dt.timedelta(hours=4))
"""Used for jobs, notifications and email to citizens."""
