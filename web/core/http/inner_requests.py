"""Opens a request for a page of this site from within another request."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from flask import current_app, g, request, session
from werkzeug.test import EnvironBuilder

OUTER_SESSION: Final = "saanphaen.outer_session"
"""The key of the WSGI environment under which an inner request gets the session of the request around it."""
_INHERITED: Final = ("REMOTE_ADDR", "HTTP_COOKIE")


@contextmanager
def inner_request(url: str) -> Iterator[None]:
    """Enter a GET request for a URL of this site. It shares the session and `g` with the current request."""
    environ = EnvironBuilder(
        url.removeprefix(request.script_root),
        request.url_root,
        headers=[("X-Request-ID", str(g.get("request_id", "")))],
        environ_base={name: str(request.environ[name]) for name in _INHERITED if name in request.environ},
    ).get_environ()
    environ[OUTER_SESSION] = session._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001 - documented by Flask
    outer_globals = vars(g)
    inner_globals = outer_globals
    try:
        with current_app.request_context(environ):
            inner_globals = vars(g)  # Flask 3.1 shares `g` between nested requests, and later versions do not.
            inner_globals.update(outer_globals)
            yield
    finally:
        if inner_globals is not outer_globals:
            outer_globals.clear()
            outer_globals.update(inner_globals)
