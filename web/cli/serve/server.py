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

from saanphaen.web.cli.serve.request_validation import MAX_HEADER_BYTES, ErrorResponseTask, StrictRequestParser
from saanphaen.web.cli.serve.thread_limits import ThreadLimiter
from saanphaen.web.core.config.settings import MAX_DISCARDED_BYTES
from saanphaen.web.core.http.request_limits import max_accepted_bytes
from saanphaen.web.core.runtime.cpu_slots import ABANDONED

BACKLOG: Final = 2048  # connections that the kernel queues until they are accepted
_MAX_CONNECTIONS: Final = 1000  # per process
_FILES_PER_CONNECTION: Final = 4  # the socket, and the files for its request and response
_MAX_SLOW_UPLOADS: Final = 32  # large, slow requests that one process receives at a time
_LARGE_UPLOAD_BYTES: Final = 64 * 1024
_SLOW_UPLOAD_SECONDS: Final = 10
_KEEP_ALIVE_TIMEOUT: Final = 5  # seconds between requests, and for the client to close after the last response
_DRAIN_TIMEOUT: Final = 2  # seconds for one more request on a connection after shutdown begins
_HEADER_TIMEOUT: Final = 30  # seconds for a request's headers to arrive
_TRANSFER_TIMEOUT: Final = 60  # seconds without progress while a body or response is transferred
_POLL_SECONDS: Final = 0.2  # between checks for signals and timeouts
_ACCEPT_DELAY: Final = 0.0002  # seconds per open connection, so that a less busy process accepts first
_MAX_DELAY_FACTOR: Final = 5  # more connections than this add no further delay


class ConnectionLimitingServer:
    """Accepts connections and, at the limit, closes the one that has been idle longest."""

    def __init__(self, app: Flask, listener: socket.socket, *, workers: int, threads: int, one_at_a_time: bool) -> None:
        self.app = app
        self.closed_at = math.inf  # when the listening socket was closed
        self._listener = listener
        self._has_siblings = workers > 1
        self._timeouts_checked_at = 0.0
        self._max_connections = _raise_connection_limit()
        self._socket_map: dict[int, Any] = {}
        self.thread_limiter = ThreadLimiter(
            app, self._set_threads, workers=workers, threads=threads, one_at_a_time=one_at_a_time
        )
        self._waitress = create_server(
            self.thread_limiter,
            map=self._socket_map,
            sockets=[listener],
            threads=self.thread_limiter.threads,
            backlog=BACKLOG,
            ident="saanphaen",
            clear_untrusted_proxy_headers=False,  # SAANPHAEN_TRUSTED_PROXIES decides which are trusted
            connection_limit=sys.maxsize,  # waitress's limit would block new clients instead of idle ones
            max_request_header_size=MAX_HEADER_BYTES,
            max_request_body_size=sys.maxsize,  # the request parser applies a limit to each request
            outbuf_high_watermark=sys.maxsize,  # a client that reads slowly must not block a thread
            recv_bytes=32 * 1024,
            log_socket_errors=False,
        )
        self._waitress.channel_class = partial(ClientConnection, self)
        self._accept = self._waitress.handle_accept
        self._waitress.handle_accept = self._accept_balanced
        logging.getLogger("waitress.queue").setLevel(logging.ERROR)  # queued requests are normal
        logging.getLogger("waitress").addFilter(_mask_log_record)

    def lines(self) -> list[ClientConnection]:
        """Return the open connections."""
        return list(self._waitress.active_channels.values())

    def poll_connections(self) -> None:
        """Run one iteration of the I/O loop, and periodically close timed-out connections and excess slow uploads."""
        next_check = self.thread_limiter.unblock_queue() if self._waitress.task_dispatcher.queue else None
        wasyncore.loop(min(next_check or _POLL_SECONDS, _POLL_SECONDS), use_poll=True, map=self._socket_map, count=1)
        now = _now()
        if abs(now - self._timeouts_checked_at) >= _POLL_SECONDS:
            self._timeouts_checked_at = now
            for connection in self._waiting_for_client():
                if connection.is_overdue(now):
                    connection.close_immediately()
            slow_uploads = [connection for connection in self._waiting_for_client() if connection.is_slow_upload(now)]
            for connection in slow_uploads[:-_MAX_SLOW_UPLOADS]:
                connection.close_immediately()

    def close_listener(self) -> None:
        """Accept the queued connections and stop listening. Every later response closes its connection."""
        self.closed_at = _now()
        for _ in range(BACKLOG):
            if not select.select([self._listener], [], [], 0)[0]:
                break
            self._accept()
        self._waitress.del_channel()
        self._listener.close()

    def should_release_client(self) -> bool:
        """Return whether the current response should close its connection, so that the client connects again.

        A client stays with one process while its connection is open. Two clients with long requests would otherwise
        keep sharing one core while another process is idle.
        """
        is_stopping = self.closed_at < math.inf
        return is_stopping or (self._has_siblings and self.thread_limiter.is_busy_with_another_request())

    def _accept_balanced(self) -> None:
        """Accept a connection after a short delay that lets a less busy process take it first.

        This balances the load, because a browser stays with the process that accepted its connection.
        """
        open_count = len(self._waitress.active_channels)
        if open_count >= self._max_connections:
            idle = self._waiting_for_client()
            if not idle:
                time.sleep(_ACCEPT_DELAY * _MAX_DELAY_FACTOR)
                return
            idle[0].close_immediately()
        if open_count and self._has_siblings:
            time.sleep(_ACCEPT_DELAY * min(open_count, _MAX_DELAY_FACTOR))
        self._accept()

    def _waiting_for_client(self) -> list[ClientConnection]:
        """Return the connections that are waiting for the client, the longest idle first."""
        return sorted(
            (connection for connection in self.lines() if not connection.requests), key=attrgetter("last_activity")
        )

    def _set_threads(self, count: int) -> None:
        self._waitress.task_dispatcher.set_thread_count(count)


