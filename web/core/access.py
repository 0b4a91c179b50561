"""Declares who may use the routes of this package, as entries of the access table.

The access table documents the expected response of every route for each audience, and tests check the application
against it. `KNOWN` and `UNKNOWN` targets are URLs of things that do and do not exist.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    EVERYBODY,
    SIGNED_IN,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

ROUTES: Final = (
    *under_heading(
        "everybody",
        Route(
            "GET",
            "static",
            _l("Scripts, styles and fonts"),
            (
                line(AccessTarget.KNOWN, EVERYBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, EVERYBODY, ExpectedResponse.UNKNOWN, answer=ExpectedResponse.UNKNOWN),
            ),
        ),
        Route("POST", "preferences.language", _l("Choose the language"), page_lines(EVERYBODY)),
    ),
    *under_heading(
        "account",
        Route("GET", "navigation.index", _l("Redirect to the home page"), page_lines(SIGNED_IN)),
        Route("GET", "search.index", _l("Search everything"), page_lines(SIGNED_IN)),
        Route(
            "POST",
            "picking.search",
            _l("Search people for a field; the page says who can be chosen"),
            page_lines(SIGNED_IN, answer=ExpectedResponse.CHECKED),
        ),
        Route("GET", "preferences.token", _l("A fresh form token for a page that stayed open"), page_lines(SIGNED_IN)),
        Route("POST", "preferences.shortcuts", _l("Switch keyboard shortcuts on or off"), page_lines(SIGNED_IN)),
    ),
)
