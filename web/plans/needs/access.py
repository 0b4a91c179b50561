"""Readers of the working copy see the agencies' needs, and its writers add them to the plan."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import WORKING_COPY_LINES, Route, under_heading
from web.plans.checks.access import WRITE_LINES

ROUTES: Final = under_heading(
    "plans",
    Route("GET", "needs.index", _l("Needs that agencies stated"), WORKING_COPY_LINES),
    Route("POST", "needs.adopt", _l("Add to the plan as a need"), WRITE_LINES),
)
