"""This package's rows of the access table, which state the response that each user gets on each route."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    MOVERS,
    SIGNED_IN,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    seen_lines,
    under,
)

_CYCLES: Final = (Thing.CYCLE, Thing.FINISHED_CYCLE, Thing.FAR_CYCLE)
_CYCLE_DATES: Final = (
    line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN),
    Line(Thing.UNKNOWN, {Answer.UNKNOWN: MOVERS}, Answer.FORBIDDEN),
)

ROUTES: Final = under(
    "cycles",
    Route("GET", "cycles.index", _l("The list of planning cycles"), page_lines(SIGNED_IN)),
    Route("GET", "cycles.cycle", _l("The board of a cycle"), seen_lines(*_CYCLES)),
    Route("GET", "cycles.overview", _l("A cycle by cluster"), seen_lines(*_CYCLES)),
    Route("GET", "cycles.calendar", _l("The calendar of a cycle"), seen_lines(*_CYCLES)),
    Route("GET", "cycles.decisions", _l("What was decided in a cycle"), seen_lines(*_CYCLES)),
    Route("GET", "cycles.remarks", _l("The open remarks of a cycle"), seen_lines(*_CYCLES)),
    Route("GET", "cycles.new", _l("The form for opening a cycle"), page_lines(MOVERS)),
    Route("POST", "cycles.create", _l("Open a cycle"), page_lines(MOVERS)),
    Route("GET", "cycles.reissue", _l("Rescheduling form"), _CYCLE_DATES),
    Route("POST", "cycles.reissue_submit", _l("Reschedule a step"), _CYCLE_DATES),
    Route("GET", "cycles.withdraw", _l("Form for undoing a schedule change"), _CYCLE_DATES),
    Route(
        "POST",
        "cycles.withdraw_submit",
        _l("Undo a date change"),
        (
            line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN, answer=Answer.CHECKED),
            _CYCLE_DATES[1],
        ),
    ),
    Route("GET", "cycles.ask_joining", _l("The form for adding units to a cycle"), _CYCLE_DATES),
    Route(
        "POST",
        "cycles.join",
        _l("Add units to the cycle"),
        (
            line(Thing.CYCLE, MOVERS, Answer.FORBIDDEN, answer=Answer.CHECKED),
            _CYCLE_DATES[1],
        ),
    ),
    Route("POST", "cycles.open_intake", _l("Reopen the intake for national review"), _CYCLE_DATES),
)
