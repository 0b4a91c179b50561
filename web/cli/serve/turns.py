"""In which order the requests of one process are worked on.

Python computes in one thread at a time. Where two requests share a process each is held up by the other at every
question to SQLite, and whoever holds its write lock holds up all processes: so there they go one after another.
"""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Final
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from web.core.cpu_slots import COMPUTING

_PATIENCE: Final = 0.05  # seconds after which a request no longer waits for the one before
_MOST_COMPUTING: Final = 64  # requests that compute for long, or wait for it, beside those at work


class Turns:
    """Stands before the application: lets requests go `in_turn`, and sets aside those that compute for long."""

    def __init__(
        self,
        app: WSGIApplication,
        set_threads: Callable[[int], None],
        *,
        workers: int,
        threads: int,
        in_turn: bool,
        patience: float = _PATIENCE,
    ) -> None:
        self._app = app
        self._set_threads = set_threads
        self._threads = threads
        self._patience = patience if in_turn else 0
        self._cores = max(1, len(os.sched_getaffinity(0)) // workers)  # this process's share
        self._lock = threading.Lock()
        self._latest: threading.Event | None = None  # set when the request that came last is done
        self._computing: list[threading.Event] = []  # in the order of coming; set for those that have a core

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Answer a request when the one before is done, or has taken long."""
        done = threading.Event()
        with self._lock:
            before, self._latest = self._latest, done
        if before is not None and self._patience:
            before.wait(self._patience)
        environ[COMPUTING] = partial(self._aside, done)
        if environ.get("HTTP_X_FORWARDED_PROTO") == "https" and environ["REMOTE_ADDR"] in {"127.0.0.1", "::1"}:
            environ["wsgi.url_scheme"] = "https"  # a proxy of this machine, counted or not: the cookie stays secure
        try:
            return self._app(environ, start_response)
        finally:
            done.set()

    @contextmanager
    def _aside(self, done: threading.Event) -> Iterator[None]:
        """Wait for a core and use it; another thread serves the others meanwhile."""
        done.set()
        called = threading.Event()
        self._change(self._computing.append, called)
        try:
            called.wait()
            yield
        finally:
            self._change(self._computing.remove, called)

    def _change(self, change: Callable[[threading.Event], None], whose: threading.Event) -> None:
        with self._lock:
            change(whose)
            for called in self._computing[: self._cores]:
                called.set()
            self._set_threads(self._threads + min(len(self._computing), _MOST_COMPUTING))
