"""The guide's entries in the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import EVERYBODY, Route, managed_lines, page_lines, under_heading

ROUTES: Final = under_heading(
    "everybody",
    Route("GET", "help.index", _l("User guide"), page_lines(EVERYBODY)),
    Route("GET", "help.show", _l("A page of the user guide"), managed_lines(who=EVERYBODY)),
)
