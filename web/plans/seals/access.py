"""The access table of the routes that manage the certificates of digital office seals."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    OVERSEERS,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)

ROUTES: Final = under_heading(
    "administration",
    Route("GET", "seals.index", _l("Office seals"), page_lines(OVERSEERS)),
    Route(
        "POST", "seals.add", _l("Register a certificate"), page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED)
    ),
    Route(
        "POST",
        "seals.withdraw",
        _l("Withdraw a certificate"),
        page_lines(ADMINISTRATORS, answer=ExpectedResponse.CHECKED),
    ),
)
