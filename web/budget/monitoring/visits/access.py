"""The access table's entries for site visits.

Users who may read a project may read its visits. Its owner and the unit's planners and leaders may record them.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.budget.monitoring.signals.access import DECIDERS
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "monitoring",
    Route("GET", "visits.new", _l("Record a site visit"), write_lines(ExpectedResponse.YES, DECIDERS)),
    Route("POST", "visits.record", _l("Record a site visit"), write_lines(ExpectedResponse.CHECKED, DECIDERS)),
    Route("GET", "visits.show", _l("Site visits"), READ_LINES),
    Route("POST", "visits.correct", _l("Correct the visit"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "visits.follow_up", _l("Assign a follow-up task"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "visits.withdraw", _l("Withdraw this visit"), write_lines()),
    Route("GET", "visits.photo", _l("Photographs"), READ_LINES),
    Route("POST", "visits.upload", _l("Add photographs"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "visits.report_photo", _l("Add photographs"), write_lines(ExpectedResponse.CHECKED, DECIDERS)),
    Route("POST", "visits.review", _l("Approve for the public"), write_lines()),
)
