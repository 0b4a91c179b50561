"""The access table's entries for this package, which give the expected response of each route for each role."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    Route,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "first_steps.index", _l("Initial set-up"), page_lines(ADMINISTRATORS)),
    Route("POST", "first_steps.colleague", _l("Invite the first colleague"), page_lines(ADMINISTRATORS)),
)
