"""How many threads work on the requests of one process.

Python computes in one thread at a time. Where two requests share a process each is held up by the other at every
question to SQLite, and whoever holds its write lock holds up all processes: so there one thread takes one request after
another, and a further one comes only beside a request that takes long. Threads that took turns would have to be woken.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Final
from wsgiref.types import StartResponse, WSGIApplication, WSGIEnvironment

from web.core.runtime.cpu_slots import COMPUTING, WAITING

_PATIENCE: Final = 0.05  # seconds after which a request is no longer waited for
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
        self._most = threads
        self._patience = patience if in_turn else 0
        cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
        self._cores = max(1, cores // workers)  # this process's share
        self._lock = threading.Lock()
        self._begun: dict[int, float] = {}  # when the requests at work began, by their threads
        self._computing: list[threading.Event] = []  # in the order of coming; set for those that have a core
        self._waiting: set[int] = set()  # the threads of long polls, whose number the API limits
        self.threads = 1 if in_turn else threads

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Answer a request."""
        environ[COMPUTING] = self._aside
        environ[WAITING] = self._wait
        if environ.get("HTTP_X_FORWARDED_PROTO") == "https" and environ["REMOTE_ADDR"] in {"127.0.0.1", "::1"}:
            environ["wsgi.url_scheme"] = "https"  # a proxy of this machine, counted or not: the cookie stays secure
        return self._app(environ, start_response)

    def work(self, answer: Callable[[], None]) -> None:
        """Let this thread work on a request, to the end of an answer that is made piece by piece."""
        thread = threading.get_ident()
        self._begun[thread] = time.monotonic()
        try:
            answer()
        finally:
            del self._begun[thread]
            if self._patience and self.threads > 1 + len(self._waiting):
                self._count_threads()

    def make_way(self) -> float | None:
        """Let requests that wait pass those that take long; return in how many seconds to ask again, if at all."""
        if not self._patience:
            return None
        self._count_threads()
        return self._patience / 2

    @contextmanager
    def _aside(self) -> Iterator[None]:
        """Wait for a core and use it; another thread serves the others meanwhile."""
        thread, called = threading.get_ident(), threading.Event()
        del self._begun[thread]
        self._change(self._computing.append, called)
        try:
            called.wait()
            yield
        finally:
            self._begun[thread] = time.monotonic()
            self._change(self._computing.remove, called)

    @contextmanager
    def _wait(self) -> Iterator[None]:
        """Let a request be idle without using a working thread or a core."""
        thread = threading.get_ident()
        del self._begun[thread]
        self._waiting.add(thread)
        try:
            self._count_threads()
            yield
        finally:
            self._begun[thread] = time.monotonic()
            self._waiting.remove(thread)
            self._count_threads()

    def _change(self, change: Callable[[threading.Event], None], whose: threading.Event) -> None:
        with self._lock:
            change(whose)
            for called in self._computing[: self._cores]:
                called.set()
        self._count_threads()

    def _count_threads(self) -> None:
        with self._lock:
            long_ago = time.monotonic() - self._patience
            slow = sum(begun <= long_ago for begun in self._begun.copy().values())
            working = min(1 + slow, self._most) if self._patience else self._most
            wanted = working + min(len(self._computing), _MOST_COMPUTING) + len(self._waiting)
            if wanted != self.threads:
                self.threads = wanted
                self._set_threads(wanted)
