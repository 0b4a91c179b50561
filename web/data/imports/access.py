"""Declares who may use the routes that import statistics, for the access table.

Planning offices import any table, and other public offices import the statistics that they own.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    PLANNERS,
    SIGNED_IN,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)

IMPORTING_ROLES: Final = PLANNERS | CLUSTER_PLANNERS | {"agency", "district_office", "local_government"}
_IMPORT_ACCESS: Final = (
    AccessLine(AccessTarget.UNKNOWN, {ExpectedResponse.UNKNOWN: SIGNED_IN}, ExpectedResponse.FORBIDDEN),
)

ROUTES: Final = under_heading(
    "data",
    Route("GET", "data_imports.form", _l("Import data"), page_lines(IMPORTING_ROLES)),
    Route(
        "POST", "data_imports.upload", _l("Preview file"), page_lines(IMPORTING_ROLES, answer=ExpectedResponse.CHECKED)
    ),
    Route("GET", "data_imports.files", _l("Uploaded files"), page_lines(IMPORTING_ROLES)),
    Route("POST", "data_imports.apply_files", _l("Import the selected files"), page_lines(IMPORTING_ROLES)),
    Route("POST", "data_imports.apply", _l("Import the values"), _IMPORT_ACCESS),
    Route("GET", "data_imports.progress", _l("The values are being imported"), _IMPORT_ACCESS),
)
