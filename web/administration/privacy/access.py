"""The access table's entries for this package, which give the expected response of each route for each role."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    SIGNED_IN,
    ExpectedResponse,
    Route,
    managed_lines,
    page_lines,
    under_heading,
)

ROUTES: Final = (
    *under_heading(
        "account",
        Route("GET", "privacy.mine", _l("View your personal data"), page_lines(SIGNED_IN)),
        Route("POST", "privacy.my_file", _l("Export your personal data"), page_lines(SIGNED_IN)),
    ),
    *under_heading(
        "administration",
        Route("GET", "privacy.index", _l("People whose data is stored"), page_lines(ADMINISTRATORS)),
        Route("POST", "privacy.find", _l("Find a person by name"), page_lines(ADMINISTRATORS)),
        Route("GET", "privacy.person", _l("View a person's data"), managed_lines()),
        Route("POST", "privacy.file", _l("Export a person's data"), managed_lines()),
        Route("POST", "privacy.take_out", _l("Anonymise a person"), managed_lines(answer=ExpectedResponse.CHECKED)),
    ),
)
