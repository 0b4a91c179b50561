"""The rows of the access table for recording from paper.

The table states the response that each user gets on each route. `ExpectedResponse.UNKNOWN` means "not found", and
`CHECKED` means allowed but invalid.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    NOBODY,
    OVERSEERS,
    PLANNERS,
    PROVINCE,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    under_heading,
)


def plan_lines(
    own_plan_users: frozenset[str],
    answer: ExpectedResponse = ExpectedResponse.YES,
    *,
    anywhere: frozenset[str] = NOBODY,
) -> tuple[AccessLine, ...]:
    """Return the access rows for the user's own plan and for the plans of other provinces.

    `own_plan_users` get `answer` on their own plan, and the users in `anywhere` get it on every plan.
    """
    allowed = {
        AccessTarget.OWN_PLAN: own_plan_users | anywhere,
        AccessTarget.NEIGHBOURS_PLAN: anywhere,
        AccessTarget.FAR_PLAN: anywhere,
    }
    plans = (
        AccessLine(
            plan, {answer: users, ExpectedResponse.FORBIDDEN: VISIBLE_TO[plan] - users}, ExpectedResponse.UNKNOWN
        )
        for plan, users in allowed.items()
    )
    return (*plans, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


_NO_SUCH_TASK: Final = plan_lines(PROVINCE, ExpectedResponse.UNKNOWN, anywhere=OVERSEERS)
_CLOSING_ORDER_ROLES: Final = frozenset({"governor", "province_committee"})
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "paper_records.index", _l("Paper records"), plan_lines(PROVINCE, anywhere=OVERSEERS)),
    Route(
        "POST",
        "paper_records.allow_signatures",
        _l("Stop allowing signatures on paper"),
        plan_lines(frozenset({"governor"})),
    ),
    Route("GET", "paper_records.record", _l("Record the letter"), _NO_SUCH_TASK),
    Route("POST", "paper_records.record", _l("Record the letter"), _NO_SUCH_TASK),
    Route("GET", "paper_records.closing_order", _l("Shorten the comment period"), plan_lines(_CLOSING_ORDER_ROLES)),
    Route(
        "POST",
        "paper_records.closing_order",
        _l("Shorten the comment period"),
        plan_lines(_CLOSING_ORDER_ROLES, ExpectedResponse.CHECKED),
    ),
    Route("GET", "paper_records.earlier_work", _l("Work done before adoption"), plan_lines(PLANNERS)),
    Route(
        "POST",
        "paper_records.earlier_work",
        _l("Work done before adoption"),
        plan_lines(PLANNERS, ExpectedResponse.CHECKED),
    ),
)
