"""A circuit breaker for an unresponsive database server, so that callers fail at once instead of waiting."""

from __future__ import annotations

import threading
import time
from typing import Final

from psycopg import OperationalError

_RETRY_INTERVAL: Final = 3.0  # Seconds until another caller may try the server.


class ServerSilent(OperationalError):
    """Expected an answer of the server within its time, but there was none; the connection is given up."""


class Outage:
    """Lets one caller at a time test an unresponsive server, and fails all other callers at once."""

    def __init__(self) -> None:
        self.is_suspected = False
        self._blocked_until = 0.0
        self._lock = threading.Lock()

    def suspect(self) -> None:
        """Record that a statement timed out, so that the next connection is tested before use."""
        self.is_suspected = True

    def confirm(self) -> None:
        """Record that a ping or connection attempt timed out, and block callers until the next retry."""
        with self._lock:
            self.is_suspected = True
            self._blocked_until = time.monotonic() + _RETRY_INTERVAL

    def fail_if_blocked(self) -> None:
        """Check that the caller may try the server now.

        Raises:
            ServerSilent: Another caller has just found the server unresponsive, or is testing it.
        """
        if not self.is_suspected:
            return
        with self._lock:
            now = time.monotonic()
            if now < self._blocked_until:
                raise ServerSilent("Expected an answer of the database's server, but it has been silent.")
            self._blocked_until = now + _RETRY_INTERVAL

    def end(self) -> None:
        """Record that the server responds again."""
        self.is_suspected = False
        self._blocked_until = 0.0
