"""Declares who may release a statistic as open data or withdraw it, for the access table.

The expected responses are those for a measure (statistic) that the planning office owns.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    NOBODY,
    PLANNERS,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)
from web.data.catalogues import PROVINCE_READERS, READER_ROLES


def _measure_access(answer: ExpectedResponse) -> tuple[AccessLine, ...]:
    existing = AccessLine(
        AccessTarget.KNOWN,
        {answer: PLANNERS, ExpectedResponse.FORBIDDEN: PROVINCE_READERS - PLANNERS},
        ExpectedResponse.UNKNOWN,
    )
    return existing, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN)


ROUTES: Final = under_heading(
    "data",
    Route("GET", "data_releases.show", _l("Open data"), _measure_access(ExpectedResponse.YES)),
    Route("POST", "data_releases.release", _l("Release to the public"), _measure_access(ExpectedResponse.CHECKED)),
    Route("GET", "bulk_releases.show", _l("Release the data together"), page_lines(READER_ROLES)),
    Route("POST", "bulk_releases.release", _l("Release the data together"), page_lines(READER_ROLES)),
    Route("POST", "data_releases.withdraw", _l("Withdraw the data"), _measure_access(ExpectedResponse.YES)),
)
