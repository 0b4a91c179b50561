"""Passes the API's paths from the application of the pages to that of the API."""

from __future__ import annotations

import threading
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from flask import Flask

from web.core.composition import Composition
from web.core.http.request_limits import API_PATHS

if TYPE_CHECKING:
    from _typeshed.wsgi import StartResponse, WSGIEnvironment

EXTENSION: Final = "saanphaen_api"


def mount_api(app: Flask, parts: Composition) -> None:
    """Serve the API beside the pages. The demo loads it on first use, because most visitors never call it."""
    pages, lock = app.wsgi_app, threading.Lock()

    def api() -> Flask:
        with lock:
            if EXTENSION not in app.extensions:
                from web.api.application import create_api

                app.extensions[EXTENSION] = create_api(parts)
        loaded: Flask = app.extensions[EXTENSION]
        return loaded

    def dispatch(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        target = api() if API_PATHS.match(environ.get("PATH_INFO", "")) else pages
        return target(environ, start_response)

    if parts.settings.api:
        api()
    app.wsgi_app = dispatch  # type: ignore[method-assign]
