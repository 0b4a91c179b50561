"""The access table of an application: which response each kind of user should get from each route.

Each feature lists its expectations in its `access.py`, with one line for each route and kind of object. A user whom a
line does not name must be refused. The route guards never read this table, so the tests in
tests/security/access/test_access_table.py, which request every line as every user, are an independent check of them.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from flask import Flask, current_app

from web.core.permissions.access_terms import Route

_EXTENSION: Final = "saanphaen.access_expectations"


def install_access_expectations(app: Flask, routes: Sequence[Route]) -> None:
    """Give an application the expectations that its areas declare."""
    app.extensions[_EXTENSION] = routes


def expected_routes() -> Sequence[Route]:
    """Return the expectations of the current application."""
    routes: Sequence[Route] = current_app.extensions[_EXTENSION]
    return routes


def routes_by_key(routes: Iterable[Route]) -> dict[tuple[str, str], Route]:
    """Return the routes by method and endpoint."""
    return {(route.method, route.endpoint): route for route in routes}
