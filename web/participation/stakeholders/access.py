"""The access table of the stakeholder register, which lists the response that each role gets.

The staff of a unit and of the units above it can read its participation records. Its planners and committee secretary
can edit them.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.budget.ledger import access as budget
from web.core.permissions.access_terms import (
    PROVINCE,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)
from workflows.participation.stakeholders.permissions import WRITER_ROLES

READERS: Final = budget.READERS
READ_LINES: Final = budget.READ_LINES
WRITERS: Final = WRITER_ROLES & PROVINCE


def write_lines(answer: ExpectedResponse = ExpectedResponse.YES) -> tuple[AccessLine, ...]:
    """Return the access rules of a route that only the province's planners and committee secretary may use."""
    return (
        AccessLine(
            AccessTarget.KNOWN,
            {answer: WRITERS, ExpectedResponse.FORBIDDEN: READERS - WRITERS},
            ExpectedResponse.UNKNOWN,
        ),
        READ_LINES[1],
    )


ROUTES: Final = under_heading(
    "participation",
    Route("GET", "stakeholders.index", _l("Participation"), page_lines(READERS)),
    Route("GET", "stakeholders.register", _l("Stakeholders"), READ_LINES),
    Route("GET", "stakeholders.export", _l("Stakeholders"), READ_LINES),
    Route("GET", "stakeholders.new", _l("Add an organisation"), write_lines()),
    Route("POST", "stakeholders.create", _l("Add an organisation"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "stakeholders.edit", _l("Correct the details"), write_lines()),
    Route("POST", "stakeholders.save", _l("Correct the details"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "stakeholders.remove", _l("Remove from the register"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "stakeholders.merge", _l("Merge duplicates"), budget.write_lines()),
    Route("POST", "stakeholders.merge", _l("Merge duplicates"), budget.write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "stakeholders.quotas", _l("Quotas"), write_lines()),
    Route("POST", "stakeholders.save_quotas", _l("Quotas"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "stakeholders.upload", _l("Import a stakeholder list"), write_lines()),
    Route("POST", "stakeholders.read_file", _l("Preview file"), write_lines(ExpectedResponse.CHECKED)),
    Route("POST", "stakeholders.apply", _l("Import a stakeholder list"), write_lines()),
    Route("GET", "stakeholders.invitees", _l("Who is missing"), READ_LINES),
    Route("POST", "stakeholders.choose", _l("Choose from the register"), write_lines(ExpectedResponse.CONFLICT)),
)
