"""The access table entries for the project routes, which say who gets which response."""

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
    SEES,
    SIGNED_IN,
    WORKING_COPY_LINES,
    Answer,
    Line,
    Route,
    Thing,
    line,
    page_lines,
    under,
)

_WRITERS: Final = {Thing.OWN_PLAN: PLANNERS, Thing.CLUSTERS_PLAN: CLUSTER_PLANNERS, Thing.FINISHED_PLAN: PLANNERS}
_READERS: Final = {Thing.OWN_PLAN: PROVINCE, Thing.CLUSTERS_PLAN: CLUSTER, Thing.FINISHED_PLAN: PROVINCE}


def _lines(answer: Answer, *, writes: bool = True) -> tuple[Line, ...]:
    """Return the rules of a route that gives `answer` to a working copy's writers, or else its readers.

    Writing to a finished plan is a conflict.
    """
    rules = []
    for plan in PLANS:
        allowed_users = (_WRITERS if writes else _READERS).get(plan, NOBODY)
        response = Answer.CONFLICT if writes and plan is Thing.FINISHED_PLAN else answer
        rules.append(
            Line(plan, {response: allowed_users, Answer.FORBIDDEN: SEES[plan] - allowed_users}, Answer.UNKNOWN)
        )
    return (*rules, line(Thing.UNKNOWN, NOBODY, Answer.UNKNOWN))


_OFFERING: Final = tuple(
    cluster_rule if rule.thing is Thing.CLUSTERS_PLAN else rule  # A cluster has nobody to offer projects to.
    for rule, cluster_rule in zip(_lines(Answer.CHECKED), _lines(Answer.UNKNOWN), strict=True)
)
ROUTES: Final = under(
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
    Route("GET", "projects.show", _l("The page of a project"), _lines(Answer.UNKNOWN, writes=False)),
    Route("POST", "projects.save", _l("Save a project"), _lines(Answer.CONFLICT)),
    Route("POST", "projects.save_grid", _l("Save the table"), _lines(Answer.YES)),
    Route("POST", "projects.change_many", _l("Change several projects"), _lines(Answer.CHECKED)),
    Route("GET", "projects.remove_form", _l("Remove this project"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.remove", _l("Remove this project"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.add", _l("Add a project or a set"), _lines(Answer.YES)),
    Route("POST", "projects.change_set", _l("Rename or remove a set of projects"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.assign_set", _l("Give a part of a plan to an office"), _lines(Answer.CHECKED)),
    Route("GET", "projects.offers", _l("Offers to the cluster"), WORKING_COPY_LINES),
    Route("GET", "projects.duplicates_progress", _l("Duplicate search progress"), WORKING_COPY_LINES),
    Route("POST", "projects.seek_duplicates", _l("Search now"), WORKING_COPY_LINES),
    Route("POST", "projects.send_offers", _l("Offer the ticked projects"), _OFFERING),
    Route("GET", "projects.show_offer", _l("One offer, with likely duplicates"), _lines(Answer.UNKNOWN, writes=False)),
    Route("POST", "projects.answer_offer", _l("Send the answer to the province"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.withdraw_offer", _l("Withdraw the offer"), _lines(Answer.UNKNOWN)),
    Route("GET", "projects.list_form", _l("Import a list"), _lines(Answer.YES)),
    Route("POST", "projects.list_submit", _l("Preview the list"), _lines(Answer.CHECKED)),
    Route("GET", "projects.list_show", _l("Preview a list import"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.list_take", _l("Import into the plan"), _lines(Answer.UNKNOWN)),
    Route("GET", "projects.list_columns", _l("Map columns"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.list_map", _l("Map columns"), _lines(Answer.UNKNOWN)),
    Route("GET", "projects.list_returned", _l("Rows to fix, with reasons (Excel)"), _lines(Answer.UNKNOWN)),
    Route("GET", "projects.text_form", _l("Import text from Word"), _lines(Answer.YES)),
    Route("POST", "projects.text_submit", _l("Preview by chapter"), _lines(Answer.CHECKED)),
    Route("GET", "projects.text_show", _l("Preview a document import"), _lines(Answer.UNKNOWN)),
    Route("POST", "projects.text_take", _l("Import the text into the plan"), _lines(Answer.UNKNOWN)),
)
