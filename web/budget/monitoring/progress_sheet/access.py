"""The access table's entries for progress sheets, which planners register and import for their own unit.

The table states the response that each role should get. `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid
input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    PLANNERS,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)

ROLES: Final = PLANNERS | CLUSTER_PLANNERS
_APPLY: Final = (
    AccessLine(AccessTarget.KNOWN, {ExpectedResponse.CHECKED: PLANNERS}, ExpectedResponse.UNKNOWN),
    AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
)
ROUTES: Final = under_heading(
    "budget",
    Route("GET", "progress_sheet.register", _l("Register a running year"), page_lines(ROLES)),
    Route("POST", "progress_sheet.read_file", _l("Preview file"), page_lines(ROLES, answer=ExpectedResponse.CHECKED)),
    Route("GET", "progress_sheet.upload", _l("Import a progress sheet"), write_lines()),
    Route("POST", "progress_sheet.apply", _l("Import the sheet"), _APPLY),
    Route("GET", "progress_sheet.download", _l("Download the prefilled sheet"), READ_LINES),
)
