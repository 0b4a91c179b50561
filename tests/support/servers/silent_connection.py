"""A line to a server on loopback that can be muted: connections stand, greetings are taken, and nothing comes back."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress


class MuteLine:
    """Passes on what both sides say, unless it is muted; what is said meanwhile arrives later."""

    def __init__(self, port: int) -> None:
        self._behind = port
        self._speaks = threading.Event()
        self._speaks.set()
        self._door = socket.create_server(("127.0.0.1", 0))
        self.port = int(self._door.getsockname()[1])
        self._lines: list[socket.socket] = []
        threading.Thread(target=self._serve, daemon=True).start()

    @contextmanager
    def muted(self) -> Iterator[None]:
        """Say nothing for a while, as a server that was stopped (SIGSTOP): the system still takes what is sent."""
        self._speaks.clear()
        try:
            yield
        finally:
            self._speaks.set()

    def close(self) -> None:
        """Hang up."""
        self._speaks.set()
        for line in [self._door, *self._lines]:
            with suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)
            line.close()

    def _serve(self) -> None:
        with suppress(OSError):
            while True:
                caller, _address = self._door.accept()
                server = socket.create_connection(("127.0.0.1", self._behind))
                self._lines += [caller, server]
                for ends in ((caller, server), (server, caller)):
                    threading.Thread(target=self._pass_on, args=ends, daemon=True).start()

    def _pass_on(self, one: socket.socket, other: socket.socket) -> None:
        with suppress(OSError):
            while said := one.recv(65536):
                self._speaks.wait()
                other.sendall(said)
        with suppress(OSError):
            other.shutdown(socket.SHUT_WR)
