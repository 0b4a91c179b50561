"""The access table's entries for an action plan's criteria, their results and overrides.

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
    WORKING_COPY_LINES,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    under_heading,
)

_PLANS: Final = (AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN)
_UNKNOWN: Final = AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN)
_VISIBLE: Final = (
    *(AccessLine(plan, {ExpectedResponse.YES: VISIBLE_TO[plan]}, ExpectedResponse.UNKNOWN) for plan in _PLANS),
    _UNKNOWN,
)
_DRAFT: Final = (*(line for line in WORKING_COPY_LINES if line.target in _PLANS), _UNKNOWN)
_OTHERS: Final = VISIBLE_TO[AccessTarget.OWN_PLAN] - PLANNERS
_WRITING: Final = (
    AccessLine(
        AccessTarget.OWN_PLAN,
        {ExpectedResponse.CHECKED: PLANNERS, ExpectedResponse.FORBIDDEN: _OTHERS},
        ExpectedResponse.UNKNOWN,
    ),
    AccessLine(
        AccessTarget.FAR_PLAN, {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.FAR_PLAN]}, ExpectedResponse.UNKNOWN
    ),
    _UNKNOWN,
)
_MANAGING: Final = (
    *(
        AccessLine(
            plan,
            {
                ExpectedResponse.CHECKED: DEADLINE_MANAGERS,
                ExpectedResponse.FORBIDDEN: VISIBLE_TO[plan] - DEADLINE_MANAGERS,
            },
            ExpectedResponse.UNKNOWN,
        )
        for plan in _PLANS
    ),
    _UNKNOWN,
)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "action_rules.checks", _l("Criteria check"), _DRAFT),
    Route("POST", "action_rules.answer", _l("Save and check"), _WRITING),
    Route("POST", "action_rules.override", _l("Record the override"), _WRITING),
    Route("GET", "action_rules.tables", _l("Criteria in force"), _VISIBLE),
    Route("POST", "action_rules.adopt", _l("Adopt the new criteria"), _MANAGING),
)
