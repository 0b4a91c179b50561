"""The access table's entries for indicators. Ledger readers see them, and planners record their values."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "plan_indicators.index", _l("Indicators"), READ_LINES),
    Route("GET", "plan_indicators.show", _l("Indicator"), READ_LINES),
    Route("POST", "plan_indicators.record", _l("Record an actual value"), write_lines(ExpectedResponse.CONFLICT)),
)
