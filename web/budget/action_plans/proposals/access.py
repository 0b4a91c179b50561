"""The access table's entries for the projects that are proposed in an action plan.

Each `AccessLine` states the response by role for one kind of object, and then the response for everyone else.
`FAR_PLAN` is a plan in another region. The response `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid
input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    PLANNERS,
    PROVINCE,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    under_heading,
)

_UNKNOWN: Final = AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN)
_PLANS: Final = (AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN)
_LIST: Final = (
    *(AccessLine(plan, {ExpectedResponse.YES: VISIBLE_TO[plan]}, ExpectedResponse.UNKNOWN) for plan in _PLANS),
    _UNKNOWN,
)
_IN_A_DRAFT: Final = (
    AccessLine(AccessTarget.OWN_PLAN, {ExpectedResponse.YES: PROVINCE}, ExpectedResponse.UNKNOWN),
    AccessLine(AccessTarget.FAR_PLAN, {}, ExpectedResponse.UNKNOWN),
    _UNKNOWN,
)


def _access_lines(answer: ExpectedResponse, *, writes: bool = True) -> tuple[AccessLine, ...]:
    roles = PLANNERS if writes else PROVINCE
    return (
        AccessLine(
            AccessTarget.OWN_PLAN,
            {answer: roles, ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.OWN_PLAN] - roles},
            ExpectedResponse.UNKNOWN,
        ),
        AccessLine(
            AccessTarget.FAR_PLAN,
            {ExpectedResponse.FORBIDDEN: VISIBLE_TO[AccessTarget.FAR_PLAN]},
            ExpectedResponse.UNKNOWN,
        ),
        _UNKNOWN,
    )


ROUTES: Final = under_heading(
    "plans",
    Route("GET", "proposals.index", _l("Proposals"), _LIST),
    Route("POST", "proposals.change_many", _l("Apply to the ticked projects"), _access_lines(ExpectedResponse.CHECKED)),
    Route("POST", "proposals.adopt_source", _l("Use the newer edition"), _access_lines(ExpectedResponse.YES)),
    Route("GET", "proposals.pick_form", _l("Pick from the development plan"), _access_lines(ExpectedResponse.YES)),
    Route(
        "POST", "proposals.pick_projects", _l("Propose the ticked projects"), _access_lines(ExpectedResponse.CHECKED)
    ),
    Route("GET", "proposals.show", _l("This year's request"), _access_lines(ExpectedResponse.YES, writes=False)),
    Route("POST", "proposals.save", _l("Save and check"), _access_lines(ExpectedResponse.CHECKED)),
    Route("GET", "proposals.evidence_file", _l("Evidence of readiness"), _IN_A_DRAFT),
)
