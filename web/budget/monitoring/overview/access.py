"""The access table's entries for the summary, which requires read access to a unit's whole ledger."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, READER_ROLES, READERS
from web.core.permissions.access_terms import Route, page_lines, under_heading

ROUTES: Final = under_heading(
    "monitoring",
    Route("GET", "monitoring.index", _l("Fiscal year"), page_lines(READER_ROLES)),
    Route("GET", "monitoring.export", _l("Fiscal year"), page_lines(READERS)),
    Route("GET", "monitoring.summary", _l("Summary"), READ_LINES),
    Route("GET", "monitoring.unit", _l("Summary"), READ_LINES),
    Route("GET", "monitoring.sheet", _l("Print one sheet"), READ_LINES),
    Route("GET", "monitoring.promises", _l("Promises to citizens"), READ_LINES),
)
