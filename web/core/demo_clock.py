"""The demo's clock: system time plus an offset that all processes read from one file."""

from __future__ import annotations

import datetime as dt
from pathlib import Path

from saanphaen.engine import SystemClock


class DemoClock:
    """A running clock that can jump forward. The offset survives a restart."""

    def __init__(self, folder: Path) -> None:
        self._file = folder / "clock-offset"

    def now(self) -> dt.datetime:
        """Return the current demo time."""
        return SystemClock().now() + self._offset()

    def advance(self, by: dt.timedelta) -> None:
        """Jump forward. The file is replaced atomically, because other processes read it at any time."""
        self._file.parent.mkdir(parents=True, exist_ok=True)
        temporary = self._file.with_suffix(".new")
        temporary.write_text(str((self._offset() + by).total_seconds()), "ascii")
        temporary.replace(self._file)

    def _offset(self) -> dt.timedelta:
        try:
            return dt.timedelta(seconds=float(self._file.read_bytes()))
        except FileNotFoundError:
            return dt.timedelta()
