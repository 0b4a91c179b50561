"""A simulated clock whose time is set by a script."""

from __future__ import annotations

import datetime as dt


class ScriptClock:
    """A clock that returns the time it was last set to. It never goes backwards."""

    def __init__(self, moment: dt.datetime) -> None:
        self._now = moment.astimezone(dt.UTC)

    def now(self) -> dt.datetime:
        """Return the current simulated time."""
        return self._now

    def go_to(self, moment: dt.datetime) -> None:
        """Advance to a later time. An earlier time leaves the clock unchanged."""
        self._now = max(self._now, moment.astimezone(dt.UTC))
