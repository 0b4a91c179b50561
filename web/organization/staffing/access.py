"""The access table's entries for the staffing pages: which response each kind of user gets at each route.

Each route has "lines". A line names a kind of record (existing or unknown), the users who may reach it, and the
response that others get.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CHECKED_LINES,
    CYCLE_DESK,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    SIGNED_IN,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

_HEADS: Final = ADMINISTRATORS | {"governor", "province_office_head"}
_UNKNOWN_OFFICE_LINE: Final = AccessLine(
    AccessTarget.UNKNOWN, {ExpectedResponse.UNKNOWN: ADMINISTRATORS}, ExpectedResponse.FORBIDDEN
)
_HEADS_ONLY_LINES: Final = (line(AccessTarget.KNOWN, _HEADS, ExpectedResponse.FORBIDDEN), _UNKNOWN_OFFICE_LINE)
_UNKNOWN_RECORD_LINE: Final = AccessLine(
    AccessTarget.UNKNOWN, {ExpectedResponse.UNKNOWN: OVERSEERS}, ExpectedResponse.FORBIDDEN
)
_HEADS_ONLY_CHECKED_LINES: Final = (
    line(AccessTarget.KNOWN, _HEADS, ExpectedResponse.FORBIDDEN, answer=ExpectedResponse.CHECKED),
    _UNKNOWN_OFFICE_LINE,
)

ROUTES: Final = (
    *under_heading(
        "account",
        Route("GET", "staffing.away", _l("Your absences and substitutes"), page_lines(SIGNED_IN)),
        Route("POST", "staffing.go", _l("Name a substitute for an absence"), CHECKED_LINES),
        Route(
            "POST",
            "staffing.back",
            _l("Come back earlier"),
            (
                line(AccessTarget.FOREIGN_RECORD, NOBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
        ),
        Route(
            "POST",
            "staffing.withdraw",
            _l("Withdraw the request"),
            (
                line(AccessTarget.FOREIGN_RECORD, NOBODY, ExpectedResponse.UNKNOWN),
                line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
            ),
        ),
        Route("GET", "staffing.index", _l("The positions of your office"), page_lines(SIGNED_IN)),
    ),
    *under_heading(
        "administration",
        Route(
            "GET",
            "staffing.show",
            _l("Who holds a position and acts in it"),
            (
                line(AccessTarget.KNOWN, _HEADS | AUDITORS | PLANNERS, ExpectedResponse.FORBIDDEN),
                _UNKNOWN_RECORD_LINE,
            ),
        ),
        Route("POST", "staffing.change", _l("Appoint somebody, or let somebody act by order"), _HEADS_ONLY_LINES),
        Route("GET", "staffing.offices", _l("The office you head"), page_lines(SIGNED_IN)),
        Route("GET", "staffing.office", _l("An office with its people"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.change_office", _l("Correct an office, or close it"), _HEADS_ONLY_LINES),
        Route("GET", "staffing.new_office", _l("The form for a new office"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.create_office", _l("Add an office"), _HEADS_ONLY_LINES),
        Route("GET", "staffing.new_member", _l("The form for a new staff member"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.add_member", _l("Add a staff member to an office"), _HEADS_ONLY_LINES),
        Route(
            "GET",
            "staffing.person",
            _l("A person with every position"),
            (
                line(AccessTarget.KNOWN, _HEADS | AUDITORS, ExpectedResponse.FORBIDDEN),
                _UNKNOWN_RECORD_LINE,
            ),
        ),
        Route(
            "POST", "staffing.change_person", _l("Edit a person, or record a transfer or departure"), _HEADS_ONLY_LINES
        ),
        Route("GET", "staffing.people", _l("Search for a person"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.found_people", _l("People search results"), _HEADS_ONLY_LINES),
        Route("GET", "staffing.successor", _l("The form for a successor"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.follow", _l("Name a position's successor"), _HEADS_ONLY_LINES),
        Route(
            "GET",
            "staffing.vacant",
            _l("The vacant positions"),
            (
                line(AccessTarget.KNOWN, _HEADS | CYCLE_DESK, ExpectedResponse.FORBIDDEN),
                AccessLine(
                    AccessTarget.UNKNOWN,
                    {ExpectedResponse.UNKNOWN: ADMINISTRATORS | CYCLE_DESK},
                    ExpectedResponse.FORBIDDEN,
                ),
            ),
        ),
        Route("GET", "staffing.list_form", _l("The form for a staff list of a province"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.list_submit", _l("Upload a staff list"), _HEADS_ONLY_CHECKED_LINES),
        Route("GET", "staffing.list_show", _l("What a staff list would change, or has changed"), _HEADS_ONLY_LINES),
        Route("POST", "staffing.list_change", _l("Review and import a staff list"), _HEADS_ONLY_LINES),
        Route("GET", "staffing.list_returned", _l("Rows that were not imported"), _HEADS_ONLY_LINES),
    ),
)
