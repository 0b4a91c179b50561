"""This package's rows of the access table, which state the response that each user gets on each route.

`plan_action_lines` allows only the listed users for each example plan, and `ends` is their response on a finished plan.
`ExpectedResponse.CHECKED` means that access is allowed but the input is invalid, and `UNKNOWN` means "not found".
"""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    ADMINISTRATORS,
    CLUSTER_PLANNERS,
    NOBODY,
    OVERSEERS,
    PLANNERS,
    PLANS,
    TASK_CONFLICT_ROWS,
    WORKING_COPY_LINES,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    plan_action_lines,
    under_heading,
)
from web.plans.access import READ_LINES

_WRITERS: Final = {
    AccessTarget.OWN_PLAN: PLANNERS,
    AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS,
    AccessTarget.FINISHED_PLAN: PLANNERS,
}
_VALIDATED_WRITE_LINES: Final = (
    *(
        replace(
            row,
            answers={
                ExpectedResponse.CHECKED if answer is ExpectedResponse.YES else answer: users
                for answer, users in row.answers.items()
            },
        )
        for row in plan_action_lines(_WRITERS, *PLANS, ends=ExpectedResponse.CONFLICT)
    ),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)
"""Rows for routes whose forms refer to a content object, which is validated."""
WRITE_LINES: Final = (
    *plan_action_lines(_WRITERS, *PLANS, ends=ExpectedResponse.CONFLICT),
    line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN),
)
_ACCESS_LOG_NOTE: Final = _l("File access is logged.")

ROUTES: Final = (
    *under_heading(
        "tasks",
        Route(
            "GET",
            "findings.pins",
            _l("The parts of a plan, for whoever reviews it"),
            TASK_CONFLICT_ROWS,
            trace=_ACCESS_LOG_NOTE,
        ),
        Route("POST", "findings.pin", _l("Pin a remark to a part of a plan"), TASK_CONFLICT_ROWS),
    ),
    *under_heading(
        "plans",
        Route("GET", "findings.index", _l("The findings of a working copy"), WORKING_COPY_LINES),
        Route("POST", "findings.answer", _l("Dismiss a finding or review possible duplicates"), _VALIDATED_WRITE_LINES),
        Route("GET", "findings.fix_form", _l("Fix all findings of one cause"), WORKING_COPY_LINES),
        Route("POST", "findings.fix_cause", _l("Fix all findings of one cause"), _VALIDATED_WRITE_LINES),
        Route("GET", "findings.names", _l("Match typed names"), WORKING_COPY_LINES),
        Route("POST", "findings.match_names", _l("Match typed names"), WRITE_LINES),
        Route("GET", "findings.above", _l("Links to regional and national levels"), WORKING_COPY_LINES),
        Route(
            "POST",
            "findings.align",
            _l("Link a part of a plan to a regional or national target"),
            _VALIDATED_WRITE_LINES,
        ),
        Route("GET", "findings.summary", _l("View an edition summary"), READ_LINES, trace=_ACCESS_LOG_NOTE),
        Route("GET", "findings.compare_newest", _l("What has changed in a working copy"), WORKING_COPY_LINES),
        Route("GET", "findings.compare", _l("What has changed"), READ_LINES, trace=_ACCESS_LOG_NOTE),
    ),
    *under_heading(
        "administration",
        Route("GET", "findings.rules", _l("Findings that block a step"), page_lines(OVERSEERS)),
        Route("POST", "findings.save_rules", _l("Change which findings block a step"), page_lines(ADMINISTRATORS)),
    ),
)
