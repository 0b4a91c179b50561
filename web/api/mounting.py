"""Routes requests for the API's paths from the main web application to the API's own application."""

from __future__ import annotations

import threading
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final

from flask import Flask

from saanphaen.web.core.composition import Composition
from saanphaen.web.core.http.request_limits import API_PATHS

if TYPE_CHECKING:
    from _typeshed.wsgi import StartResponse, WSGIEnvironment

EXTENSION: Final = "saanphaen_api"


def mount_api(app: Flask, services: Composition) -> None:
    """Serve the API alongside the web interface. The demo loads it on first use, because few visitors call it."""
    main_wsgi_app = app.wsgi_app
    lock = threading.Lock()

    def api() -> Flask:
        with lock:
            if EXTENSION not in app.extensions:
                from saanphaen.web.api.application import create_api

                app.extensions[EXTENSION] = create_api(services)
        loaded: Flask = app.extensions[EXTENSION]
        return loaded

    def dispatch(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        target = api() if API_PATHS.match(environ.get("PATH_INFO", "")) else main_wsgi_app
        return target(environ, start_response)

    if services.settings.api:
        api()
    app.wsgi_app = dispatch  # type: ignore[method-assign]
