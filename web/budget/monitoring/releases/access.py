"""The access table's entries for releases. Ledger readers see the preview, and planners release it."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "monitoring",
    Route("GET", "delivery_releases.show", _l("Public progress"), READ_LINES),
    Route("POST", "delivery_releases.release", _l("Release these figures"), write_lines(ExpectedResponse.CONFLICT)),
    Route("POST", "delivery_releases.withdraw", _l("Remove from the public site"), write_lines()),
)
