"""The access table entries for the deadline overview pages.

A rule gives the response that each role gets for a kind of plan. The response `UNKNOWN` is 404, and `CHECKED` means
that access is allowed and the input is then validated.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    AUDITORS,
    GUESTS,
    NOBODY,
    SIGNED_IN,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
    viewer_lines,
)

_PLAN_TARGETS: Final = (AccessTarget.OWN_PLAN, AccessTarget.NEIGHBOURS_PLAN, AccessTarget.FAR_PLAN)


def _unit_and_superiors_rules(answer: ExpectedResponse) -> tuple[AccessLine, ...]:
    """Return the rules of an action for the responsible unit and the units above it. Auditors may only read."""
    rules = []
    for plan in _PLAN_TARGETS:
        allowed_users = VISIBLE_TO[plan] - GUESTS - AUDITORS
        rules.append(
            AccessLine(
                plan,
                {answer: allowed_users, ExpectedResponse.FORBIDDEN: VISIBLE_TO[plan] - allowed_users},
                ExpectedResponse.UNKNOWN,
            )
        )
    return (*rules, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


ROUTES: Final = under_heading(
    "deadlines",
    Route("GET", "deadlines.index", _l("Overdue work in your area"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.calendar", _l("The calendar of due dates"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.country", _l("View the overdue map"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.rates", _l("On-time rates by unit and month"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.causes", _l("The causes of delay"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.export", _l("Export deadlines"), page_lines(SIGNED_IN)),
    Route("GET", "deadlines.show", _l("A due date with its history"), viewer_lines(*_PLAN_TARGETS)),
    Route("GET", "deadlines.due_sum", _l("How a step's due date is calculated"), viewer_lines(*_PLAN_TARGETS)),
    Route(
        "POST",
        "deadlines.remind_owner",
        _l("Remind the owner of a due date"),
        _unit_and_superiors_rules(ExpectedResponse.YES),
    ),
    Route(
        "POST",
        "deadlines.give_cause",
        _l("Record a cause of delay"),
        _unit_and_superiors_rules(ExpectedResponse.CHECKED),
    ),
)
