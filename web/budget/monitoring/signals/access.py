"""The access table's entries for warnings.

Users who may read a year's ledger may read its warnings. The unit's planners and leaders decide on them.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger.access import READ_LINES, write_lines
from web.core.permissions.access_terms import PLANNERS, PROVINCE, ExpectedResponse, Route, under_heading
from workflows.budget.monitoring.signals.commands import LEADERS

DECIDERS: Final = PLANNERS | PROVINCE.intersection(LEADERS)
ROUTES: Final = under_heading(
    "monitoring",
    Route("GET", "signals.index", _l("Early warnings"), READ_LINES),
    Route("GET", "signals.show", _l("Early warnings"), READ_LINES),
    Route("POST", "signals.decide", _l("Decide on a warning"), write_lines(ExpectedResponse.CHECKED, DECIDERS)),
)
