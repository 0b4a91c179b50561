"""What is known of a server that has fallen silent: who asks meanwhile is told at once, instead of waiting in vain."""

from __future__ import annotations

import threading
import time
from typing import Final

from psycopg import OperationalError

_LASTS: Final = 3.0  # seconds until the next one tries


class ServerSilent(OperationalError):
    """Expected an answer of the server within its time, but there was none; the connection is given up."""


class Outage:
    """Lets one after the other try whether a silent server answers again, and tells all others at once."""

    def __init__(self) -> None:
        self.is_suspected = False
        self._until = 0.0
        self._lock = threading.Lock()

    def suspect(self) -> None:
        """Note that a statement got no answer: the next connection is tried before it is used."""
        self.is_suspected = True

    def notice(self) -> None:
        """Note that the server does not even answer a greeting."""
        with self._lock:
            self.is_suspected = True
            self._until = time.monotonic() + _LASTS

    def ask(self) -> None:
        """Let the caller try the server.

        Raises:
            ServerSilent: Somebody else found it silent, or is trying it just now.
        """
        if not self.is_suspected:
            return
        with self._lock:
            now = time.monotonic()
            if now < self._until:
                raise ServerSilent("Expected an answer of the database's server, but it has been silent.")
            self._until = now + _LASTS

    def end(self) -> None:
        """Note that the server answers."""
        self.is_suspected = False
        self._until = 0.0
