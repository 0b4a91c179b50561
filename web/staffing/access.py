"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    AUDITORS,
    CHECKED_LINES,
    CYCLE_DESK,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    under,
)

_HEADS: Final = ADMINISTRATORS | {"governor", "province_office_head"}
_NO_OFFICE: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: ADMINISTRATORS}, Answer.FORBIDDEN)
_STAFFED: Final = (line(Thing.KNOWN, _HEADS, Answer.FORBIDDEN), _NO_OFFICE)
_NONE_TO_READ: Final = Line(Thing.UNKNOWN, {Answer.UNKNOWN: OVERSEERS}, Answer.FORBIDDEN)
_STAFFED_CHECKED: Final = (line(Thing.KNOWN, _HEADS, Answer.FORBIDDEN, answer=Answer.CHECKED), _NO_OFFICE)

ROUTES: Final = (
    *under(
        "account",
        Route("GET", "staffing.away", _l("When one is away, and who does the work"), page_lines(SIGNED_IN)),
        Route("POST", "staffing.go", _l("Hand one's work over for some days"), CHECKED_LINES),
        Route("POST", "staffing.back", _l("Come back earlier"), (
            line(Thing.FOREIGN_RECORD, NOBODY, Answer.UNKNOWN), line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("POST", "staffing.withdraw", _l("Take the request back"), (
            line(Thing.FOREIGN_RECORD, NOBODY, Answer.UNKNOWN), line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN),
        )),
        Route("GET", "staffing.index", _l("The positions of one's office"), page_lines(SIGNED_IN)),
    ),
    *under(
        "administration",
        Route("GET", "staffing.show", _l("Who holds a position and acts in it"), (
            line(Thing.KNOWN, _HEADS | AUDITORS | PLANNERS, Answer.FORBIDDEN), _NONE_TO_READ,
        )),
        Route("POST", "staffing.change", _l("Appoint somebody, or let somebody act by order"), _STAFFED),
        Route("GET", "staffing.offices", _l("The office that one heads"), page_lines(SIGNED_IN)),
        Route("GET", "staffing.office", _l("An office with its people"), _STAFFED),
        Route("POST", "staffing.change_office", _l("Correct an office, or close it"), _STAFFED),
        Route("GET", "staffing.new_office", _l("The form for a new office"), _STAFFED),
        Route("POST", "staffing.create_office", _l("Add an office"), _STAFFED),
        Route("GET", "staffing.new_member", _l("The form for somebody who begins at an office"), _STAFFED),
        Route("POST", "staffing.add_member", _l("Let somebody begin at an office"), _STAFFED),
        Route("GET", "staffing.person", _l("A person with every position"), (
            line(Thing.KNOWN, _HEADS | AUDITORS, Answer.FORBIDDEN), _NONE_TO_READ,
        )),
        Route("POST", "staffing.change_person", _l("Correct a person, or let them move or leave"), _STAFFED),
        Route("GET", "staffing.people", _l("Search for a person"), _STAFFED),
        Route("POST", "staffing.found_people", _l("Who was found"), _STAFFED),
        Route("GET", "staffing.successor", _l("The form for a successor"), _STAFFED),
        Route("POST", "staffing.follow", _l("Say who follows in a position"), _STAFFED),
        Route("GET", "staffing.vacant", _l("The vacant positions"), (
            line(Thing.KNOWN, _HEADS | CYCLE_DESK, Answer.FORBIDDEN),
            Line(Thing.UNKNOWN, {Answer.UNKNOWN: ADMINISTRATORS | CYCLE_DESK}, Answer.FORBIDDEN),
        )),
        Route("GET", "staffing.list_form", _l("The form for a list of staff of a province"), _STAFFED),
        Route("POST", "staffing.list_submit", _l("Send a list of staff"), _STAFFED_CHECKED),
        Route("GET", "staffing.list_show", _l("What a list of staff would change, or has changed"), _STAFFED),
        Route("POST", "staffing.list_change", _l("Answer what a list leaves open, and take it"), _STAFFED),
        Route("GET", "staffing.list_returned", _l("The lines of a list that are not taken"), _STAFFED),
    ),
)  # fmt: skip
