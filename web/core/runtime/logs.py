"""Writes structured logs, with one JSON object per line, fixed event names and a request ID.

Logs contain no names and no user input. An exception is logged as its types and stack frames, without its message,
which may quote personal data.
"""

from __future__ import annotations

import logging
import re
import secrets
import sys
import time
import traceback
from collections.abc import Iterable, Iterator
from typing import TextIO

import structlog
from flask import Flask, Response, g, has_request_context, request

from saanphaen.web.core.config.settings import Settings

_REQUEST_ID = re.compile(r"[A-Za-z0-9._-]{8,64}")
_MAX_INSTANCES = 20
UNLOGGED_ENDPOINTS = frozenset({"static", "health.healthz", "metrics.show"})
log = structlog.get_logger(__name__)


def configure_logging(settings: Settings, stream: TextIO | None = None) -> None:
    """Configure logging for the process. The CLI calls this, not `create_app`, so tests keep their own.

    Records that the engine and libraries write through `logging` get the same format. The output goes to `stream`, or
    by default to standard error.
    """
    target = stream or sys.stderr
    renderer: structlog.types.Processor = structlog.processors.JSONRenderer(ensure_ascii=False)
    if settings.log_format == "text":
        plain = structlog.dev.plain_traceback  # the rich formatter would show local variables
        renderer = structlog.dev.ConsoleRenderer(colors=target.isatty(), exception_formatter=plain)
    shared: list[structlog.types.Processor] = [
        structlog.contextvars.merge_contextvars,
        _add_actor,
        structlog.processors.add_log_level,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
    ]
    ending: list[structlog.types.Processor] = [
        _escape_control_characters,
        structlog.processors.ExceptionRenderer(_format_exception),
        renderer,
    ]
    structlog.configure(
        processors=[*shared, *ending],
        wrapper_class=structlog.make_filtering_bound_logger(logging.getLevelNamesMapping()[settings.log_level]),
        logger_factory=structlog.PrintLoggerFactory(target),
    )
    foreign = structlog.stdlib.ProcessorFormatter(
        foreign_pre_chain=[*shared, structlog.stdlib.ExtraAdder()],
        processors=[structlog.stdlib.ProcessorFormatter.remove_processors_meta, *ending],
    )
    handler = logging.StreamHandler(target)
    handler.setFormatter(foreign)
    logging.basicConfig(handlers=[handler], level=settings.log_level, force=True)
    # These libraries only repeat what the engine logs, and SQLAlchemy's log would show row data.
    for library in ("apscheduler", "alembic", "sqlalchemy"):
        logging.getLogger(library).setLevel(logging.WARNING)


def _format_exception(exc_info: structlog.typing.ExcInfo) -> str:
    """Format an exception and its causes as types and stack frames, with the innermost frame last."""
    _kind, error, _trace = exc_info
    return "\n".join(line for cause in reversed(list(_causes(error))) for line in _traceback_lines(cause))


def _causes(error: BaseException | None) -> Iterator[BaseException]:
    seen: set[int] = set()
    while error is not None and id(error) not in seen:
        seen.add(id(error))
        yield error
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)


def _traceback_lines(error: BaseException) -> Iterator[str]:
    yield f"{type(error).__module__}.{type(error).__qualname__}"
    for frame in traceback.extract_tb(error.__traceback__):
        yield f"  {frame.filename}:{frame.lineno} in {frame.name}"


def signed_in_account() -> int | None:
    """Return the ID of the account that this request has already identified, without a query."""
    return getattr(g.get("_login_user"), "account_id", None)


def _add_actor(_logger: object, _name: str, event: structlog.types.EventDict) -> structlog.types.EventDict:
    """Add the ID of the requesting account. The user's name stays in the database."""
    if has_request_context() and (account := signed_in_account()) is not None:
        event.setdefault("actor", account)
    return event


def _escape_control_characters(
    _logger: object, _name: str, event: structlog.types.EventDict
) -> structlog.types.EventDict:
    """Escape control characters, so that submitted data cannot forge a log line."""
    for key, value in event.items():
        if isinstance(value, str) and not value.isprintable():
            event[key] = "".join(char if char.isprintable() else ascii(char)[1:-1] for char in value)
    return event


def add_instances_to_log(ids: Iterable[int]) -> None:
    """Remember which process instances this request has worked on, for its line in the log."""
    if has_request_context():
        g.instances = list(dict.fromkeys([*g.get("instances", ()), *ids]))


def install_request_logging(app: Flask) -> None:
    """Give each request an id and write one line about it."""
    app.before_request(_start_request)
    app.after_request(_log_request)


def _start_request() -> None:
    incoming_id = request.headers.get("X-Request-ID", "")
    g.request_id = incoming_id if _REQUEST_ID.fullmatch(incoming_id) else secrets.token_hex(8)
    g.started = time.perf_counter()
    structlog.contextvars.clear_contextvars()
    structlog.contextvars.bind_contextvars(request_id=g.request_id)


def _log_request(response: Response) -> Response:
    response.headers.add("X-Request-ID", g.get("request_id", "-"))
    if request.endpoint not in UNLOGGED_ENDPOINTS:
        milliseconds = round((time.perf_counter() - g.get("started", time.perf_counter())) * 1000, 1)
        log.info(
            "request_served",
            method=request.method,
            endpoint=request.endpoint,
            status=response.status_code,
            ms=milliseconds,
            **({"instances": g.instances[:_MAX_INSTANCES]} if g.get("instances") else {}),
        )
    return response
