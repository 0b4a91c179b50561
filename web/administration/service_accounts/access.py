"""States who may use the routes of service accounts."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import ADMINISTRATORS, OVERSEERS, Route, managed_lines, page_lines, under_heading

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "service_accounts.index", _l("Service accounts"), page_lines(OVERSEERS)),
    Route("GET", "service_accounts.new", _l("Form for a new service account"), page_lines(ADMINISTRATORS)),
    Route("POST", "service_accounts.add", _l("Add a service account"), page_lines(ADMINISTRATORS)),
    Route("POST", "service_accounts.token", _l("Create the token"), managed_lines()),
    Route("POST", "service_accounts.revoke", _l("Revoke a service account"), managed_lines()),
)
