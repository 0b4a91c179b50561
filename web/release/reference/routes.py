"""Lists the routes of the access table, with their paths."""

from __future__ import annotations

import re
from collections.abc import Iterator

from flask import Flask
from werkzeug.routing import Map

from saanphaen.web import installed_areas
from saanphaen.web.administration.access_table.labels import HEADINGS
from saanphaen.web.core.http import preferences
from saanphaen.web.core.permissions.access_expectations import described_routes
from saanphaen.web.core.permissions.access_terms import ANONYMOUS, ExpectedResponse, Route
from saanphaen.web.release.reference.tables import code, table


def markdown() -> str:
    """Return a table for each heading of the access table."""
    app = routing_app()
    routes = list(described_routes(app))
    parts = []
    for heading, title in HEADINGS.items():
        rows = sorted(row for route in routes if route.heading == heading for row in _rows(route, app.url_map))
        parts += [f"## {title}", table(("Path", "Method", "Page or action", "Needs sign-in"), rows)]
    return "\n\n".join(parts)


def _rows(route: Route, urls: Map) -> Iterator[tuple[str, ...]]:
    needs_sign_in = all(line.answer(ANONYMOUS) is ExpectedResponse.SIGN_IN for line in route.lines)
    for rule in urls.iter_rules(route.endpoint):
        if route.method in (rule.methods or ()):
            path = re.sub(r"<(?:[^>]*:)?(\w+)>", r"{\1}", rule.rule)
            yield code(path), route.method, str(route.description), "Yes" if needs_sign_in else "No"


def routing_app() -> Flask:
    """Return an application that has only the routes of all areas, and so needs no settings or database."""
    app = Flask("saanphaen.web")
    app.register_blueprint(preferences.blueprint)  # No area lists this blueprint; a set-up function adds it.
    for area in installed_areas():
        for blueprint in area.blueprints:
            app.register_blueprint(blueprint)
    return app
