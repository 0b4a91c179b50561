"""The system clock. This is the only place in the engine that reads the system time."""

from __future__ import annotations

import datetime as dt


class SystemClock:
    """The default clock, which reads the system time."""

    def now(self) -> dt.datetime:
        """Return the current time in UTC."""
        return dt.datetime.now(dt.UTC)  # noqa: TID251 (the one place where the clock is read)
