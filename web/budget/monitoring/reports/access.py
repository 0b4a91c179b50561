"""The access table's entries for progress reports.

Users who may read a project may read its progress. Its owner and the unit's planners may report on it.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "progress.index", _l("Progress"), READ_LINES),
    Route("GET", "progress.export", _l("Progress"), READ_LINES),
    Route("GET", "progress.form", _l("Record progress"), write_lines()),
    Route("POST", "progress.record", _l("Record progress"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "progress.frequency", _l("Reporting frequency"), write_lines()),
    Route("POST", "progress.withdraw", _l("Withdraw this report"), write_lines()),
)
