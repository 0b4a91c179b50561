"""The access table's entries for the results of an action plan's national screening.

Each `AccessLine` states the response by role for one kind of object, and then the response for everyone else. The
response `UNKNOWN` is 404, and `CHECKED` is 422 (allowed, but invalid input).
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    NATION,
    PROVINCE,
    REGION,
    VISIBLE_TO,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    under_heading,
    viewer_lines,
)


def restricted_lines(roles: frozenset[str], answer: ExpectedResponse = ExpectedResponse.YES) -> tuple[AccessLine, ...]:
    """Return the access rules of a route that only some readers of an action plan may use.

    The rules assume that the other unit's plan (`FAR_PLAN`) is still a draft.
    """
    lines = (
        AccessLine(
            resource,
            {expected_answer: roles & VISIBLE_TO[resource], ExpectedResponse.FORBIDDEN: VISIBLE_TO[resource] - roles},
            ExpectedResponse.UNKNOWN,
        )
        for resource, expected_answer in (
            (AccessTarget.OWN_PLAN, answer),
            (AccessTarget.FAR_PLAN, ExpectedResponse.CHECKED),
        )
    )
    return (*lines, AccessLine(AccessTarget.UNKNOWN, {}, ExpectedResponse.UNKNOWN))


READING: Final = viewer_lines(AccessTarget.OWN_PLAN, AccessTarget.FAR_PLAN)
_SCREENERS: Final = frozenset({"central_team"})
_ENTERING: Final = restricted_lines(_SCREENERS)
_IMPORT: Final = _l("Import screening results")
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "screening.page", _l("Screening results"), READING),
    Route("GET", "screening.changes", _l("Screening results"), READING),
    Route(
        "GET",
        "screening.sheet",
        _l("Screening sheet (Excel)"),
        restricted_lines(NATION | REGION | PROVINCE),
    ),
    Route("POST", "screening.save", _l("Enter screening results"), _ENTERING),
    Route("GET", "screening.upload", _IMPORT, _ENTERING),
    Route("POST", "screening.read_file", _IMPORT, restricted_lines(_SCREENERS, ExpectedResponse.CHECKED)),
    Route("GET", "screening.preview", _IMPORT, _ENTERING),
    Route("POST", "screening.apply", _IMPORT, _ENTERING),
)
