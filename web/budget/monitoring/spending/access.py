"""The access table's entries for national spending figures.

Planners record them for their own unit, and national planning offices record them for all units. The table states the
response that each role should get: `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, READERS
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
from workflows.budget.monitoring.national.commands import NATIONAL_ROLES

RECORDERS: Final = PLANNERS | CLUSTER_PLANNERS | NATIONAL_ROLES
_APPLY_LINES: Final = (
    AccessLine(AccessTarget.KNOWN, {ExpectedResponse.YES: PLANNERS}, ExpectedResponse.UNKNOWN),
    AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "spending.year", _l("Spending"), READ_LINES),
    Route("GET", "spending.units", _l("Spending of all provinces and clusters"), page_lines(READERS)),
    Route("GET", "spending.export", _l("Spending of all provinces and clusters"), page_lines(READERS)),
    Route("GET", "spending.targets", _l("National spending targets"), page_lines(READERS)),
    Route("POST", "spending.save_targets", _l("Save the targets"), page_lines(RECORDERS)),
    Route("GET", "spending.upload", _l("Import the Comptroller General's report"), page_lines(RECORDERS)),
    Route("POST", "spending.read_file", _l("Preview file"), page_lines(RECORDERS, answer=ExpectedResponse.CHECKED)),
    Route("POST", "spending.apply", _l("Import the report"), _APPLY_LINES),
)
