"""The rows of the access table for this package's routes."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    OVERSEERS,
    Route,
    managed_lines,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "substitutes.index", _l("Who may act for whom"), page_lines(OVERSEERS)),
    Route("GET", "substitutes.show", _l("Who may act for a role"), managed_lines(who=OVERSEERS)),
    Route("POST", "substitutes.change", _l("Change who may act for a role"), managed_lines()),
)
