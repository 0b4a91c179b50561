"""The routes and places that the web areas declare, available without a database."""

from __future__ import annotations

from typing import Final

from saanphaen.web import installed_areas
from saanphaen.web.administration.access_table.views import sorted_by_heading
from saanphaen.web.core.declarations.web_area import declared_navigation_pages
from saanphaen.web.core.permissions import access_expectations
from saanphaen.web.core.permissions.access_terms import Route
from saanphaen.web.release.reference.routes import routing_app

PLACES: Final = declared_navigation_pages(installed_areas())
ROUTES: Final = sorted_by_heading(list(access_expectations.described_routes(routing_app())))


def routes_by_key() -> dict[tuple[str, str], Route]:
    """Return all access expectations by method and endpoint."""
    return access_expectations.routes_by_key(ROUTES)
