"""The access table's entries for the budget ledger.

A unit's staff and the levels above it may read its ledger, and its planners may edit it. Other offices may read only
their own projects.

Each `AccessLine` states the response by role for an existing or unknown year, and then the response for everyone else.
The response `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER,
    NATION,
    PLANNERS,
    PROVINCE,
    REGION,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)
from workflows.organization.permissions import OWNER_ROLES

READERS: Final = PROVINCE | CLUSTER | REGION | NATION
READER_ROLES: Final = READERS | set(OWNER_ROLES.values())
_UNKNOWN: Final = AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN)
READ_LINES: Final = (
    AccessLine(AccessTarget.KNOWN, {ExpectedResponse.YES: READERS}, ExpectedResponse.UNKNOWN),
    _UNKNOWN,
)
"""The expected responses for a province's year in which the user's office owns no project."""


def write_lines(
    answer: ExpectedResponse = ExpectedResponse.YES, roles: frozenset[str] = PLANNERS
) -> tuple[AccessLine, ...]:
    """Return the expected responses to a request that only these roles of the province may make."""
    return (
        AccessLine(
            AccessTarget.KNOWN, {answer: roles, ExpectedResponse.FORBIDDEN: READERS - roles}, ExpectedResponse.UNKNOWN
        ),
        _UNKNOWN,
    )


ROUTES: Final = under_heading(
    "budget",
    Route("GET", "budget.index", _l("Budget"), page_lines(READER_ROLES)),
    Route("GET", "budget.overview", _l("Overview"), READ_LINES),
    Route("GET", "budget.history", _l("History"), READ_LINES),
    Route("GET", "budget.projects", _l("Projects"), READ_LINES),
    Route("GET", "budget.export", _l("Projects"), READ_LINES),
    Route("GET", "budget.project", _l("Project"), READ_LINES),
    Route("GET", "budget.copy_fields", _l("Copy to e-Budgeting and eMENSCR"), READ_LINES),
    Route("GET", "budget.copy_sheet", _l("Copy to e-Budgeting and eMENSCR"), READ_LINES),
    Route("POST", "budget.correct", _l("Correct the details"), write_lines(ExpectedResponse.CONFLICT)),
    Route("GET", "budget.statements", _l("Budget statements"), READ_LINES),
    Route("GET", "budget.statement", _l("Budget statements"), READ_LINES),
    Route("GET", "budget.entry", _l("Type a statement"), write_lines()),
    Route("POST", "budget.record", _l("Type a statement"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "budget.withdraw", _l("Withdraw this statement"), write_lines(ExpectedResponse.CHECKED)),
)
