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

from saanphaen.web.core.runtime.cpu_slots import COMPUTING, WAITING

_SLOW_REQUEST_SECONDS: Final = 0.05  # after this time, other requests no longer wait for a request
_BUSY_SECONDS: Final = 0.2  # a request that has run this long makes its process a poor choice for other clients
_MAX_COMPUTING: Final = 64  # extra threads for CPU-heavy requests that use or wait for a core


class ThreadLimiter:
    """WSGI middleware that adjusts the number of threads.

    With `one_at_a_time`, requests run in sequence. CPU-heavy requests and long polls get extra threads.
    """

    def __init__(
        self,
        app: WSGIApplication,
        set_threads: Callable[[int], None],
        *,
        workers: int,
        threads: int,
        one_at_a_time: bool,
        slow_after: float = _SLOW_REQUEST_SECONDS,
    ) -> None:
        self._app = app
        self._set_threads = set_threads
        self._max_threads = threads
        self._slow_after = slow_after if one_at_a_time else 0
        cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
        self._cores = max(1, cores // workers)  # this process's share
        self._lock = threading.Lock()
        self._started_at: dict[int, float] = {}  # the start time of each active request, by thread ID
        self._computing: list[threading.Event] = []  # in arrival order; an event is set once it has a core
        self._waiting: set[int] = set()  # the threads of long polls, whose number the API limits
        self.threads = 1 if one_at_a_time else threads

    def __call__(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        """Add the scheduling hooks to the WSGI environment, and call the application."""
        environ[COMPUTING] = self._reserve_core
        environ[WAITING] = self._wait
        if environ.get("HTTP_X_FORWARDED_PROTO") == "https" and environ["REMOTE_ADDR"] in {"127.0.0.1", "::1"}:
            environ["wsgi.url_scheme"] = "https"  # keeps cookies secure behind a local proxy, trusted or not
        return self._app(environ, start_response)

    def work(self, serve_request: Callable[[], None]) -> None:
        """Serve a request on this thread, counting it as active until even a streamed response has ended."""
        thread = threading.get_ident()
        self._started_at[thread] = time.monotonic()
        try:
            serve_request()
        finally:
            del self._started_at[thread]
            if self._slow_after and self.threads > 1 + len(self._waiting):
                self._resize_pool()

    def is_busy_with_another_request(self) -> bool:
        """Return whether another thread is serving a long request, other than a long poll or a queued computation."""
        others = self._started_at.copy()
        others.pop(threading.get_ident(), None)
        return any(time.monotonic() - started_at >= _BUSY_SECONDS for started_at in others.values())

    def unblock_queue(self) -> float | None:
        """Add threads so that queued requests can pass slow ones. Return the seconds until the next check, if any."""
        if not self._slow_after:
            return None
        self._resize_pool()
        return self._slow_after / 2

    @contextmanager
    def _reserve_core(self) -> Iterator[None]:
        """Wait for a free core and hold it during the block, while another thread serves other requests."""
        thread = threading.get_ident()
        core_granted = threading.Event()
        del self._started_at[thread]
        self._update_core_queue(self._computing.append, core_granted)
        try:
            core_granted.wait()
            yield
        finally:
            self._started_at[thread] = time.monotonic()
            self._update_core_queue(self._computing.remove, core_granted)

    @contextmanager
    def _wait(self) -> Iterator[None]:
        """Mark a request as idle during the block, so that it counts towards neither the thread nor the core limit."""
        thread = threading.get_ident()
        del self._started_at[thread]
        self._waiting.add(thread)
        try:
            self._resize_pool()
            yield
        finally:
            self._started_at[thread] = time.monotonic()
            self._waiting.remove(thread)
            self._resize_pool()

    def _update_core_queue(self, change: Callable[[threading.Event], None], event: threading.Event) -> None:
        """Add an event to the queue or remove it, and then wake the requests that now have a core."""
        with self._lock:
            change(event)
            for core_granted in self._computing[: self._cores]:
                core_granted.set()
        self._resize_pool()

    def _resize_pool(self) -> None:
        with self._lock:
            slow_cutoff = time.monotonic() - self._slow_after
            slow = sum(started_at <= slow_cutoff for started_at in self._started_at.copy().values())
            working = min(1 + slow, self._max_threads) if self._slow_after else self._max_threads
            thread_count = working + min(len(self._computing), _MAX_COMPUTING) + len(self._waiting)
            if thread_count != self.threads:
                self.threads = thread_count
                self._set_threads(thread_count)
