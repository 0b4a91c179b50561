"""The access table entries for the deadline overview pages."""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    GUESTS,
    NOBODY,
    SEES,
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

_DEADLINES: Final = (Thing.OWN_PLAN, Thing.NEIGHBOURS_PLAN, Thing.FAR_PLAN)


def _from_above(answer: Answer) -> tuple[Line, ...]:
    """Return the rules of an action for the responsible unit and the units above it. Auditors may only read."""
    rules = []
    for plan in _DEADLINES:
        allowed_users = SEES[plan] - GUESTS - AUDITORS
        rules.append(Line(plan, {answer: allowed_users, Answer.FORBIDDEN: SEES[plan] - allowed_users}, Answer.UNKNOWN))
    return (*rules, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


ROUTES: Final = under(
    "deadlines",
    Route("GET", "deadlines.index", _l("Overdue work in your area"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.calendar", _l("The calendar of due dates"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.country", _l("View the overdue map"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.rates", _l("On-time rates by unit and month"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.causes", _l("The causes of delay"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.export", _l("Export deadlines"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.show", _l("A due date with its history"), seen_lines(*_DEADLINES)),
    Route("GET", "deadlines.due_sum", _l("How a step's due date is calculated"), seen_lines(*_DEADLINES)),
    Route("POST", "deadlines.remind_owner", _l("Remind the owner of a due date"), _from_above(Answer.YES)),
    Route("POST", "deadlines.give_cause", _l("Record a cause of delay"), _from_above(Answer.CHECKED)),
)
