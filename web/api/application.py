"""Creates the Flask application of the API."""

from __future__ import annotations

from flask import Flask, Response
from flask.json.provider import DefaultJSONProvider
from werkzeug.middleware.proxy_fix import ProxyFix

from saanphaen.web.api import v1
from saanphaen.web.api.common import oauth
from saanphaen.web.api.common.authentication import install_authentication
from saanphaen.web.api.common.limits import install_limits
from saanphaen.web.api.common.problems import install_problems
from saanphaen.web.api.v2 import routes as v2
from saanphaen.web.core.composition import EXTENSION, Composition
from saanphaen.web.core.http.address_log import install_address_log
from saanphaen.web.core.http.security_headers import require_https
from saanphaen.web.core.runtime.application import Application
from saanphaen.web.core.runtime.logs import install_request_logging


def create_api(services: Composition) -> Flask:
    """Create the application. It has no secret key, so it cannot read or set a session cookie."""
    app = Application("saanphaen.web.api", static_folder=None)
    app.extensions[EXTENSION] = services
    app.json = provider = DefaultJSONProvider(app)
    provider.ensure_ascii = False
    app.url_map.merge_slashes = False
    if hops := services.settings.trusted_proxies:
        app.wsgi_app = ProxyFix(app.wsgi_app, x_for=hops, x_proto=hops, x_host=hops)  # type: ignore[method-assign]
    install_request_logging(app)
    install_address_log(app, services.settings)
    app.after_request(_add_headers)
    install_limits(app)
    install_authentication(app)
    app.register_blueprint(oauth.blueprint)
    v2.register(app)
    v1.register(app)
    # Register routes above this line: flask-smorest adds an error handler that ours must replace.
    install_problems(app)
    return app


def _add_headers(response: Response) -> Response:
    response.headers.setdefault("Cache-Control", "no-store")
    response.headers.setdefault("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
    response.headers.setdefault("X-Content-Type-Options", "nosniff")
    return require_https(response)
