"""Controls how many threads serve requests in one web process.

Python runs one thread at a time. Two requests in one process delay each other at every SQLite query, and a request that
holds the write lock then delays all processes. With SQLite, one thread therefore serves requests in sequence, and
another is added only while a request is slow. Several threads that took turns would have to be woken each time.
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

_PATIENCE: Final = 0.05  # after this time, other requests no longer wait for a request
_MOST_COMPUTING: Final = 64  # extra threads for CPU-heavy requests that use or wait for a core


class Turns:
    """WSGI middleware that adjusts the number of threads.

    With `in_turn`, requests run one at a time. CPU-heavy requests and long polls get extra threads.
    """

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
        self._begun: dict[int, float] = {}  # the start time of each active request, by thread ID
        self._computing: list[threading.Event] = []  # in arrival order; an event is set once it has a core
        self._waiting: set[int] = set()  # the threads of long polls, whose number the API limits
        self.threads = 1 if in_turn else threads

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Add the scheduling hooks to the WSGI environment, and call the application."""
        environ[COMPUTING] = self._aside
        environ[WAITING] = self._wait
        if environ.get("HTTP_X_FORWARDED_PROTO") == "https" and environ["REMOTE_ADDR"] in {"127.0.0.1", "::1"}:
            environ["wsgi.url_scheme"] = "https"  # keeps cookies secure behind a local proxy, trusted or not
        return self._app(environ, start_response)

    def work(self, answer: Callable[[], None]) -> None:
        """Serve a request on this thread, counting it as active until even a streamed response has ended."""
        thread = threading.get_ident()
        self._begun[thread] = time.monotonic()
        try:
            answer()
        finally:
            del self._begun[thread]
            if self._patience and self.threads > 1 + len(self._waiting):
                self._count_threads()

    def make_way(self) -> float | None:
        """Add threads so that queued requests can pass slow ones. Return the seconds until the next check, if any."""
        if not self._patience:
            return None
        self._count_threads()
        return self._patience / 2

    @contextmanager
    def _aside(self) -> Iterator[None]:
        """Wait for a free core and hold it during the block, while another thread serves other requests."""
        thread = threading.get_ident()
        core_granted = threading.Event()
        del self._begun[thread]
        self._change(self._computing.append, core_granted)
        try:
            core_granted.wait()
            yield
        finally:
            self._begun[thread] = time.monotonic()
            self._change(self._computing.remove, core_granted)

    @contextmanager
    def _wait(self) -> Iterator[None]:
        """Mark a request as idle during the block, so that it counts towards neither the thread nor the core limit."""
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
        """Add an event to the queue or remove it, and then wake the requests that now have a core."""
        with self._lock:
            change(whose)
            for core_granted in self._computing[: self._cores]:
                core_granted.set()
        self._count_threads()

    def _count_threads(self) -> None:
        with self._lock:
            slow_cutoff = time.monotonic() - self._patience
            slow = sum(started_at <= slow_cutoff for started_at in self._begun.copy().values())
            working = min(1 + slow, self._most) if self._patience else self._most
            thread_count = working + min(len(self._computing), _MOST_COMPUTING) + len(self._waiting)
            if thread_count != self.threads:
                self.threads = thread_count
                self._set_threads(thread_count)