class ResponseTask(WSGITask):  # type: ignore[misc]  # waitress has no types
    """A response that closes its connection if the process is stopping or busy, or the previous response is unsent."""

    @override
    def get_environment(self) -> Any:
        environ = super().get_environment()
        environ[ABANDONED] = self.channel.is_abandoned
        return environ

    @override
    def build_response_header(self) -> Any:
        if self.channel.owner.should_release_client() or self.channel.total_outbufs_len:
            self.request.headers["CONNECTION"] = "close"
        return super().build_response_header()


class ClientConnection(HTTPChannel):  # type: ignore[misc]  # waitress has no types
    """A client's connection.

    After the last response, it reads and discards further input. Otherwise the kernel would reset the connection, and
    the client could lose the response.
    """

    task_class = ResponseTask
    error_task_class = ErrorResponseTask
    will_close: bool

    def __init__(self, owner: ConnectionLimitingServer, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.owner = owner
        self.parser_class = partial(StrictRequestParser, partial(max_accepted_bytes, owner.app))
        self._discarded: int | None = None  # bytes discarded since the last response

    def is_overdue(self, now: float) -> bool:
        """Return whether the client has exceeded the timeout for the connection's current state."""
        if self._discarded is not None:
            deadline = self.last_activity + _KEEP_ALIVE_TIMEOUT
        elif self.total_outbufs_len or (self.request and self.request.headers_finished):
            deadline = self.last_activity + _TRANSFER_TIMEOUT
        elif self.request:
            deadline = self.request.begun_at + _HEADER_TIMEOUT
        elif self.last_activity == self.creation_time:  # browsers open connections in advance
            deadline = min(self.creation_time + _HEADER_TIMEOUT, self.owner.closed_at + _KEEP_ALIVE_TIMEOUT)
        else:
            deadline = min(self.last_activity + _KEEP_ALIVE_TIMEOUT, self.owner.closed_at + _DRAIN_TIMEOUT)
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
        return bool(
            self.request
            and self.request.body_bytes_received > _LARGE_UPLOAD_BYTES
            and self.request.begun_at + _SLOW_UPLOAD_SECONDS < now
        )

    def close_immediately(self) -> None:
        """Close the connection immediately, and discard any partly received request."""
        if self.request:
            self.request.close()
        super().handle_close()

    @override
    def service(self) -> None:
        self.owner.thread_limiter.work(super().service)

    @override
    def received(self, data: bytes) -> None:
        if self._discarded is None:
            super().received(data)
            return
        self._discarded += len(data)
        if self._discarded > MAX_DISCARDED_BYTES:
            self.close_immediately()

    @override
    def handle_close(self) -> None:
        if self.will_close and self.connected and self._discarded is None and not self.total_outbufs_len:
            with suppress(OSError):
                self.socket.shutdown(socket.SHUT_WR)
                self.will_close = False
                self._discarded = 0
                return
        self.close_immediately()


def _now() -> float:
    return time.time()  # noqa: TID251 - the clock that waitress uses


def _raise_connection_limit() -> int:
    """Raise the limit on open files as far as needed and allowed, and return how many connections fit in it."""
    soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    needed = _MAX_CONNECTIONS * _FILES_PER_CONNECTION
    soft_limit = max(soft_limit, needed if hard_limit == resource.RLIM_INFINITY else min(needed, hard_limit))
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft_limit, hard_limit))
    return min(_MAX_CONNECTIONS, soft_limit // _FILES_PER_CONNECTION)


def _mask_log_record(record: logging.LogRecord) -> bool:
    """Keep waitress's warnings and errors but replace their text, which can quote URLs that contain secrets."""
    record.msg = "server_trouble"
    record.args = ()
    record.place = record.funcName
    return record.levelno >= logging.WARNING
