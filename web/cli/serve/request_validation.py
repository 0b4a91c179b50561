"""Rejects ambiguous HTTP requests and oversized bodies before they reach the application."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from contextlib import suppress
from http import HTTPStatus
from typing import Any, Final

import structlog
from typing_extensions import override
from waitress.buffers import OverflowableBuffer
from waitress.parser import HTTPRequestParser
from waitress.receiver import FixedStreamReceiver
from waitress.task import ErrorTask
from waitress.utilities import Error, RequestHeaderFieldsTooLarge

from saanphaen.web.core.config.settings import MAX_DISCARDED_BYTES
from saanphaen.web.core.error_pages.server_errors import STORE_FULL, server_error
from saanphaen.web.core.http.oversized_forms import KEPT_BYTES, BodyEnds
from saanphaen.web.core.http.request_limits import (
    API_PATHS,
    MAX_ORDINARY_BYTES,
    MAX_REQUEST_LINE,
    NO_TEMPORARY_SPACE,
    log_temporary_folder_failure,
)
from saanphaen.web.core.http.security_headers import SERVER_ERROR_PAGE, security_headers_for
from saanphaen.web.core.runtime.logs import log

MAX_HEADER_BYTES: Final = 64 * 1024
_FIRST_LINE: Final = re.compile(rb"[A-Z-]+ (?:/|\*|https?://)[^\x00-\x20\x7f]* HTTP/1\.[01]\r\n")


class StrictRequestParser(HTTPRequestParser):  # type: ignore[misc]  # waitress has no types
    """A stricter version of waitress's request parser, which stores no more of a body than a view would accept."""

    path = ""  # waitress reads this even if the request has no path
    error: Error | None
    completed: bool
    expect_continue: bool
    body_rcv: Any

    def __init__(self, body_limit_for: Callable[[str], int], adjustments: Any) -> None:
        super().__init__(adjustments)
        self.begun_at = time.time()  # noqa: TID251 - the clock that waitress uses
        self._body_limit_for = body_limit_for  # maps a Cookie header to that user's limit in bytes
        self._body_limit = MAX_ORDINARY_BYTES
        self._body: _BodyBuffer | None = None

    @override
    def received(self, data: bytes) -> int:
        head = b"" if self.headers_finished else self.header_plus + data  # waitress forgets a head that is too large
        consumed: int = super().received(data)
        if self.completed and not self.error and self._body is not None and self._body.failure is not None:
            self.error = _NoRoomForBody(self._body.failure)
        if not self.headers_finished and b"\n\n" in self.header_plus:
            self._refuse(HTTPStatus.BAD_REQUEST, "InvalidLineEnd")
        if isinstance(self.error, RequestHeaderFieldsTooLarge) and b"\n" not in head[:MAX_REQUEST_LINE]:
            self._refuse(HTTPStatus.REQUEST_URI_TOO_LONG, "LongRequestLine")
        if self.body_bytes_received > self._body_limit:
            self._refuse(HTTPStatus.REQUEST_ENTITY_TOO_LARGE, "EndlessBody")
        if self.completed:
            self.expect_continue = False
        is_last = self.completed and (self.error or self.headers.get("CONNECTION") == "close")
        return len(data) if is_last else consumed

    @override
    def parse_header(self, header_plus: bytes) -> None:
        super().parse_header(header_plus)
        if self.body_rcv is not None:
            self._body = self.body_rcv.buf = _BodyBuffer(self.adj.inbuf_overflow)
        if len(self.first_line) > MAX_REQUEST_LINE:
            self._refuse(HTTPStatus.REQUEST_URI_TOO_LONG, "LongRequestLine")
        elif not _FIRST_LINE.match(header_plus):
            self._refuse(HTTPStatus.BAD_REQUEST, "InvalidRequestLine")
        elif self.chunked and b"\r\ncontent-length:" in header_plus.lower():
            self._refuse(HTTPStatus.BAD_REQUEST, "TwoLengths")
        elif self.chunked or self.content_length > MAX_ORDINARY_BYTES:
            self._body_limit = self._body_limit_for(self.headers.get("COOKIE", ""))
            if self.content_length > self._body_limit:  # the application sees the length and shows its own error
                self.body_rcv = (
                    self._keep_ends() if self._body_limit > MAX_ORDINARY_BYTES and not self.expect_continue else None
                )
                self.headers["CONNECTION"] = "close"

    def _keep_ends(self) -> FixedStreamReceiver:
        """Keep the start and end of a signed-in user's oversized body, so that the form can restore their input."""
        self._body_limit = self.content_length if self.content_length <= MAX_DISCARDED_BYTES else KEPT_BYTES
        return FixedStreamReceiver(self._body_limit, BodyEnds())

    def _refuse(self, status: HTTPStatus, kind: str) -> None:
        self.error = _RequestFault(status, kind)
        self.completed = True


class _BodyBuffer(OverflowableBuffer):  # type: ignore[misc]  # waitress has no types
    """Keeps a body, a large one in the temporary folder.

    If the folder cannot take it, the rest is read and discarded, because a browser shows no page while still sending.
    """

    failure: OSError | None = None
    buf: Any

    @override
    def append(self, s: bytes) -> None:
        if self.failure is None:
            try:
                super().append(s)
            except OSError as error:
                self.failure = error
                with suppress(OSError):  # Closing tries again to write what is buffered.
                    self.close()
                self.buf = None


class _NoRoomForBody(Error):  # type: ignore[misc]  # waitress has no types
    code = HTTPStatus.SERVICE_UNAVAILABLE.value

    def __init__(self, failure: OSError) -> None:
        super().__init__("")
        self.failure = failure


class _RequestFault(Error):  # type: ignore[misc]  # waitress has no types
    def __init__(self, status: HTTPStatus, kind: str) -> None:
        super().__init__("")
        self.code = status.value
        self.kind = kind


class ErrorResponseTask(ErrorTask):  # type: ignore[misc]  # waitress has no types
    """Sends an error response with the standard security headers. It never repeats any part of the request."""

    @override
    def execute(self) -> None:
        error = self.request.error
        structlog.contextvars.clear_contextvars()  # left by this thread's previous request
        if isinstance(error, _NoRoomForBody):
            log_temporary_folder_failure(error.failure)
            error_page = STORE_FULL
            detail = NO_TEMPORARY_SPACE
        else:
            log.info("request_unreadable", kind=getattr(error, "kind", type(error).__name__), status=error.code)
            error_page = server_error(error.code)
            detail = "The server could not read the request. Send valid HTTP with a body of at most 4 MB."
        self.version = "1.1"
        self.status = f"{error.code} {HTTPStatus(error.code).phrase}"
        path = getattr(self.request, "path", "")
        body = error_page.html.encode()
        content_type = "text/html; charset=utf-8"
        if api := API_PATHS.match(path):
            from saanphaen.web.api.common.problems import ApiProblem

            body = ApiProblem(error.code, error_page.code, detail).body(api[0])
            content_type = "application/problem+json"
        self.response_headers += [("Content-Type", content_type), *security_headers_for(SERVER_ERROR_PAGE)]
        self.content_length = len(body)
        self.set_close_on_finish()
        self.write(body)
