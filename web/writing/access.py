"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import WORKING_COPY_LINES, Route, under

ROUTES: Final = under(
    "plans",
    Route("GET", "writing.index", _l("The workspace in which a plan is written"), WORKING_COPY_LINES),
)
