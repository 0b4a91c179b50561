"""The access table's entries for this package, which give the expected response of each route for each role."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    PLANS,
    Route,
    audited_lines,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "audit.index", _l("Search all histories"), page_lines(AUDITORS)),
    Route("GET", "audit.files", _l("File access log"), page_lines(AUDITORS)),
    Route("GET", "audit.budget", _l("Budget"), page_lines(AUDITORS)),
    Route("GET", "audit.data", _l("Data catalogue"), page_lines(AUDITORS)),
    Route("GET", "audit.open_data", _l("Open data"), page_lines(AUDITORS)),
    Route("GET", "audit.accounts", _l("Account activity"), page_lines(AUDITORS)),
    Route("GET", "audit.authority", _l("Appointments and orders"), page_lines(AUDITORS)),
    Route("GET", "audit.report", _l("Audit report of the plan"), audited_lines(*PLANS)),
    Route("POST", "audit.search", _l("Search by plan, person, action and date"), page_lines(AUDITORS)),
    Route("POST", "audit.check", _l("Verify chains and anchors"), page_lines(AUDITORS)),
    Route("GET", "audit.progress", _l("Verification progress"), page_lines(AUDITORS)),
    Route("POST", "audit.export", _l("Export the whole history"), page_lines(AUDITORS)),
)
