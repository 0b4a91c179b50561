"""Declares who may use the routes that edit measures (statistics), for the access table.

The planning office adds measures, and edits them as their owners do. Each row gives the response that some roles must
get, followed by the response for other signed-in users. The response `UNKNOWN` is a 404, and `CHECKED` means that
access is allowed but the input is rejected (422).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    PLANNERS,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)
from web.data.catalogues import PROVINCE_READERS

MANAGERS: Final = PLANNERS | CLUSTER_PLANNERS


def _measure_access(answer: ExpectedResponse = ExpectedResponse.YES) -> tuple[AccessLine, ...]:
    """Return the access table's rows for a measure that a province's planning office owns."""
    return (
        AccessLine(
            AccessTarget.KNOWN,
            {answer: PLANNERS, ExpectedResponse.FORBIDDEN: PROVINCE_READERS - PLANNERS},
            ExpectedResponse.UNKNOWN,
        ),
        AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
    )


ROUTES: Final = under_heading(
    "data",
    Route("GET", "data_editing.new", _l("Add a measure"), page_lines(MANAGERS)),
    Route("POST", "data_editing.add", _l("Add a measure"), page_lines(MANAGERS, answer=ExpectedResponse.CHECKED)),
    Route("GET", "data_editing.edit", _l("Edit the measure"), _measure_access()),
    Route("POST", "data_editing.save", _l("Edit the measure"), _measure_access(ExpectedResponse.CHECKED)),
    Route("POST", "data_editing.archive", _l("Archive the measure"), _measure_access()),
    Route("POST", "data_editing.withdraw", _l("Withdraw this series"), _measure_access()),
    Route("GET", "data_editing.value", _l("Enter a value"), _measure_access()),
    Route("POST", "data_editing.save_value", _l("Enter a value"), _measure_access(ExpectedResponse.CHECKED)),
    Route("GET", "data_editing.sources", _l("Choose between sources"), _measure_access()),
    Route("POST", "data_editing.choose_sources", _l("Choose between sources"), _measure_access()),
)
