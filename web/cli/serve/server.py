"""Configures waitress in one web process, and decides which client connections stay open.

waitress assigns a thread to a request only when it has arrived completely, and needs no thread to send the response.
"""

from __future__ import annotations

import logging
import math
import resource
import select
import socket
import sys
import time
from contextlib import suppress
from functools import partial
from operator import attrgetter
from typing import Any, Final

from flask import Flask
from typing_extensions import override
from waitress import create_server, wasyncore
from waitress.channel import HTTPChannel
from waitress.task import WSGITask

from web.cli.serve.request_validation import LONGEST_HEAD, Reader, Refusal
from web.cli.serve.thread_limits import Turns
from web.core.config.settings import MOST_DISCARDED
from web.core.http.request_limits import most_taken
from web.core.runtime.cpu_slots import ABANDONED

BACKLOG: Final = 2048  # connections that the kernel queues until they are accepted
_MOST_LINES: Final = 1000  # per process
_FILES_OF_A_LINE: Final = 4  # the socket, and the files for its request and response
_MOST_UPLOADS: Final = 32  # large, slow requests that one process receives at a time
_LARGE: Final = 64 * 1024
_SLOW: Final = 10
_KEPT_ALIVE: Final = 5  # seconds between requests, and for the client to close after the last response
_LAST_CALL: Final = 2  # seconds for one more request on a connection after shutdown begins
_LONGEST_HEAD: Final = 30  # seconds for a request's headers to arrive
_LONGEST_SILENCE: Final = 60  # seconds without progress while a body or response is transferred
_PULSE: Final = 0.2  # between checks for signals and timeouts
_HESITATES: Final = 0.0002  # seconds per open connection, so that a less busy process accepts first
_MANY: Final = 5  # more connections than this add no further delay


class Server:
    """Accepts connections and, at the limit, closes the one that has been idle longest."""

    def __init__(self, app: Flask, door: socket.socket, *, workers: int, threads: int, in_turn: bool) -> None:
        self.app = app
        self.closed_at = math.inf  # when the listening socket was closed
        self._door = door
        self._hesitates = _HESITATES if workers > 1 else 0
        self._swept_at = 0.0
        self._most_lines = _room_for_lines()
        self._watched: dict[int, Any] = {}
        self.turns = Turns(app, self._set_threads, workers=workers, threads=threads, in_turn=in_turn)
        self._waitress = create_server(
            self.turns,
            map=self._watched,
            sockets=[door],
            threads=self.turns.threads,
            backlog=BACKLOG,
            ident="saanphaen",
            clear_untrusted_proxy_headers=False,  # SAANPHAEN_TRUSTED_PROXIES decides which are trusted
            connection_limit=sys.maxsize,  # waitress's limit would block new clients instead of idle ones
            max_request_header_size=LONGEST_HEAD,
            max_request_body_size=sys.maxsize,  # the request parser applies a limit to each request
            outbuf_high_watermark=sys.maxsize,  # a client that reads slowly must not block a thread
            recv_bytes=32 * 1024,
            log_socket_errors=False,
        )
        self._waitress.channel_class = partial(Line, self)
        self._accept = self._waitress.handle_accept
        self._waitress.handle_accept = self._let_in
        logging.getLogger("waitress.queue").setLevel(logging.ERROR)  # queued requests are normal
        logging.getLogger("waitress").addFilter(_without_names)

    def lines(self) -> list[Line]:
        """Return the open connections."""
        return list(self._waitress.active_channels.values())

    def look_after_lines(self) -> None:
        """Run one iteration of the I/O loop, and periodically close timed-out connections and excess slow uploads."""
        next_check = self.turns.make_way() if self._waitress.task_dispatcher.queue else None
        wasyncore.loop(min(next_check or _PULSE, _PULSE), use_poll=True, map=self._watched, count=1)
        now = _now()
        if abs(now - self._swept_at) >= _PULSE:
            self._swept_at = now
            for connection in self._waited_for():
                if connection.is_overdue(now):
                    connection.cut()
            slow_uploads = [connection for connection in self._waited_for() if connection.is_slow_upload(now)]
            for connection in slow_uploads[:-_MOST_UPLOADS]:
                connection.cut()

    def close_door(self) -> None:
        """Accept the queued connections and stop listening. Every later response closes its connection."""
        self.closed_at = _now()
        for _ in range(BACKLOG):
            if not select.select([self._door], [], [], 0)[0]:
                break
            self._accept()
        self._waitress.del_channel()
        self._door.close()

    def _let_in(self) -> None:
        """Accept a connection after a short delay that lets a less busy process take it first.

        This balances the load, because a browser stays with the process that accepted its connection.
        """
        open_count = len(self._waitress.active_channels)
        if open_count >= self._most_lines:
            idle = self._waited_for()
            if not idle:
                time.sleep(_HESITATES * _MANY)
                return
            idle[0].cut()
        if open_count and self._hesitates:
            time.sleep(self._hesitates * min(open_count, _MANY))
        self._accept()

    def _waited_for(self) -> list[Line]:
        """Return the connections that are waiting for the client, the longest idle first."""
        return sorted(
            (connection for connection in self.lines() if not connection.requests), key=attrgetter("last_activity")
        )

    def _set_threads(self, count: int) -> None:
        self._waitress.task_dispatcher.set_thread_count(count)


