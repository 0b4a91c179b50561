"""The access table's rows for data requests, which everyone who reads their data catalogue may read.

A row names a target, the users who are allowed, and the response for everyone else. `UNKNOWN` means "not found".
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

_REQUEST_LINES: Final = (
    line(AccessTarget.KNOWN, PROVINCE_READERS, ExpectedResponse.UNKNOWN),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)

ROUTES: Final = under_heading(
    "data",
    Route("GET", "data_requests.index", _l("Data requests"), page_lines(READER_ROLES)),
    Route("GET", "data_requests.show", _l("View the answers to a data request"), _REQUEST_LINES),
    Route("GET", "data_requests.workbook", _l("Download the table for Excel"), _REQUEST_LINES),
)
