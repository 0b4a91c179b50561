"""Turns every error into an `application/problem+json` response (RFC 9457)."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from typing import Final
from urllib.parse import quote

import structlog
from flask import Flask, Response, g, request
from sqlalchemy.exc import IntegrityError, InterfaceError, OperationalError
from werkzeug.exceptions import HTTPException

from saanphaen.engine import DatabaseUnavailable, DeploymentRejected, EngineError
from saanphaen.web.core.composition import has_saved
from saanphaen.web.core.error_pages.error_handlers import RETRY_AFTER, http_status_for_error
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import ScannerUnavailable, StoreFull

log = structlog.get_logger(__name__)
_MAX_DETAIL: Final = 4_000  # characters; a message may quote the input


class ApiProblem(Exception):
    """A refused request. `code` is stable, and `detail` says what to change."""

    def __init__(
        self, status: int, code: str, detail: str, title: str | None = None, headers: Mapping[str, str] | None = None
    ) -> None:
        super().__init__(detail)
        self.status = status
        self.code = code
        self.detail = detail
        self.title = title or HTTPStatus(status).phrase
        self.headers = dict(headers or {})

    def response(self, **extra: str) -> Response:
        """Return the response, with any further members."""
        return Response(self.body(request.path, **extra), self.status, self.headers, "application/problem+json")

    def body(self, path: str, **extra: str) -> bytes:
        """Return the JSON document for a request to this path."""
        body = {
            "type": "about:blank",
            "title": self.title,
            "status": self.status,
            "detail": self.detail[:_MAX_DETAIL],
            "instance": quote(path),
            "code": self.code,
            **extra,
        }
        return json.dumps(body, ensure_ascii=False).encode(errors="replace")


def install_problems(app: Flask) -> None:
    """Handle all errors of an application."""
    for kind in (HTTPException, Exception):
        app.register_error_handler(kind, _respond)


def _respond(error: Exception) -> Response:
    if isinstance(error, HTTPException) and error.code == HTTPStatus.NOT_MODIFIED:
        return Response(status=error.code)
    problem = error if isinstance(error, ApiProblem) else _problem_of(error)
    if problem.status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:
        log.warning("access_denied", endpoint=request.endpoint, status=problem.status, code=problem.code)
    return problem.response()


def _problem_of(error: Exception) -> ApiProblem:
    if isinstance(error, HTTPException):
        return _from_http(error)
    if isinstance(error, DatabaseUnavailable | OperationalError | InterfaceError):
        return _from_outage(error)
    if isinstance(error, DeploymentRejected):
        errors = [problem for problem in error.problems if problem.severity == "error"] or error.problems
        lines = (f"{problem.summary} {problem.remedy}" for problem in errors)
        return ApiProblem(400, error.code, "\n".join([f"Nothing was deployed because of {error.counted}.", *lines]))
    if isinstance(error, EngineError | DomainError):
        return _from_refusal(error)
    if isinstance(error, IntegrityError):
        return ApiProblem(409, "concurrent_update", "Another request changed the same record. Try again.")
    log.error("request_failed", endpoint=request.endpoint, kind=type(error).__name__, exc_info=error)
    return ApiProblem(500, "internal_error", f"Give the administrator the reference {g.get('request_id', '-')}.")


def _from_refusal(error: EngineError | DomainError) -> ApiProblem:
    if isinstance(error, ScannerUnavailable | StoreFull):
        return ApiProblem(503, error.code, error.message, headers={"Retry-After": RETRY_AFTER})
    status = http_status_for_error(error)
    return ApiProblem(status if status in {403, 404, 409, 413} else 400, error.code, error.message)


def _from_outage(error: Exception) -> ApiProblem:
    log.error("database_failed", kind=type(error).__name__)
    if has_saved() or "may_be_saved" in getattr(error, "facts", ()):  # Clients repeat a request after a 503.
        return ApiProblem(500, "outcome_unknown", "The request may have been saved. Check before you repeat it.")
    detail = "The database is unavailable. Nothing was changed, so try again later."
    return ApiProblem(503, "database_unavailable", detail, headers={"Retry-After": RETRY_AFTER})


def _from_http(error: HTTPException) -> ApiProblem:
    data = getattr(error, "data", {})  # flask-smorest puts its messages here
    detail = " ".join(_field_errors(data.get("messages", {}))) or data.get("message") or error.description or ""
    if error.code in {400, 422}:
        return ApiProblem(400, "invalid_argument", detail)
    if error.code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        limits = f"{request.max_content_length} bytes and {request.max_form_parts} parts"
        return ApiProblem(413, "request_too_large", f"A request may have at most {limits}. Send less at once.")
    status = HTTPStatus(error.code or 500)
    headers = {name: value for name, value in error.get_headers() if name != "Content-Type"}
    return ApiProblem(status.value, status.name.lower(), detail, headers=headers)


def _field_errors(messages: object, path: tuple[str, ...] = ()) -> Iterator[str]:
    if isinstance(messages, Mapping):
        for name, inner in messages.items():
            yield from _field_errors(inner, (*path, str(name)))
    else:
        yield f"{'.'.join(path)}: {' '.join(map(str, messages)) if isinstance(messages, list) else messages}"
