"""Counts requests and their durations in memory that all web processes of a server share.

The server creates the application and then forks, so its processes inherit one anonymous memory map. Each process
writes to a row of its own, because a shared lock would stay locked if its holder were killed. The counts of a replaced
process stay in its row, so the totals fall only when the whole server restarts.
"""

from __future__ import annotations

import mmap
import os
import threading
import time
from bisect import bisect_left
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import TYPE_CHECKING, Any, Final

from saanphaen.web.core.http.request_limits import API_PATHS

if TYPE_CHECKING:
    from _typeshed.wsgi import StartResponse, WSGIApplication, WSGIEnvironment

KINDS: Final = ("page", "change", "api")
STATUSES: Final = ("2xx", "3xx", "4xx", "5xx")
BOUNDS: Final = (0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, float("inf"))
"""The upper ends, in seconds, of the buckets for durations."""
_UNCOUNTED: Final = ("/static/", "/healthz", "/metrics")
_ROWS: Final = 1024  # After this many forks a row is used again, which at worst loses a rare count.
_CELLS_PER_KIND: Final = len(STATUSES) + len(BOUNDS) + 1  # the last one sums the seconds
_CELLS_PER_ROW: Final = len(KINDS) * _CELLS_PER_KIND
_SERVER_ERROR: Final = 500


@dataclass(slots=True)
class _Forks:
    """Gives each forked process the next row."""

    count: int = 0
    own_row: int = 0

    def note(self) -> None:
        self.count += 1

    def take_row(self) -> None:
        self.own_row = self.count % _ROWS


_forks: Final = _Forks()
os.register_at_fork(before=_forks.note, after_in_child=_forks.take_row)


@dataclass(frozen=True, slots=True)
class RequestTotals:
    """The requests of one kind since the server started."""

    by_status: Mapping[str, float]
    within_bounds: Sequence[float]  # how many took at most each of `BOUNDS`
    seconds: float


def shared_numbers(count: int) -> memoryview[float]:
    """Return zeros in memory that this process shares with those that it forks later."""
    return memoryview(mmap.mmap(-1, 8 * count)).cast("d")


class RequestCounter:
    """A WSGI middleware that measures each request until its response is ready to be sent."""

    def __init__(self, app: WSGIApplication) -> None:
        self._app = app
        self._cells = shared_numbers(_ROWS * _CELLS_PER_ROW)
        self._lock = threading.Lock()

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Serve a request and count it. One that ends with an exception counts as a server error."""
        path = environ.get("PATH_INFO", "")
        if path.startswith(_UNCOUNTED):
            return self._app(environ, start_response)
        is_reading = environ.get("REQUEST_METHOD") in {"GET", "HEAD"}
        kind = "api" if API_PATHS.match(path) else "page" if is_reading else "change"
        status = _SERVER_ERROR

        def note_status(line: str, *others: Any) -> Any:
            nonlocal status
            status = int(line[:3])
            return start_response(line, *others)

        began = time.perf_counter()
        try:
            return self._app(environ, note_status)
        finally:
            self.count(kind, status, time.perf_counter() - began)

    def count(self, kind: str, status: int, seconds: float) -> None:
        """Add a request to this process's row."""
        start = _forks.own_row * _CELLS_PER_ROW + KINDS.index(kind) * _CELLS_PER_KIND
        status_index = min(max(status // 100 - 2, 0), len(STATUSES) - 1)
        with self._lock:
            self._cells[start + status_index] += 1
            self._cells[start + len(STATUSES) + bisect_left(BOUNDS, seconds)] += 1
            self._cells[start + _CELLS_PER_KIND - 1] += seconds

    def totals(self, kind: str) -> RequestTotals:
        """Return the sums of all processes."""
        start = KINDS.index(kind) * _CELLS_PER_KIND
        *counts, seconds = (sum(self._cells[start + cell :: _CELLS_PER_ROW]) for cell in range(_CELLS_PER_KIND))
        return RequestTotals(dict(zip(STATUSES, counts, strict=False)), [*accumulate(counts[len(STATUSES) :])], seconds)
