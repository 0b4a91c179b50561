"""The access table entries for the escalation policy pages, whose endpoints are named `ladders`.

`OVERSEERS` are administrators and auditors. `managed_lines` allows only administrators by default.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    OVERSEERS,
    Route,
    managed_lines,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "ladders.index", _l("List escalation policies"), page_lines(OVERSEERS)),
    Route("POST", "ladders.assign", _l("Assign an escalation policy"), page_lines(ADMINISTRATORS)),
    Route("GET", "ladders.ahead", _l("Preview recipients for a date"), page_lines(OVERSEERS)),
    Route("GET", "ladders.show", _l("An escalation policy with its versions"), managed_lines(who=OVERSEERS)),
    Route("POST", "ladders.save", _l("Change an escalation policy"), managed_lines()),
)
