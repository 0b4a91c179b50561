"""Rejects ambiguous HTTP requests and oversized bodies before they reach the application."""

from __future__ import annotations

import re
import time
from collections.abc import Callable
from http import HTTPStatus
from typing import Any, Final

import structlog
from typing_extensions import override
from waitress.parser import HTTPRequestParser
from waitress.receiver import FixedStreamReceiver
from waitress.task import ErrorTask
from waitress.utilities import Error, RequestHeaderFieldsTooLarge

from saanphaen.web.core.config.settings import MAX_DISCARDED_BYTES
from saanphaen.web.core.error_pages.server_errors import server_error
from saanphaen.web.core.http.oversized_forms import KEPT_BYTES, BodyEnds
from saanphaen.web.core.http.request_limits import API_PATHS, MAX_ORDINARY_BYTES, MAX_REQUEST_LINE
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

    def __init__(self, body_limit_for: Callable[[str], int], adjustments: Any) -> None:
        super().__init__(adjustments)
        self.begun_at = time.time()  # noqa: TID251 - the clock that waitress uses
        self._body_limit_for = body_limit_for  # maps a Cookie header to that user's limit in bytes
        self._body_limit = MAX_ORDINARY_BYTES

    @override
    def received(self, data: bytes) -> int:
        consumed = len(data)
        head = b"" if self.headers_finished else self.header_plus + data  # waitress forgets a head that is too large
        try:
            consumed = super().received(data)
        except OSError:  # large bodies are kept in the temporary folder
            self._refuse(HTTPStatus.SERVICE_UNAVAILABLE, "NoRoomOnDisk")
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
        log.info("request_unreadable", kind=getattr(error, "kind", type(error).__name__), status=error.code)
        self.version = "1.1"
        self.status = f"{error.code} {HTTPStatus(error.code).phrase}"
        error_page = server_error(error.code)
        path = getattr(self.request, "path", "")
        body = error_page.html.encode()
        content_type = "text/html; charset=utf-8"
        if api := API_PATHS.match(path):
            from saanphaen.web.api.common.problems import ApiProblem

            detail = "The server could not read the request. Send valid HTTP with a body of at most 4 MB."
            body = ApiProblem(error.code, error_page.code, detail).body(api[0])
            content_type = "application/problem+json"
        self.response_headers += [("Content-Type", content_type), *security_headers_for(SERVER_ERROR_PAGE)]
        self.content_length = len(body)
        self.set_close_on_finish()
        self.write(body)
