"""The committee routes' rows in the access table, which lists the response that each role gets.

Meetings have the same permissions as other participation records. Only the unit's own staff can download a pack, which
is the PDF of a meeting's documents.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import PROVINCE, AccessLine, AccessTarget, ExpectedResponse, Route, under_heading
from web.participation.stakeholders.access import READ_LINES, write_lines

_OWN_STAFF: Final = (
    AccessLine(AccessTarget.KNOWN, {ExpectedResponse.YES: PROVINCE}, ExpectedResponse.UNKNOWN),
    READ_LINES[1],
)
ROUTES: Final = under_heading(
    "participation",
    Route("GET", "committees.index", _l("Meetings"), READ_LINES),
    Route("GET", "committees.seats", _l("Seats and rules"), write_lines()),
    Route("POST", "committees.seats", _l("Seats and rules"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "committees.new", _l("Plan a meeting"), write_lines()),
    Route("POST", "committees.new", _l("Plan a meeting"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "committees.show", _l("Open the meeting"), READ_LINES),
    Route("POST", "committees.change", _l("Meeting agenda"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "committees.schedule", _l("Postpone or cancel"), write_lines()),
    Route("POST", "committees.schedule", _l("Postpone or cancel"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "committees.attendance", _l("Record who attends"), write_lines()),
    Route("POST", "committees.attendance", _l("Record who attends"), write_lines(ExpectedResponse.CONFLICT)),
    Route("GET", "committees.item", _l("Meeting agenda"), READ_LINES),
    Route("POST", "committees.item", _l("Agreed without objection"), write_lines(ExpectedResponse.CONFLICT)),
    Route("GET", "committees.notice", _l("Meeting notice"), READ_LINES),
    Route("GET", "committees.minutes", _l("Meeting minutes"), READ_LINES),
    Route("GET", "committees.pack", _l("Meeting pack"), _OWN_STAFF),
    Route("GET", "committees.progress", _l("Meeting pack"), READ_LINES),
)
