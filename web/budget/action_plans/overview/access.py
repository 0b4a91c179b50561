"""The access table's entries for opening an action plan and for its envelope (the expected budget).

Each `AccessLine` states the response by role for one kind of object, and then the response for everyone else.
`FAR_PLAN` is a plan in another region. The response `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid
input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    DEADLINE_MANAGERS,
    PLANNERS,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    page_lines,
    under_heading,
)

_EDITING: Final = (
    AccessLine(
        AccessTarget.OWN_PLAN,
        {ExpectedResponse.YES: PLANNERS, ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS},
        ExpectedResponse.UNKNOWN,
    ),
    AccessLine(
        AccessTarget.FAR_PLAN, {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.FAR_PLAN]}, ExpectedResponse.UNKNOWN
    ),
    AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "action_plans.new", _l("Start an annual action plan"), page_lines(DEADLINE_MANAGERS)),
    Route(
        "POST",
        "action_plans.create",
        _l("Start an annual action plan"),
        page_lines(DEADLINE_MANAGERS, answer=ExpectedResponse.CHECKED),
    ),
    Route("GET", "action_plans.envelope", _l("Change the envelope"), _EDITING),
    Route("POST", "action_plans.save_envelope", _l("Change the envelope"), _EDITING),
)
