"""Declares who may read the statistics catalogue, for the access table.

A measure (statistic) of another province is treated as nonexistent.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    NOBODY,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)
from web.data.catalogues import PROVINCE_READERS, READER_ROLES

_OWN_CATALOGUE: Final = page_lines(READER_ROLES)
_MEASURE: Final = (
    line(AccessTarget.KNOWN, PROVINCE_READERS, ExpectedResponse.UNKNOWN),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = under_heading(
    "data",
    Route("GET", "data.index", _l("Data catalogue"), _OWN_CATALOGUE),
    Route("GET", "data.profile", _l("Province profile"), _OWN_CATALOGUE),
    Route("GET", "data.measure", _l("A measure's values and sources"), _MEASURE),
    Route("GET", "data.map", _l("A measure's map"), _MEASURE),
    Route("GET", "data.export", _l("Download a measure's values"), _MEASURE),
)
