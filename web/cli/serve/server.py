"""waitress in one process: how it is set, and which lines of callers it keeps.

waitress gives a thread only to a request that has arrived whole, and sends answers without one.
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

BACKLOG: Final = 2048  # callers that the system keeps at the door
_MOST_LINES: Final = 1000  # of one process
_FILES_OF_A_LINE: Final = 4  # itself, and what it brings and takes
_MOST_UPLOADS: Final = 32  # large and slow requests that are on their way to one process
_LARGE: Final = 64 * 1024  # bytes
_SLOW: Final = 10  # seconds
_KEPT_ALIVE: Final = 5  # seconds between two requests, and in which who was answered last may close the line
_LAST_CALL: Final = 2  # seconds for another request on a line, once the server is stopped
_LONGEST_HEAD: Final = 30  # seconds until the head of a request is there
_LONGEST_SILENCE: Final = 60  # seconds without a byte, of who sends a body or takes an answer
_PULSE: Final = 0.2  # seconds after which a process looks for signals, and at the time
_HESITATES: Final = 0.0002  # seconds for each who is there already, so that an emptier process is quicker
_MANY: Final = 5  # from here on it makes no difference


class Server:
    """Lets callers in, and makes room: whoever has been silent for longest goes when there are too many."""

    def __init__(self, app: Flask, door: socket.socket, *, workers: int, threads: int, in_turn: bool) -> None:
        self.app = app
        self.closed_at = math.inf  # when the door was closed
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
            clear_untrusted_proxy_headers=False,  # SAANPHAEN_TRUSTED_PROXIES says how many are believed
            connection_limit=sys.maxsize,  # it would keep newcomers out instead of the silent
            max_request_header_size=LONGEST_HEAD,
            max_request_body_size=sys.maxsize,  # the reader knows the limit of each request
            outbuf_high_watermark=sys.maxsize,  # no thread waits for who does not take an answer
            recv_bytes=32 * 1024,
            log_socket_errors=False,
        )
        self._waitress.channel_class = partial(Line, self)
        self._accept, self._waitress.handle_accept = self._waitress.handle_accept, self._let_in
        logging.getLogger("waitress.queue").setLevel(logging.ERROR)  # that requests wait is usual
        logging.getLogger("waitress").addFilter(_without_names)

    def lines(self) -> list[Line]:
        """Return the lines that are open."""
        return list(self._waitress.active_channels.values())

    def look_after_lines(self) -> None:
        """Wait a moment for something to read or to send, and do it; now and then, close lines whose time is over."""
        soon = self.turns.make_way() if self._waitress.task_dispatcher.queue else None
        wasyncore.loop(min(soon or _PULSE, _PULSE), use_poll=True, map=self._watched, count=1)
        now = _now()
        if abs(now - self._swept_at) >= _PULSE:
            self._swept_at = now
            for line in self._waited_for():
                if line.is_overdue(now):
                    line.cut()
            for line in [line for line in self._waited_for() if line.is_slow_upload(now)][:-_MOST_UPLOADS]:
                line.cut()

    def close_door(self) -> None:
        """Let in who has come that far and nobody else; from now on every answer says that its line is closed."""
        self.closed_at = _now()
        for _ in range(BACKLOG):
            if not select.select([self._door], [], [], 0)[0]:
                break
            self._accept()
        self._waitress.del_channel()
        self._door.close()

    def _let_in(self) -> None:
        """Leave newcomers to a process that has less to look after: a browser stays with the one that let it in."""
        there = len(self._waitress.active_channels)
        if there >= self._most_lines:
            silent = self._waited_for()
            if not silent:
                time.sleep(_HESITATES * _MANY)
                return
            silent[0].cut()
        if there and self._hesitates:
            time.sleep(self._hesitates * min(there, _MANY))
        self._accept()

    def _waited_for(self) -> list[Line]:
        """Return the lines on which it is the caller's turn, the longest silence first."""
        return sorted((line for line in self.lines() if not line.requests), key=attrgetter("last_activity"))

    def _set_threads(self, count: int) -> None:
        self._waitress.task_dispatcher.set_thread_count(count)


class Answer(WSGITask):  # type: ignore[misc]  # waitress has no types
    """An answer that is the last of its line when the server stops, or when the one before has not been taken."""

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
    """A caller's connection. After the last answer it takes what still comes: else the system withdraws the answer."""

    task_class = Answer
    error_task_class = Refusal
    will_close: bool

    def __init__(self, owner: Server, *given: Any, **named: Any) -> None:
        super().__init__(*given, **named)
        self.owner = owner
        self.parser_class = partial(Reader, partial(most_taken, owner.app))
        self._discarded: int | None = None  # bytes since the last answer

    def is_overdue(self, now: float) -> bool:
        """Tell whether the caller has kept us waiting for too long."""
        if self._discarded is not None:
            until = self.last_activity + _KEPT_ALIVE
        elif self.total_outbufs_len or (self.request and self.request.headers_finished):
            until = self.last_activity + _LONGEST_SILENCE
        elif self.request:
            until = self.request.begun_at + _LONGEST_HEAD
        elif self.last_activity == self.creation_time:  # browsers open lines ahead of need
            until = min(self.creation_time + _LONGEST_HEAD, self.owner.closed_at + _KEPT_ALIVE)
        else:
            until = min(self.last_activity + _KEPT_ALIVE, self.owner.closed_at + _LAST_CALL)
        return bool(until < now)

    def is_abandoned(self) -> bool:
        """Tell whether the server is stopping or the client has disconnected. waitress reads nothing meanwhile."""
        connection = self.socket
        try:
            return self.owner.closed_at < math.inf or connection is None or not connection.recv(1, socket.MSG_PEEK)
        except OSError as error:
            return not isinstance(error, BlockingIOError)

    def is_slow_upload(self, now: float) -> bool:
        """Tell whether a large request has been on its way for long; it takes memory or disk meanwhile."""
        return bool(self.request and self.request.body_bytes_received > _LARGE and self.request.begun_at + _SLOW < now)

    def cut(self) -> None:
        """Close the line at once, and drop what has come of a request."""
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
                self.will_close, self._discarded = False, 0
                return
        self.cut()


def _now() -> float:
    return time.time()  # noqa: TID251 - as waitress keeps it


def _room_for_lines() -> int:
    """Return how many lines this process can keep, after asking for as many open files as it may have."""
    allowed, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    wanted = _MOST_LINES * _FILES_OF_A_LINE
    allowed = max(allowed, wanted if most == resource.RLIM_INFINITY else min(wanted, most))
    resource.setrlimit(resource.RLIMIT_NOFILE, (allowed, most))
    return min(_MOST_LINES, allowed // _FILES_OF_A_LINE)


def _without_names(record: logging.LogRecord) -> bool:
    """Let the log have waitress's troubles, but not its words: they quote addresses, which may hold secrets."""
    record.msg, record.args, record.place = "server_trouble", (), record.funcName
    return record.levelno >= logging.WARNING
