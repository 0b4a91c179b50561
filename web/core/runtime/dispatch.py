"""Runs single stages of the current request, for pages that are rendered from within the application.

Flask's own methods for these stages take other arguments from version 3.2 on, so this calls the registered functions.
"""

from __future__ import annotations

from typing import Any

from flask import Response, current_app, make_response, request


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
