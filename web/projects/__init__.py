"""Projects: those of a working copy with their pages and lists; the search and the map over sealed plans."""

from __future__ import annotations

from web.projects import (  # noqa: F401  # each adds its pages
    columns,
    grid_views,
    imports,
    offers,
    project,
    saving,
    search,
    similar,
    text,
    views,
)
from web.projects.offer_panels import install_panels

__all__ = ["install_panels"]
