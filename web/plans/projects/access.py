"""The access table entries for the project routes, which say who gets which response.

A working copy is the editable draft of a plan. `YES` means success, `CHECKED` that access is allowed but the input is
invalid (422), `CONFLICT` 409 and `UNKNOWN` 404.
"""

from __future__ import annotations

from typing import Final

from flask_babel import lazy_gettext as _l

from web.core.permissions.access_terms import (
    CLUSTER,
    CLUSTER_PLANNERS,
    NOBODY,
    PLANNERS,
    PLANS,
    PROVINCE,
    SIGNED_IN,
    VISIBLE_TO,
    WORKING_COPY_LINES,
    AccessLine,
    AccessTarget,
    ExpectedResponse,
    Route,
    line,
    page_lines,
    under_heading,
)

_WRITERS: Final = {
    AccessTarget.OWN_PLAN: PLANNERS,
    AccessTarget.CLUSTERS_PLAN: CLUSTER_PLANNERS,
    AccessTarget.FINISHED_PLAN: PLANNERS,
}
_READERS: Final = {
    AccessTarget.OWN_PLAN: PROVINCE,
    AccessTarget.CLUSTERS_PLAN: CLUSTER,
    AccessTarget.FINISHED_PLAN: PROVINCE,
}


def _working_copy_rules(answer: ExpectedResponse, *, writes: bool = True) -> tuple[AccessLine, ...]:
    """Return the rules of a route that gives `answer` to a working copy's writers, or else its readers.

    Writing to a finished plan is a conflict.
    """
    rules = []
    for plan in PLANS:
        allowed_users = (_WRITERS if writes else _READERS).get(plan, NOBODY)
        response = ExpectedResponse.CONFLICT if writes and plan is AccessTarget.FINISHED_PLAN else answer
        rules.append(
            AccessLine(
                plan,
                {response: allowed_users, ExpectedResponse.FORBIDDEN: VISIBLE_TO[plan] - allowed_users},
                ExpectedResponse.UNKNOWN,
            )
        )
    return (*rules, line(AccessTarget.UNKNOWN, NOBODY, ExpectedResponse.UNKNOWN))


_OFFERING: Final = tuple(
    cluster_rule if rule.target is AccessTarget.CLUSTERS_PLAN else rule  # A cluster has nobody to offer projects to.
    for rule, cluster_rule in zip(
        _working_copy_rules(ExpectedResponse.CHECKED), _working_copy_rules(ExpectedResponse.UNKNOWN), strict=True
    )
)
ROUTES: Final = under_heading(
    "plans",
    Route("GET", "project_search.index", _l("Projects in sealed plans you can access"), page_lines(SIGNED_IN)),
    Route("GET", "project_search.on_map", _l("Map of projects"), page_lines(SIGNED_IN)),
    Route(
        "GET",
        "project_search.similar_elsewhere",
        _l("Similar names in plans that were submitted"),
        page_lines(SIGNED_IN),
    ),
    Route("GET", "projects.similar", _l("Similar names in this plan"), WORKING_COPY_LINES),
    Route("GET", "projects.index", _l("The projects of a working copy"), WORKING_COPY_LINES),
    Route("GET", "projects.list_export", _l("Projects and indicators as Excel"), WORKING_COPY_LINES),
    Route(
        "GET", "projects.show", _l("The page of a project"), _working_copy_rules(ExpectedResponse.UNKNOWN, writes=False)
    ),
    Route("POST", "projects.save", _l("Save a project"), _working_copy_rules(ExpectedResponse.CONFLICT)),
    Route("POST", "projects.save_grid", _l("Save the table"), _working_copy_rules(ExpectedResponse.YES)),
    Route("POST", "projects.change_many", _l("Change several projects"), _working_copy_rules(ExpectedResponse.CHECKED)),
    Route("GET", "projects.remove_form", _l("Remove this project"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "projects.remove", _l("Remove this project"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "projects.add", _l("Add a project or a set"), _working_copy_rules(ExpectedResponse.YES)),
    Route(
        "POST",
        "projects.change_set",
        _l("Rename or remove a set of projects"),
        _working_copy_rules(ExpectedResponse.UNKNOWN),
    ),
    Route(
        "POST",
        "projects.assign_set",
        _l("Give a part of a plan to an office"),
        _working_copy_rules(ExpectedResponse.CHECKED),
    ),
    Route("GET", "projects.offers", _l("Offers to the cluster"), WORKING_COPY_LINES),
    Route("GET", "projects.duplicates_progress", _l("Duplicate search progress"), WORKING_COPY_LINES),
    Route("POST", "projects.seek_duplicates", _l("Search now"), WORKING_COPY_LINES),
    Route("POST", "projects.send_offers", _l("Offer the ticked projects"), _OFFERING),
    Route(
        "GET",
        "projects.show_offer",
        _l("One offer, with likely duplicates"),
        _working_copy_rules(ExpectedResponse.UNKNOWN, writes=False),
    ),
    Route(
        "POST",
        "projects.answer_offer",
        _l("Send the answer to the province"),
        _working_copy_rules(ExpectedResponse.UNKNOWN),
    ),
    Route("POST", "projects.withdraw_offer", _l("Withdraw the offer"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("GET", "projects.list_form", _l("Import a list"), _working_copy_rules(ExpectedResponse.YES)),
    Route("POST", "projects.list_submit", _l("Preview the list"), _working_copy_rules(ExpectedResponse.CHECKED)),
    Route("GET", "projects.list_show", _l("Preview a list import"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "projects.list_take", _l("Import into the plan"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("GET", "projects.list_columns", _l("Map columns"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route("POST", "projects.list_map", _l("Map columns"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route(
        "GET",
        "projects.list_returned",
        _l("Rows to fix, with reasons (Excel)"),
        _working_copy_rules(ExpectedResponse.UNKNOWN),
    ),
    Route("GET", "projects.text_form", _l("Import text from Word"), _working_copy_rules(ExpectedResponse.YES)),
    Route("POST", "projects.text_submit", _l("Preview by chapter"), _working_copy_rules(ExpectedResponse.CHECKED)),
    Route("GET", "projects.text_show", _l("Preview a document import"), _working_copy_rules(ExpectedResponse.UNKNOWN)),
    Route(
        "POST", "projects.text_take", _l("Import the text into the plan"), _working_copy_rules(ExpectedResponse.UNKNOWN)
    ),
)
