"""The access table's entries for the year end.

A year's readers may see it, and its planners record it. Offices may also release their own leftover money.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "year_end.show", _l("Year end"), READ_LINES),
    Route("POST", "year_end.settle", _l("Record this list"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "year_end.extend", _l("Extend the carry-over"), write_lines()),
    Route("POST", "year_end.extend", _l("Extend the carry-over"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "year_end.reopen", _l("Reverse the year end"), write_lines()),
    Route("POST", "year_end.reopen", _l("Reverse the year end"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "year_end.release", _l("Release leftover money"), write_lines()),
    Route("POST", "year_end.release", _l("Release leftover money"), write_lines(ExpectedResponse.CHECKED)),
)
