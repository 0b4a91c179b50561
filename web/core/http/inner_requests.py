"""Renders a page of this site from within the application, without the hooks that finish a response.

Flask's own dispatch methods take other arguments from version 3.2 on, so this module calls the registered functions.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final

from flask import Response, current_app, g, make_response, request, session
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


def passes_guards() -> bool:
    """Run the hooks that precede the current request's view, and tell whether none of them answered in its place."""
    hooks = (hook for scope in _scopes() for hook in current_app.before_request_funcs.get(scope, ()))
    return all(hook() is None for hook in hooks)


def run_view() -> Response:
    """Return the response of the current request's view."""
    if request.routing_exception is not None:
        raise request.routing_exception
    view = current_app.view_functions[str(request.endpoint)]
    return make_response(view(**request.view_args or {}))


def template_variables() -> dict[str, Any]:
    """Return the variables that every template of the current request gets."""
    variables: dict[str, Any] = {}
    for scope in _scopes():
        for processor in current_app.template_context_processors.get(scope, ()):
            variables.update(current_app.ensure_sync(processor)())
    return variables


def _scopes() -> list[str | None]:
    """Return the keys under which hooks apply to this request: the application's, then its blueprints' names."""
    return [None, *reversed(request.blueprints)]
