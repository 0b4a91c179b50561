"""Who gets which answer at the addresses of this room: its lines of the access table."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.access_terms import (
    ADMINISTRATORS,
    SIGNED_IN,
    Answer,
    Route,
    managed_lines,
    page_lines,
    under,
)

_MANAGED_CHECKED: Final = page_lines(ADMINISTRATORS, answer=Answer.CHECKED)

ROUTES: Final = (
    *under(
        "cycles",
        Route("GET", "holidays.index", _l("The days off"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.download", _l("The days off as a file"), page_lines(SIGNED_IN)),
        Route("GET", "holidays.changes", _l("Who changed the days off"), page_lines(SIGNED_IN)),
    ),
    *under(
        "administration",
        Route("GET", "holidays.new", _l("The form for a day off"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.add", _l("Add a day off"), _MANAGED_CHECKED),
        Route("GET", "holidays.correct", _l("The form for correcting a day off"), managed_lines()),
        Route("POST", "holidays.correct_submit", _l("Correct a day off"), managed_lines(answer=Answer.CHECKED)),
        Route("GET", "holidays.withdraw", _l("What moves when a day off is withdrawn"), managed_lines()),
        Route("POST", "holidays.withdraw_submit", _l("Withdraw a day off"), managed_lines(answer=Answer.CHECKED)),
        Route("GET", "holidays.file_form", _l("The form for a file with days off"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.file_submit", _l("Take days off from a file"), _MANAGED_CHECKED),
        Route("GET", "holidays.hours", _l("The working hours"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.hours_submit", _l("Set working hours"), _MANAGED_CHECKED),
        Route("GET", "holidays.announced", _l("Until when days off are announced"), page_lines(ADMINISTRATORS)),
        Route("POST", "holidays.announced_submit", _l("Set until when days off are announced"), _MANAGED_CHECKED),
        Route("GET", "holidays.change", _l("A change of the days off, with what it moved"), managed_lines()),
        Route("POST", "holidays.go_on", _l("Let due dates follow a change of the days off"), managed_lines()),
    ),
)  # fmt: skip
