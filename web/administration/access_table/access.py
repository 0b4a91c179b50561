"""Declares who may open the page that shows the access table.

The access table lists the expected response of each route for each role. Each package declares its part in `ROUTES`,
under a heading of that page.
"""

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
    # The table lists itself as "This page". `page_lines` expects it to be forbidden to all other roles.
    Route("GET", "rights.index", _l("This page"), page_lines(ADMINISTRATORS | AUDITORS)),
)
