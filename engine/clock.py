"""The clock of the machine: the one place below the host where the time is read."""

from __future__ import annotations

import datetime as dt


class SystemClock:
    """The default clock, which reads the system time."""

    def now(self) -> dt.datetime:
        """Return the current time in UTC."""
        return dt.datetime.now(dt.UTC)  # noqa: TID251 (the one place where the clock is read)
