"""Declares who may use the shared import routes, for the access table.

A stored import has the permissions of its feature's routes. An import that does not exist (`UNKNOWN`) gives a 404.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    SIGNED_IN,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    under_heading,
)

_ACCESS_RULES: Final = (
    AccessLine(AccessTarget.UNKNOWN, {ExpectedResponse.UNKNOWN: frozenset(SIGNED_IN)}, ExpectedResponse.FORBIDDEN),
)

ROUTES: Final = (
    *under_heading(
        "plans",
        Route("GET", "imports.show", _l("Preview a list import"), _ACCESS_RULES),
        Route("GET", "imports.rejected", _l("Rows to fix, with reasons (Excel)"), _ACCESS_RULES),
        Route("POST", "imports.correct", _l("Correct how a file is read"), _ACCESS_RULES),
        Route("GET", "imports.confirm_undo", _l("Preview the undo of an import"), _ACCESS_RULES),
        Route("POST", "imports.undo", _l("Undo this import"), _ACCESS_RULES),
    ),
)
