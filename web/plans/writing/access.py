"""The access table entries for the writing workspace, which say who gets which response.

`YES` means success, `CHECKED` that access is allowed but the input is invalid (422), `CONFLICT` 409 and `UNKNOWN` 404.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    PLANS,
    VISIBLE_TO,
    WORKING_COPY_LINES,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    plan_action_lines,
    under_heading,
)


def _writer_rules(answer: ExpectedResponse = ExpectedResponse.YES) -> tuple[AccessLine, ...]:
    """Return the rules of a route for a plan's planners. An office may use it only on its assigned parts."""
    writers = {AccessTarget.OWN_PLAN: PLANNERS, AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS}
    open_plan_rules = (
        AccessLine(
            plan, {answer: planners, ExpectedResponse.FORBIDDEN: VISIBLE_TO[plan] - planners}, ExpectedResponse.UNKNOWN
        )
        for plan, planners in writers.items()
    )
    other_rules = plan_action_lines(
        {AccessTarget.FINISHED_PLAN: PLANNERS},
        *(plan for plan in PLANS if plan not in writers),
        ends=ExpectedResponse.CONFLICT,
    )
    return (*open_plan_rules, *other_rules, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


_MISSING_OBJECT_RULES: Final = tuple(
    AccessLine(
        rule.target,
        {ExpectedResponse.FORBIDDEN: rule.answers.get(ExpectedResponse.FORBIDDEN, NOBODY)},
        ExpectedResponse.UNKNOWN,
    )
    for rule in WORKING_COPY_LINES
)
"""The rules for an action by a working copy's readers on an object that does not exist."""

_IMAGE_LINES: Final = tuple(
    line(rule.target, rule.answers.get(ExpectedResponse.YES, NOBODY), ExpectedResponse.UNKNOWN)
    for rule in WORKING_COPY_LINES
)

ROUTES: Final = under_heading(
    "plans",
    Route("GET", "writing.index", _l("The workspace in which a plan is written"), WORKING_COPY_LINES),
    Route("GET", "writing.part", _l("One part of a plan that is being written"), WORKING_COPY_LINES),
    Route("GET", "writing.members", _l("Projects of the provinces"), WORKING_COPY_LINES),
    Route("GET", "writing.comments", _l("Comments on the content"), WORKING_COPY_LINES),
    Route("POST", "writing.comment", _l("Write a comment"), _MISSING_OBJECT_RULES),
    Route("POST", "writing.settle", _l("Resolve this comment"), _MISSING_OBJECT_RULES),
    Route("POST", "writing.present", _l("Who is writing where in a plan"), WORKING_COPY_LINES),
    Route("GET", "writing.changes", _l("Your own changes to the content of a plan"), _writer_rules()),
    Route("POST", "writing.undo", _l("Undo my changes"), _writer_rules()),
    Route("POST", "writing.copy_project", _l("Copy a project of a province"), _writer_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "writing.save", _l("Save a part of a plan"), _writer_rules(ExpectedResponse.CONFLICT)),
    Route("POST", "writing.upload_image", _l("Upload an image for a chapter"), _writer_rules(ExpectedResponse.CHECKED)),
    Route("GET", "writing.image", _l("An image in a chapter"), _IMAGE_LINES),
    Route("POST", "writing.begin", _l("Start a plan with chapters, or with last year's"), _writer_rules()),
    Route("POST", "writing.add", _l("Add a part to a plan"), _writer_rules()),
    Route("GET", "writing.baseline_form", _l("Choose from the data catalogue"), WORKING_COPY_LINES),
    Route("POST", "writing.baseline", _l("Update the baseline"), _writer_rules(ExpectedResponse.UNKNOWN)),
    Route("GET", "writing.live_block", _l("Chart, map or table from data"), WORKING_COPY_LINES),
    Route("POST", "writing.draft_chapters", _l("Draft the data chapter from the catalogue"), _writer_rules()),
    Route("POST", "writing.arrange", _l("Move a part of a plan"), _writer_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "writing.remove", _l("Remove a part of a plan"), _writer_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "writing.seen", _l("Mark a part of a plan as reviewed"), _writer_rules()),
    Route("POST", "writing.assign", _l("Give a part of a plan to an office"), _writer_rules()),
    Route("POST", "writing.take_back", _l("Recall a part of a plan from an office"), _writer_rules()),
)