class Answer(WSGITask):  # type: ignore[misc]  # waitress has no types
    """A response that closes its connection if the server is stopping or the previous response is still unsent."""

    @override
    def get_environment(self) -> Any:
        environ = super().get_environment()
        environ[ABANDONED] = self.channel.is_abandoned
        return environ

    @override
    def build_response_header(self) -> Any:
        if self.channel.owner.closed_at < math.inf or self.channel.total_outbufs_len:
            self.request.headers["CONNECTION"] = "close"
        return super().build_response_header()

    @override
    def set_close_on_finish(self) -> None:
        """Keep the connection after status 204. waitress would close it, because the response states no length."""
        may_stay_open = self.version == "1.1" and "close" not in self.request.headers.get("CONNECTION", "").lower()
        if not (may_stay_open and self.status.startswith("204")):
            super().set_close_on_finish()


class Line(HTTPChannel):  # type: ignore[misc]  # waitress has no types
    """A client's connection.

    After the last response, it reads and discards further input. Otherwise the kernel would reset the connection, and
    the client could lose the response.
    """

    task_class = Answer
    error_task_class = Refusal
    will_close: bool

    def __init__(self, owner: Server, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.owner = owner
        self.parser_class = partial(Reader, partial(most_taken, owner.app))
        self._discarded: int | None = None  # bytes discarded since the last response

    def is_overdue(self, now: float) -> bool:
        """Return whether the client has exceeded the timeout for the connection's current state."""
        if self._discarded is not None:
            deadline = self.last_activity + _KEPT_ALIVE
        elif self.total_outbufs_len or (self.request and self.request.headers_finished):
            deadline = self.last_activity + _LONGEST_SILENCE
        elif self.request:
            deadline = self.request.begun_at + _LONGEST_HEAD
        elif self.last_activity == self.creation_time:  # browsers open connections in advance
            deadline = min(self.creation_time + _LONGEST_HEAD, self.owner.closed_at + _KEPT_ALIVE)
        else:
            deadline = min(self.last_activity + _KEPT_ALIVE, self.owner.closed_at + _LAST_CALL)
        return bool(deadline < now)

    def is_abandoned(self) -> bool:
        """Return whether the server is stopping or the client has disconnected.

        This peeks at the socket, because waitress does not read it while a request is being served.
        """
        connection = self.socket
        try:
            return self.owner.closed_at < math.inf or connection is None or not connection.recv(1, socket.MSG_PEEK)
        except OSError as error:
            return not isinstance(error, BlockingIOError)

    def is_slow_upload(self, now: float) -> bool:
        """Return whether a large request, which occupies memory or disk, has been arriving for a long time."""
        return bool(self.request and self.request.body_bytes_received > _LARGE and self.request.begun_at + _SLOW < now)

    def cut(self) -> None:
        """Close the connection immediately, and discard any partly received request."""
        if self.request:
            self.request.close()
        super().handle_close()

    @override
    def service(self) -> None:
        self.owner.turns.work(super().service)

    @override
    def received(self, data: bytes) -> None:
        if self._discarded is None:
            super().received(data)
            return
        self._discarded += len(data)
        if self._discarded > MOST_DISCARDED:
            self.cut()

    @override
    def handle_close(self) -> None:
        if self.will_close and self.connected and self._discarded is None and not self.total_outbufs_len:
            with suppress(OSError):
                self.socket.shutdown(socket.SHUT_WR)
                self.will_close = False
                self._discarded = 0
                return
        self.cut()


def _now() -> float:
    return time.time()  # noqa: TID251 - the clock that waitress uses


def _room_for_lines() -> int:
    """Raise the limit on open files as far as needed and allowed, and return how many connections fit in it."""
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    needed = _MOST_LINES * _FILES_OF_A_LINE
    soft_limit = max(soft_limit, needed if hard_limit == resource.RLIM_INFINITY else min(needed, hard_limit))
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft_limit, hard_limit))
    return min(_MOST_LINES, soft_limit // _FILES_OF_A_LINE)


def _without_names(record: logging.LogRecord) -> bool:
    """Keep waitress's warnings and errors but replace their text, which can quote URLs that contain secrets."""
    record.msg = "server_trouble"
    record.args = ()
    record.place = record.funcName
    return record.levelno >= logging.WARNING
