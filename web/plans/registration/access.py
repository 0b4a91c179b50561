"""The access table's entries for registering a plan."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import ADMINISTRATORS, ExpectedResponse, Route, page_lines, under_heading
from workflows.plans.registration.queries import REGISTERING_ROLES

_STAFF: Final = ADMINISTRATORS | set(REGISTERING_ROLES)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "registration.new", _l("Register the plan in force"), page_lines(_STAFF)),
    Route(
        "POST",
        "registration.send",
        _l("Register the plan in force"),
        page_lines(_STAFF, answer=ExpectedResponse.CHECKED),
    ),
)
