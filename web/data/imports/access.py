"""Planning offices import any table, and other public offices import the measures that they own."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    PLANNERS,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    page_lines,
    under,
)

IMPORTING_ROLES: Final = PLANNERS | CLUSTER_PLANNERS | {"agency", "district_office", "local_government"}
_OF_IMPORT: Final = (Line(Thing.UNKNOWN, {Answer.UNKNOWN: SIGNED_IN}, Answer.FORBIDDEN),)

ROUTES: Final = under(
    "data",
    Route("GET", "data_imports.form", _l("Import data"), page_lines(IMPORTING_ROLES)),
    Route("POST", "data_imports.upload", _l("Preview file"), page_lines(IMPORTING_ROLES, answer=Answer.CHECKED)),
    Route("GET", "data_imports.files", _l("Uploaded files"), page_lines(IMPORTING_ROLES)),
    Route("POST", "data_imports.apply_files", _l("Import the selected files"), page_lines(IMPORTING_ROLES)),
    Route("POST", "data_imports.apply", _l("Import the values"), _OF_IMPORT),
    Route("GET", "data_imports.progress", _l("The values are being imported"), _OF_IMPORT),
)
