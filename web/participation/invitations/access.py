"""The invitation routes' rows in the access table, which lists the response that each role gets.

Everyone who may read a unit's records sees the figures. Only its planners and committee secretary see invitees and
check them in.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import ExpectedResponse, Route, under_heading
from web.participation.stakeholders.access import READ_LINES, write_lines

ROUTES: Final = under_heading(
    "participation",
    Route("GET", "invitations.index", _l("Meetings"), READ_LINES),
    Route("GET", "invitations.show", _l("Open the meeting"), READ_LINES),
    Route("GET", "invitations.report", _l("Participation by sector"), READ_LINES),
    Route("POST", "invitations.add", _l("Add an invitee"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "invitations.invitee", _l("Personal link"), write_lines()),
    Route("POST", "invitations.change", _l("Revoke or replace the link"), write_lines()),
    Route("GET", "invitations.letters", _l("Letters with QR codes"), write_lines()),
    Route("GET", "invitations.sign_in_list", _l("Print the sign-in list"), write_lines()),
    Route("GET", "invitations.door", _l("Check-in desk"), write_lines()),
    Route("POST", "invitations.arrive", _l("Check in or search"), write_lines()),
    Route("POST", "invitations.walk_in", _l("Add the walk-in"), write_lines(ExpectedResponse.CHECKED)),
    Route("GET", "invitations.tick_list", _l("Tick the signed list"), write_lines()),
    Route("POST", "invitations.save_list", _l("Save the attendance"), write_lines()),
)
