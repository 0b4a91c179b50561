"""The page that matches each free-text name in a plan's editable content, for all projects at once.

An imported project may name its issue, indicator or office as plain text. Here the user links each such name to an
existing object or creates a new one.
"""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.inputs import Action, ByKey, Code, Many, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.plan_content import field_title
from saanphaen.web.plans.checks.blueprint import blueprint
from saanphaen.web.plans.working_copy import load_workspace, load_writable_workspace
from saanphaen.workflows.plans.content.editing import name_resolution
from saanphaen.workflows.plans.content.editing.office_registration import missing_offices
from saanphaen.workflows.plans.content.objects.unmatched_names import (
    OFFICE_FIELD,
    best_guess,
    count_without_issue,
    list_unmatched_names,
)


class NameMatches(Action):
    """The choice for each name, by the name's key."""

    chosen = ByKey("")
    additions = Many(str, name="add_rest")


class NameQuery(Query):
    """The field whose names are matched."""

    field = Code()


@blueprint.get("/plans/<cycle>/<unit>/names")
@signed_in
@describe_route(_l("Match typed names"), expect.PLAN_STAFF)
def names(cycle: str, unit: str) -> str:
    """List each unmatched name once, with its possible matches."""
    with reading() as read:
        workspace = load_workspace(read, cycle, unit)
        field_filter = OFFICE_FIELD if workspace.document.is_intake else NameQuery().field or None
        unmatched = [
            typed_name
            for typed_name in list_unmatched_names(workspace.content)
            if field_filter in {None, typed_name.field}
        ]
        pagination = offset_page("page", len(unmatched))
        page_names = pagination.slice(unmatched)
        candidates = {
            name: name_resolution.match_candidates(read.session, workspace.content, name)
            for name in {typed_name.field for typed_name in page_names}
        }
        return render_template(
            "findings/names.html",
            space=workspace,
            pagination=pagination,
            field_filter=field_filter,
            missing=missing_offices(read.session, workspace.content),
            default_additions={
                typed_name.key: choice
                for typed_name in page_names
                if (choice := name_resolution.default_addition(workspace.content, typed_name))
            },
            groups={
                typed_name.field: [other for other in page_names if other.field == typed_name.field]
                for typed_name in page_names
            },
            candidates=candidates,
            creation_choices={name: name_resolution.creation_choices(workspace.content, name) for name in candidates},
            certain_matches=name_resolution.find_certain_matches(read.session, workspace.content, page_names),
            guesses={typed_name.key: best_guess(typed_name, candidates[typed_name.field]) for typed_name in page_names},
            without_issue=count_without_issue(unmatched),
            title_of=field_title,
        )


@blueprint.post("/plans/<cycle>/<unit>/names")
@signed_in
@describe_route(_l("Match typed names"), expect.DRAFT_EDITORS)
def match_names(cycle: str, unit: str) -> Response | str:
    """Match each name to the chosen object, or create a new object for it."""
    from saanphaen.web.plans.checks.number_question import NumberQuestion
    from saanphaen.workflows.plans.content.editing.shared_numbers import match_with_answers

    matches = NameMatches()
    chosen = matches.chosen
    # "add_rest" holds KEY=CHOICE defaults for the names that the user left unanswered.
    for addition in " ".join(matches.additions).split():
        key, _equals, choice = addition.partition("=")
        chosen[key] = chosen.get(key) or choice
    with reading() as read:
        space = load_writable_workspace(read, cycle, unit)
        question = NumberQuestion(space, chosen)
        if question.is_open:
            return question.render(NameQuery().field or None)
    matched_count, stale = transact(lambda uow: match_with_answers(uow, space.key, chosen, question.answers))
    if matched_count:
        flash(_("Names matched throughout the plan: %(count)s", count=matched_count), "done")
    if stale:
        # The category "due" is styled as a warning.
        flash(_("Some of what you chose no longer exists. Choose again for the names that are left."), "due")
    elif not matched_count:
        flash(_("Nothing has been changed."), "due")
    next_endpoint = "findings.index" if NameQuery().field else "findings.names"
    return redirect(url_for(next_endpoint, cycle=cycle, unit=unit), code=303)
