"""Lists the routes that need no sign-in, from the access table."""

from __future__ import annotations

import re
from collections.abc import Iterator

from flask import Flask
from werkzeug.routing import Map

from saanphaen.web import installed_areas
from saanphaen.web.core.http import preferences
from saanphaen.web.core.permissions.access_expectations import described_routes
from saanphaen.web.core.permissions.access_terms import ANONYMOUS, ExpectedResponse, Route
from saanphaen.web.release.reference.tables import code, table


def markdown() -> str:
    """Return the table of routes."""
    app = routing_app()
    rows = (row for route in described_routes(app) if not _needs_sign_in(route) for row in _rows(route, app.url_map))
    return table(("Path", "Method", "Page or action"), sorted(rows))


def _needs_sign_in(route: Route) -> bool:
    return all(line.answer(ANONYMOUS) is ExpectedResponse.SIGN_IN for line in route.lines)


def _rows(route: Route, urls: Map) -> Iterator[tuple[str, ...]]:
    for rule in urls.iter_rules(route.endpoint):
        if route.method in (rule.methods or ()):
            path = re.sub(r"<(?:[^>]*:)?(\w+)>", r"{\1}", rule.rule)
            yield code(path), route.method, str(route.description)


def routing_app() -> Flask:
    """Return an application that has only the routes of all areas, and so needs no settings or database."""
    app = Flask("saanphaen.web")
    app.register_blueprint(preferences.blueprint)  # No area lists this blueprint; a set-up function adds it.
    for area in installed_areas():
        for blueprint in area.blueprints:
            app.register_blueprint(blueprint)
    return app
