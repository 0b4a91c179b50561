"""This package's rows of the access table, which state the response that each user gets on each route.

A row names an example target, the users who are allowed, and the response for everyone else. `viewer_lines` allows
everyone who can see the cycle. `ExpectedResponse.CHECKED` means allowed but invalid, and `UNKNOWN` "not found".
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    DEADLINE_MANAGERS,
    SIGNED_IN,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
    viewer_lines,
)

_CYCLES: Final = (AccessTarget.CYCLE, AccessTarget.FINISHED_CYCLE, AccessTarget.FAR_CYCLE)
_MANAGER_LINES: Final = (
    line(AccessTarget.CYCLE, DEADLINE_MANAGERS, ExpectedResponse.FORBIDDEN),
    AccessLine(AccessTarget.UNKNOWN, {ExpectedResponse.UNKNOWN: DEADLINE_MANAGERS}, ExpectedResponse.FORBIDDEN),
)

ROUTES: Final = under_heading(
    "cycles",
    Route("GET", "cycles.index", _l("The list of planning cycles"), page_lines(SIGNED_IN)),
    Route("GET", "cycles.cycle", _l("The board of a cycle"), viewer_lines(*_CYCLES)),
    Route("GET", "cycles.overview", _l("A cycle by cluster"), viewer_lines(*_CYCLES)),
    Route("GET", "cycles.calendar", _l("The calendar of a cycle"), viewer_lines(*_CYCLES)),
    Route("GET", "cycles.decisions", _l("What was decided in a cycle"), viewer_lines(*_CYCLES)),
    Route("GET", "cycles.remarks", _l("The open remarks of a cycle"), viewer_lines(*_CYCLES)),
    Route("GET", "cycles.new", _l("The form for opening a cycle"), page_lines(DEADLINE_MANAGERS)),
    Route("POST", "cycles.create", _l("Open a cycle"), page_lines(DEADLINE_MANAGERS)),
    Route("GET", "cycles.reissue", _l("Rescheduling form"), _MANAGER_LINES),
    Route("POST", "cycles.reissue_submit", _l("Reschedule a step"), _MANAGER_LINES),
    Route("GET", "cycles.withdraw", _l("Form for undoing a schedule change"), _MANAGER_LINES),
    Route(
        "POST",
        "cycles.withdraw_submit",
        _l("Undo a date change"),
        (
            line(AccessTarget.CYCLE, DEADLINE_MANAGERS, ExpectedResponse.FORBIDDEN, answer=ExpectedResponse.CHECKED),
            _MANAGER_LINES[1],
        ),
    ),
    Route("GET", "cycles.ask_joining", _l("The form for adding units to a cycle"), _MANAGER_LINES),
    Route(
        "POST",
        "cycles.join",
        _l("Add units to the cycle"),
        (
            line(AccessTarget.CYCLE, DEADLINE_MANAGERS, ExpectedResponse.FORBIDDEN, answer=ExpectedResponse.CHECKED),
            _MANAGER_LINES[1],
        ),
    ),
    Route("POST", "cycles.open_intake", _l("Reopen the intake for national review"), _MANAGER_LINES),
)
