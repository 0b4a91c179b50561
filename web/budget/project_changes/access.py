"""The access table's entries for project changes.

A year's readers may read its changes. Planners may request them, and so may offices for their own projects.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "project_changes.index", _l("Project changes"), READ_LINES),
    Route("GET", "project_changes.show", _l("Change request"), READ_LINES),
    Route("GET", "project_changes.print_request", _l("Print the request"), READ_LINES),
    Route("GET", "project_changes.print_changes", _l("Change reports"), READ_LINES),
    Route("GET", "project_changes.new", _l("Request a project change"), write_lines()),
    Route("POST", "project_changes.new", _l("Request a project change"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "project_changes.withdraw", _l("Withdraw the request"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "project_changes.record", _l("Record the resolution from paper"), write_lines()),
    Route(
        "POST", "project_changes.record", _l("Record the resolution from paper"), write_lines(ExpectedResponse.CHECKED)
    ),
)
