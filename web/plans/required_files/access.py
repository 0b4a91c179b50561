"""The access table entries for the required files page."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    OVERSEERS,
    Route,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "enclosures.index", _l("View a step's required files"), page_lines(OVERSEERS)),
    Route("POST", "enclosures.save", _l("Change a step's required files"), page_lines(ADMINISTRATORS)),
)
