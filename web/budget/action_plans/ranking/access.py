"""The access table's entries for the ranked list of a plan that is still a draft.

Each `AccessLine` states the response by role for one kind of object, and then the response for everyone else.
`FAR_PLAN` is a plan in another region, and the response `UNKNOWN` is 404.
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
    viewer_lines,
)


def _access_lines(roles: frozenset[str], answer: ExpectedResponse) -> tuple[AccessLine, ...]:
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
        AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN),
    )


# A planner's request that lacks the list's current version is refused as a conflict.
_OUTDATED: Final = _access_lines(PLANNERS, ExpectedResponse.CONFLICT)
# A draft has no sealed (read-only) edition, so everyone gets 404.
_UNSEALED: Final = tuple(
    AccessLine(resource, {}, ExpectedResponse.UNKNOWN)
    for resource in (AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN, AccessTarget.UNKNOWN)
)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "ranking.show", _l("Ranked list"), viewer_lines(AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN)),
    Route("GET", "ranking.sealed", _l("Ranked list"), _UNSEALED, trace=_l("File access is logged.")),
    Route("GET", "ranking.version", _l("Projector view"), _access_lines(PROVINCE, ExpectedResponse.YES)),
    Route("POST", "ranking.move", _l("Move a project in the ranked list"), _OUTDATED),
    Route("POST", "ranking.change", _l("Change the amount or drop the project"), _OUTDATED),
    Route("POST", "ranking.undo", _l("Undo"), _OUTDATED),
    Route("GET", "ranking.cycle_projects", _l("Submitted projects"), viewer_lines(AccessTarget.CYCLE)),
)
