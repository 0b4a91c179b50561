"""The access table's entries for this package, which give the expected response of each route for each role."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    Route,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "rights.index", _l("This page"), page_lines(ADMINISTRATORS | AUDITORS)),
)
