"""The access table's entries for budget statements.

Users who may read a ledger see its comparison and matches. Only its planners may import and confirm.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading

ROUTES: Final = under_heading(
    "budget",
    Route("GET", "budget_statements.upload", _l("Import a budget file"), write_lines()),
    Route("POST", "budget_statements.read_file", _l("Preview file"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "budget_statements.apply", _l("Import the budget lines"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "budget_statements.comparison", _l("Compare budgets"), READ_LINES),
    Route("GET", "budget_statements.matching", _l("Match lines"), READ_LINES),
    Route("POST", "budget_statements.confirm", _l("Confirm the selected matches"), write_lines()),
    Route("GET", "budget_statements.split", _l("Choose activities"), write_lines()),
    Route("POST", "budget_statements.save_split", _l("Save the shares"), write_lines()),
    Route("POST", "budget_statements.add_project", _l("Add as a project"), write_lines(ExpectedResponse.CONFLICT)),
)
